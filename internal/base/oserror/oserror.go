package oserror

import (
	"errors"
	"io"
	"runtime"
	"syscall"
)

// Kind is the reason of an error.
type Kind int

// The kinds of errors.
const (
	Other       Kind = iota
	Refused          // nothing listens at the address
	Reset            // the other end has aborted the connection
	BrokenPipe       // the other end reads no more
	AddressBusy      // the address cannot be bound, but another port can
	OutOfFiles       // the process or the system has too many open files
	DiskFull
)

// KindOf returns the kind of the system's error that err wraps, or Other.
func KindOf(err error) Kind { return kindOn(runtime.GOOS, err) }

// IsClosed reports whether the other end has closed a connection, in order or not.
func IsClosed(err error) bool {
	kind := KindOf(err)
	return errors.Is(err, io.EOF) || kind == Reset || kind == BrokenPipe
}

func kindOn(system string, err error) Kind {
	number, ok := errors.AsType[syscall.Errno](err)
	if !ok {
		return Other
	}
	if kind := windowsKind(number); system == "windows" && kind != Other {
		return kind
	}
	switch number {
	case syscall.ECONNREFUSED:
		return Refused
	case syscall.ECONNRESET:
		return Reset
	case syscall.EPIPE:
		return BrokenPipe
	case syscall.EADDRINUSE:
		return AddressBusy
	case syscall.EMFILE, syscall.ENFILE:
		return OutOfFiles
	case syscall.ENOSPC:
		return DiskFull
	}
	return Other
}

// windowsKind has the numbers of winerror.h, so that it compiles and is tested on all systems.
func windowsKind(number syscall.Errno) Kind {
	switch number {
	case 10061, 1225: // WSAECONNREFUSED, ERROR_CONNECTION_REFUSED
		return Refused
	case 10054, 10053, 64: // WSAECONNRESET, WSAECONNABORTED, ERROR_NETNAME_DELETED
		return Reset
	case 10058, 109, 232: // WSAESHUTDOWN, ERROR_BROKEN_PIPE, ERROR_NO_DATA
		return BrokenPipe
	case 10048, 10013: // WSAEADDRINUSE; WSAEACCES is for a port that is reserved or bound exclusively
		return AddressBusy
	case 10024, 4: // WSAEMFILE, ERROR_TOO_MANY_OPEN_FILES
		return OutOfFiles
	case 112, 39: // ERROR_DISK_FULL, ERROR_HANDLE_DISK_FULL
		return DiskFull
	}
	return Other
}
