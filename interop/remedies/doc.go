// Package remedies tries the advice of package cause with real clients of eight libraries and one broker.
//
// For each cause and library, it takes the settings that the remedy recommends from the catalog, in the
// library's own names, and gives them values that a reader would choose. A producer and a consumer with these
// settings must deliver a record. For common causes, an application also runs with the mistake and with the
// remedy, and the rules must find the cause only in the first.
//
// A check of a group of each library must also have the same findings when it is read from its saved file.
package remedies
