// Package lazy compiles regular expressions on first use. Each command needs few of those in
// package-level variables, and compiling all of them would delay the start of every
// command.
package lazy
