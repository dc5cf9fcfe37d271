package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/internal/base/oserror"
)

// Step is a step of connecting or of an exchange, as it appears in error texts.
type Step string

// The steps, in order.
const (
	Resolve      Step = "resolve"
	Connect      Step = "connect to"
	Encrypt      Step = "TLS with"
	Authenticate Step = "SASL with"
	Send         Step = "send to"
	Receive      Step = "receive from"
)

// Error reports the failed step of a connection.
type Error struct {
	Step Step
	Addr string
	Err  error
	Hint string // a suggestion for the user, may be ""
}

// Error returns the step, the address and the cause, without the hint.
func (e *Error) Error() string { return fmt.Sprintf("%s %s: %v", e.Step, e.Addr, e.Err) }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Hint returns a suggestion for an error of this package, or "".
func Hint(err error) string {
	if e := (*Error)(nil); errors.As(err, &e) {
		return e.Hint
	}
	return ""
}

// ErrClosed reports that the broker closed the connection instead of sending a
// response.
var ErrClosed = errors.New("the broker closed the connection without a response")

// ErrBroken is returned by connections on which an exchange has failed, because
// later responses can no longer be matched to requests.
var ErrBroken = errors.New("the connection is broken")

type brokenError struct{ cause error }

func (e *brokenError) Error() string   { return fmt.Sprintf("%v after an error: %v", ErrBroken, e.cause) }
func (e *brokenError) Unwrap() []error { return []error{ErrBroken, e.cause} }

// fail returns the *Error for a failed step.
func (c *Conn) fail(s Step, err error) error {
	return &Error{Step: s, Addr: c.addr, Err: c.plain(err), Hint: c.hint(s, err)}
}

// plain simplifies an error of package net. It removes the address, which Error
// contains already, and replaces terse texts such as "EOF" and "i/o timeout".
func (c *Conn) plain(err error) error {
	if dns := (*net.DNSError)(nil); errors.As(err, &dns) {
		return &textError{dns.Err, err}
	}
	received := ""
	if cut := (*frame.CutError)(nil); errors.As(err, &cut) {
		if !timedOut(err) {
			return err
		}
		received = fmt.Sprintf(" with %d of %d bytes received", cut.Got, cut.Size)
	}
	if op := (*net.OpError)(nil); errors.As(err, &op) && op.Op != "remote error" { // a TLS alert
		err = op.Err
	}
	if call := (*os.SyscallError)(nil); errors.As(err, &call) {
		err = call.Err
	}
	switch {
	case timedOut(err):
		waited := c.cfg.timeout()
		if c.net == nil {
			waited = cmp.Or(c.cfg.ConnectTimeout, waited)
		}
		return &textError{fmt.Sprintf("timed out after %v%s", waited.Round(time.Millisecond), received), context.DeadlineExceeded}
	case oserror.IsClosed(err):
		return &textError{ErrClosed.Error(), errors.Join(ErrClosed, err)}
	case oserror.KindOf(err) == oserror.Refused: // Windows has a long text in the user's language
		return &textError{"connection refused", err}
	}
	return err
}

// timedOut reports whether err is the timeout of a step, not of the context.
func timedOut(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// textError replaces the text of an error.
type textError struct {
	text string
	err  error
}

func (e *textError) Error() string { return e.text }
func (e *textError) Unwrap() error { return e.err }
