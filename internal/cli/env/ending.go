package env

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/kscope/kscope/internal/base/oserror"
)

// UntilEnd is like UntilInterrupt for commands that complete files before they end. A closed
// terminal also cancels the context, unless nohup runs the program. A second interrupt ends the
// program at once, but not a second SIGHUP, because both the terminal and the shell send one.
func UntilEnd(ctx context.Context) (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(ctx, signals...)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// OutliveLateInterrupt keeps an interrupt from ending the program for the time Grace. Ctrl-C reaches all programs
// of a pipe, and a busy machine can deliver the end of the pipe before the signal.
func OutliveLateInterrupt() {
	late := make(chan os.Signal, 1)
	signal.Notify(late, os.Interrupt)
	time.AfterFunc(Grace, func() { signal.Stop(late) })
}

// OutliveOutput lets a command continue when its standard output is closed, because it also writes
// files. Further text is discarded.
func (a *Env) OutliveOutput() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	a.Out.Redirect(&optional{w: a.Out.Text})
}

// optional is a writer that may be closed.
type optional struct {
	w      io.Writer
	closed bool
}

func (o *optional) Write(b []byte) (int, error) {
	if !o.closed {
		n, err := o.w.Write(b)
		o.closed = oserror.KindOf(err) == oserror.BrokenPipe || errors.Is(err, syscall.EIO)
		if !o.closed {
			return n, err
		}
	}
	return len(b), nil
}

// AbandonOutput keeps a standard output that nobody reads from blocking the end of a command. After
// the context has ended, a write has the time Grace, and then all further text is discarded.
func (a *Env) AbandonOutput(ctx context.Context) {
	a.Out.Redirect(&impatient{w: a.Out.Text, ended: ctx.Done(), result: make(chan error, 1)})
}

// impatient is the writer of AbandonOutput.
type impatient struct {
	w         io.Writer
	ended     <-chan struct{}
	result    chan error
	buf       []byte // a copy, because an abandoned write still reads it
	abandoned bool
}

func (w *impatient) Write(b []byte) (int, error) {
	if w.abandoned {
		return len(b), nil
	}
	w.buf = append(w.buf[:0], b...)
	go func() {
		_, err := w.w.Write(w.buf)
		w.result <- err
	}()
	var overdue <-chan time.Time
	for ended := w.ended; ; {
		select {
		case err := <-w.result:
			if err != nil {
				return 0, err
			}
			return len(b), nil
		case <-ended:
			ended, overdue = nil, time.After(Grace)
		case <-overdue:
			w.abandoned = true
			return len(b), nil
		}
	}
}
