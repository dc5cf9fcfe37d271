package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// Dial connects to addr, "host:port", and performs the TLS handshake and the SASL
// authentication that cfg asks for. Network errors are of type *Error.
func Dial(ctx context.Context, c *message.Codec, addr string, cfg Config) (*Conn, error) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, fmt.Errorf("address %q: expected host:port", addr)
	}
	conn := &Conn{codec: c, cfg: cfg.Upgraded(), addr: addr, host: host, opened: Times{Start: time.Now()}, interrupted: make(chan struct{}, 1)}
	conn.deadline = new(sync.Mutex)
	conn.interrupt = func() {
		conn.setDeadline(time.Unix(1, 0), true)
		conn.interrupted <- struct{}{}
	}
	if err := conn.establish(ctx); err != nil {
		return nil, err
	}
	return conn, nil
}

// establish performs all steps that open the connection.
func (c *Conn) establish(ctx context.Context) error {
	if err := c.connect(ctx); err != nil {
		return err
	}
	err := c.secure(ctx)
	if err != nil {
		c.net.Close()
	}
	return err
}

// Open is like Dial without the SASL authentication, for programs that do not send requests of
// their own.
func Open(ctx context.Context, addr string, cfg Config) (net.Conn, error) {
	cfg.SASL = nil
	c, err := Dial(ctx, nil, addr, cfg)
	if err != nil {
		return nil, err
	}
	return c.net, c.net.SetDeadline(time.Time{})
}

// connect resolves the host name and opens the TCP connection.
func (c *Conn) connect(ctx context.Context) error {
	outer := ctx
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.cfg.ConnectTimeout, c.cfg.timeout()))
	defer cancel()
	var resolved atomic.Pointer[time.Time] // set by concurrent attempts
	d := net.Dialer{ControlContext: func(context.Context, string, string, syscall.RawConn) error {
		now := time.Now()
		resolved.CompareAndSwap(nil, &now)
		return nil
	}}
	dial := d.DialContext
	if c.cfg.Dialer != nil {
		dial, c.opened.Resolved = c.cfg.Dialer, c.opened.Start
	}
	conn, err := dial(ctx, "tcp", c.addr)
	if t := resolved.Load(); t != nil {
		c.opened.Resolved = *t
	}
	if err != nil {
		if hasEnded(outer) {
			err = context.Cause(outer)
		} else if hasEnded(ctx) {
			err = os.ErrDeadlineExceeded
		}
		step := Connect
		if c.opened.Resolved.IsZero() && !outOfFiles(err) {
			step = Resolve
		}
		return c.fail(step, err)
	}
	c.bulk.socket = conn
	c.use(conn)
	c.opened.Connected = time.Now()
	return nil
}

// use sets the connection for later reads and writes.
func (c *Conn) use(conn net.Conn) {
	c.bulk.Reader = conn
	c.net, c.in = conn, frame.NewReader(&c.bulk, c.cfg.maxResponse())
}

// secure performs the TLS handshake and the SASL authentication.
func (c *Conn) secure(ctx context.Context) error {
	if c.cfg.TLS != nil {
		t := tls.Client(c.net, c.tlsConfig())
		if err := c.run(ctx, Encrypt, func() (Step, error) { return Encrypt, t.Handshake() }); err != nil {
			return err
		}
		c.use(t)
		c.opened.Encrypted = time.Now()
	}
	if c.cfg.SASL != nil {
		return c.authenticate(ctx)
	}
	return nil
}

// tlsConfig returns the configuration with a server name.
func (c *Conn) tlsConfig() *tls.Config {
	cfg := c.cfg.TLS.Clone()
	if cfg.ServerName == "" {
		cfg.ServerName = c.host
	}
	return cfg
}
