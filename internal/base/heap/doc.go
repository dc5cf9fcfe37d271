// Package heap adapts the garbage collector to the work of a command. A command calls one of the functions For….
//
// GOGC and GOMEMLIMIT take precedence over the percentages and the limits of this package.
package heap
