package env

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/term"
)

// UntilInterrupt returns a context that is canceled by Ctrl-C or a request to terminate.
func UntilInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
}

// Grace is the time that a command has to end after an interrupt.
const Grace = 700 * time.Millisecond

// Interruptible is like untilInterrupt, for commands that then return context.Canceled.
// If a command does not return within grace, because it waits for input or is busy, the
// program ends without it.
func (a *Env) Interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := UntilInterrupt(ctx)
	context.AfterFunc(ctx, func() {
		time.AfterFunc(Grace, func() {
			select {
			case a.Overdue <- struct{}{}:
			default:
			}
		})
	})
	return ctx, stop
}

// WithCleanup is like untilInterrupt, for commands that must undo changes before they end.
// These have more time, but a second signal ends the program at once. A closed terminal or
// output also cancels the context, instead of killing the process.
func (a *Env) WithCleanup(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	// SIGPIPE must not cancel the context, because writes to closed sockets cause it too.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	a.Out.OnError(stop)
	a.Err.OnError(stop)
	context.AfterFunc(ctx, func() { signal.Reset(os.Interrupt, syscall.SIGTERM) })
	return ctx, stop
}

// readPassword reads a line from a terminal without showing it. When the context is
// canceled, it restores the terminal and returns at once.
func readPassword(ctx context.Context, terminal int) (string, error) {
	before, err := term.GetState(terminal)
	if err != nil {
		return "", err
	}
	var text []byte
	done := make(chan error, 1)
	go func() {
		var err error
		text, err = term.ReadPassword(terminal)
		done <- err
	}()
	select {
	case err := <-done:
		return string(text), err
	case <-ctx.Done():
		term.Restore(terminal, before)
		return "", ctx.Err()
	}
}
