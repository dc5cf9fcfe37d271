// Package decodecmd contains the commands decode and error, and prints decoded messages for
// other commands.
package decodecmd
