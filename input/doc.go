// Package input reads bytes from hex, dumps, base64 and literals of programming languages.
//
// Deprecated: The package keeps existing programs working and gets no new features. Use
// kscope decode, which reads the same formats.
package input
