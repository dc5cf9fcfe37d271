// Package proc reads the state and the memory of child processes on Linux.
package proc
