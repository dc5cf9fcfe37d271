package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/internal/base/oserror"
	"github.com/kscope/kscope/message"
)

// Conn is a connection to a broker or controller. It is not safe for concurrent
// use.
type Conn struct {
	codec    *message.Codec
	cfg      Config
	addr     string
	host     string
	net      net.Conn
	in       *frame.Reader
	bulk     bulkReader // below in
	opened   Times
	received bool  // at least one complete frame
	broken   error // the error that made the connection unusable
	next     int32 // correlation id
	session  session

	throttled time.Time // until when the broker reads no request

	interrupt     func() // ends pending reads and writes, then sends on interrupted
	interrupted   chan struct{}
	deadline      *sync.Mutex // for setting it, and for the following
	isInterrupted bool
}

// Opened returns the times of the steps that opened the connection.
func (c *Conn) Opened() Times { return c.opened }

// Addr returns the address that was passed to Dial.
func (c *Conn) Addr() string { return c.addr }

// RemoteAddr returns the network address of the node.
func (c *Conn) RemoteAddr() net.Addr { return c.net.RemoteAddr() }

// Close closes the connection.
func (c *Conn) Close() error { return c.net.Close() }

// CloseWrite closes the sending side of the connection. Pending responses can
// still be received.
func (c *Conn) CloseWrite() error {
	half, ok := c.net.(interface{ CloseWrite() error })
	if !ok {
		return fmt.Errorf("close the sending side of the connection to %s: %w", c.addr, errors.ErrUnsupported)
	}
	if err := half.CloseWrite(); err != nil {
		return fmt.Errorf("close the sending side of the connection to %s: %w", c.addr, err)
	}
	return nil
}

// Reuse lets the next response overwrite a buffer, so that it needs no new memory if it fits.
func (c *Conn) Reuse(buf []byte) { c.in.Reuse(buf) }

// Exchange sends a request frame and waits for the response. If the SASL session
// is about to expire, it authenticates again first (KIP-368). If the response is
// incomplete, Exchange returns what it has received together with the error.
func (c *Conn) Exchange(ctx context.Context, request []byte) (*exchange.Exchange, error) {
	if c.session.isDue(time.Now()) {
		if err := c.Reauthenticate(ctx); err != nil {
			return c.open(request), err
		}
	}
	return c.exchange(ctx, request)
}

func (c *Conn) open(request []byte) *exchange.Exchange {
	return &exchange.Exchange{Conn: c.addr, Request: exchange.Message{Frame: request}, Outcome: exchange.Open}
}

func (c *Conn) exchange(ctx context.Context, request []byte) (*exchange.Exchange, error) {
	return c.exchangeUpTo(ctx, request, c.cfg.maxResponseTo(request))
}

func (c *Conn) exchangeUpTo(ctx context.Context, request []byte, maxResponse int) (*exchange.Exchange, error) {
	x := c.open(request)
	err := c.run(ctx, Send, func() (Step, error) {
		if err := c.send(&x.Request); err != nil {
			return Send, err
		}
		c.in.SetMax(maxResponse)
		return Receive, c.receive(&x.Response)
	})
	isReopened, err := c.upgrade(ctx, err)
	if isReopened {
		return c.exchangeUpTo(ctx, request, maxResponse)
	}
	x.Outcome = exchange.Answered
	if err != nil {
		x.Outcome = exchange.Lost
	}
	return x, err
}

// Send sends a frame, or other bytes, without waiting for a response. Unlike Exchange it
// does not renew the SASL session; see Expires and Reauthenticate.
func (c *Conn) Send(ctx context.Context, b []byte) error {
	return c.run(ctx, Send, func() (Step, error) { return Send, c.send(&exchange.Message{Frame: b}) })
}

// Receive reads the next frame, which must be the response to the given request: that
// determines its maximum size. If the frame is incomplete, Receive returns what it has
// received together with the error.
func (c *Conn) Receive(ctx context.Context, request []byte) (exchange.Message, error) {
	var m exchange.Message
	c.in.SetMax(c.cfg.maxResponseTo(request))
	err := c.run(ctx, Receive, func() (Step, error) { return Receive, c.receive(&m) })
	return m, err
}

func (c *Conn) send(m *exchange.Message) error {
	m.First = time.Now()
	if _, err := c.net.Write(m.Frame); err != nil {
		return err
	}
	m.Last = time.Now()
	return nil
}

func (c *Conn) receive(m *exchange.Message) (err error) {
	if err := c.in.Wait(); err != nil {
		return err
	}
	m.First = time.Now()
	m.Frame, err = c.in.Next()
	m.Last = time.Now()
	if cut := (*frame.CutError)(nil); errors.As(err, &cut) && oserror.KindOf(cut.Err) == oserror.Reset {
		cut.Err = io.ErrUnexpectedEOF // both mean that the broker closed the connection
	}
	c.received = c.received || err == nil
	return err
}

// run calls do, which reads or writes, and interrupts it when the context is done
// or the timeout expires. The step that do returns, or first if do is not called,
// goes into the error.
func (c *Conn) run(ctx context.Context, first Step, do func() (Step, error)) error {
	if c.broken != nil {
		return &Error{Step: first, Addr: c.addr, Err: &brokenError{c.broken}}
	}
	if ctx.Err() != nil {
		return c.fail(first, context.Cause(ctx)) // nothing was sent, so the connection remains usable
	}
	c.isInterrupted = false // no interrupt is pending between calls
	c.extend()
	// Setting a deadline interrupts the call without closing the connection.
	stop := context.AfterFunc(ctx, c.interrupt)
	at, err := do()
	if !stop() {
		<-c.interrupted // otherwise the interrupt could hit the next call
	}
	if err == nil {
		return nil
	}
	if hasEnded(ctx) {
		err = context.Cause(ctx)
	}
	c.broken = c.plain(err)
	return c.fail(at, err)
}

// extend lets the timeout begin now, or after a throttle.
func (c *Conn) extend() {
	c.setDeadline(time.Now().Add(max(time.Until(c.throttled), 0)+c.cfg.timeout()), false)
}

func (c *Conn) setDeadline(t time.Time, isInterrupt bool) {
	c.deadline.Lock()
	defer c.deadline.Unlock()
	if !c.isInterrupted {
		c.isInterrupted = isInterrupt
		c.net.SetDeadline(t)
	}
}

// hasEnded reports whether a context is done. A socket can time out before the timer of an earlier
// deadline has fired, so it waits for that timer.
func hasEnded(ctx context.Context) bool {
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}
