// Package play is the engine of the playground, which decodes and edits one message.
//
// Deprecated: The package keeps existing programs working and gets no new features. Use
// packages explain and view.
package play
