// Package messagecmd contains the commands that work with the schemas alone: show, encode,
// list, diff, vectors, verify and export.
package messagecmd
