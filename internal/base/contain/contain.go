package contain

import (
	"errors"
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync/atomic"
)

// Error is a panic that was recovered. It is always a defect of kscope.
type Error struct {
	Value any
	Place string // the innermost files and lines
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("internal error: %v (%s)", e.Value, e.Place) }

// Is reports whether an error is or wraps an Error.
func Is(err error) bool {
	_, ok := errors.AsType[*Error](err)
	return ok
}

// Recover sets an error if the function that has deferred it panics.
func Recover(err *error) {
	if value := recover(); value != nil {
		*err = New(value)
	}
}

// Call returns the error of a function, or its panic.
func Call(do func() error) (err error) {
	defer Recover(&err)
	return do()
}

// places is the number of callers in Error.Place. The innermost one is often a small helper.
const places = 3

// New returns the Error for a result of recover. The deferred function must call it, because the
// stack is gone afterwards.
func New(value any) *Error {
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	var found []string
	inside := false // the frames before runtime.gopanic belong to the deferred function
	for more := true; more && len(found) < places; {
		var f runtime.Frame
		f, more = frames.Next()
		if inside && !strings.HasPrefix(f.Function, "runtime.") {
			found = append(found, fmt.Sprintf("%s/%s:%d", path.Base(path.Dir(f.File)), path.Base(f.File), f.Line))
		}
		inside = inside || f.Function == "runtime.gopanic"
	}
	return &Error{value, strings.Join(found, ", ")}
}

// Guard keeps the first panic of functions whose callers cannot return it, such as the handlers of
// a server. The zero value is ready, and safe for concurrent use.
type Guard struct{ first atomic.Pointer[error] }

// Do calls a function, and returns its panic.
func (g *Guard) Do(do func()) error {
	err := Call(func() error {
		do()
		return nil
	})
	if err != nil {
		g.first.CompareAndSwap(nil, &err)
	}
	return err
}

// Err returns the first panic, or nil.
func (g *Guard) Err() error {
	if err := g.first.Load(); err != nil {
		return *err
	}
	return nil
}
