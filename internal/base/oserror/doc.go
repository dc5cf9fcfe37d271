// Package oserror classifies the errors of sockets, pipes and files in the same way on all systems.
//
// On Windows, constants such as syscall.ECONNREFUSED are numbers that the system never returns, so
// errors.Is does not match them. Code that depends on the reason of such an error calls [KindOf] instead.
package oserror
