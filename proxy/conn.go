package proxy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/contain"
	"github.com/kscope/kscope/internal/base/oserror"
)

// The ends of a connection.
const (
	fromClient = 0
	fromBroker = 1
)

// conn is a connection of a client with the one to its broker.
type conn struct {
	proxy          *Proxy
	client, broker net.Conn
	first          []byte // bytes of the client that were read already
	tap            *tap   // nil if nothing is observed
	waiting        waiting
}

// serve connects to the broker and forwards until both sides have ended.
func (p *Proxy) serve(from net.Conn, r *route) {
	c := &conn{proxy: p, client: from}
	r, err := c.choose(r)
	if err == nil {
		err = c.accept()
	}
	if err != nil {
		if err != io.EOF {
			p.fail(fmt.Errorf("client %s: %w", from.RemoteAddr(), err))
		}
		return
	}
	broker, err := p.dial(r)
	if err != nil {
		p.fail(fmt.Errorf("client %s: %w", from.RemoteAddr(), err))
		reset(from)
		return
	}
	if !p.track(broker) {
		broker.Close()
		return
	}
	defer p.untrack(broker)
	c.broker = broker
	if p.observer != nil {
		c.tap = p.observer.open(from.RemoteAddr(), broker.RemoteAddr())
		defer c.tap.close()
	}
	var both sync.WaitGroup
	both.Go(func() { c.end(c.broker, c.guard(c.forwardRequests)) })
	c.end(c.client, c.guard(c.forwardResponses))
	both.Wait()
}

// guard returns the error of a function. A panic ends only this connection.
func (c *conn) guard(forward func() error) error {
	err := contain.Call(forward)
	if contain.Is(err) {
		c.proxy.fail(fmt.Errorf("client %s: %w", c.client.RemoteAddr(), err))
	}
	return err
}

// settings returns the settings for the connection to a broker. Its certificate has the name that
// clients know.
func (p *Proxy) settings(broker string) client.Config {
	cfg := p.opts.Brokers
	if host, _, err := net.SplitHostPort(broker); err == nil && cfg.TLS != nil && cfg.TLS.ServerName == "" {
		cfg.TLS = cfg.TLS.Clone()
		cfg.TLS.ServerName = host
	}
	return cfg
}

// tlsHandshake is the first byte of a client that uses TLS. Requests begin with their size, whose
// first byte is smaller.
const tlsHandshake = 0x16

// accept performs the TLS handshake if there is a certificate and the client begins with one.
func (c *conn) accept() error {
	config := c.proxy.opts.Clients
	if config == nil {
		return nil
	}
	c.first = make([]byte, 1)
	if _, err := io.ReadFull(c.client, c.first); err != nil {
		return err
	}
	if c.first[0] != tlsHandshake {
		return nil
	}
	t := tls.Server(&begun{c.client, c.first}, config)
	c.client, c.first = t, nil
	return t.HandshakeContext(c.proxy.ctx)
}

// begun is a connection of which the first bytes were read already.
type begun struct {
	net.Conn
	first []byte
}

func (b *begun) Read(to []byte) (int, error) {
	if len(b.first) > 0 {
		n := copy(to, b.first)
		b.first = b.first[n:]
		return n, nil
	}
	return b.Conn.Read(to)
}

func (b *begun) CloseWrite() error {
	closeWrite(b.Conn)
	return nil
}

// end passes the end of a direction on to its receiver.
func (c *conn) end(to net.Conn, err error) {
	bySender := err == nil || errors.Is(err, errDisconnect) || oserror.KindOf(err) == oserror.Reset
	if c.tap != nil && bySender {
		c.tap.end(c.senderTo(to))
	}
	write := (*writeError)(nil)
	switch {
	case err == nil:
		closeWrite(to)
	case errors.Is(err, errDisconnect):
		closeWrite(c.client) // which leaves it time to read everything before
		c.broker.Close()
	case errors.As(err, &write):
		// The receiver has closed the connection, which also ends the other direction after
		// everything that it has sent before.
	default:
		reset(c.client)
		reset(c.broker)
	}
}

// senderTo returns the side whose bytes go to a connection.
func (c *conn) senderTo(to net.Conn) int {
	if to == c.broker {
		return fromClient
	}
	return fromBroker
}

func closeWrite(c net.Conn) {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		half.CloseWrite()
	}
}

// reset closes a connection in a way that the other side sees as an error.
func reset(c net.Conn) {
	inner := c
	if t, ok := inner.(*tls.Conn); ok {
		inner = t.NetConn()
	}
	for b, ok := inner.(*begun); ok; b, ok = inner.(*begun) {
		inner = b.Conn
	}
	if tcp, ok := inner.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	c.Close()
}

// writeError is an error of the receiver, unlike one of the sender.
type writeError struct{ error }

// send passes bytes on to one side, and shows them to the observer first, because the
// response could arrive before Write returns.
func (c *conn) send(to net.Conn, from int, b []byte, comment string) error {
	if len(b) == 0 {
		return nil
	}
	c.observe(from, b, comment)
	return c.write(to, b)
}

func (c *conn) write(to net.Conn, b []byte) error {
	if _, err := to.Write(b); err != nil {
		return &writeError{err}
	}
	return nil
}

func (c *conn) observe(from int, b []byte, comment string) {
	if c.tap != nil {
		c.tap.add(from, b, comment)
	}
}

// forwardRequests forwards the bytes of the client until they end.
func (c *conn) forwardRequests() error {
	in := newReader(c.client, c.proxy.chunks)
	in.keep(c.first)
	r := requests{conn: c, changes: map[apiVersion]*change{}}
	watcher := r.watch()
	for {
		b, err := in.next()
		switch {
		case err != nil:
		case c.proxy.opts.Faults != nil:
			err = r.add(b)
		default:
			watcher.Add(b)
			err = c.send(c.broker, fromClient, b, "")
		}
		in.release()
		if err == io.EOF {
			return c.send(c.broker, fromClient, r.frame, "") // an incomplete request
		}
		if err != nil {
			return err
		}
	}
}

// forwardResponses forwards the bytes of the broker until they end.
func (c *conn) forwardResponses() error {
	in := newReader(c.broker, c.proxy.chunks)
	if n := c.proxy.opts.Keep; n > headLen { // see responses.pass
		in.most = min(in.most, n)
	}
	r := newResponses(c)
	for {
		b, err := in.next()
		switch {
		case err == nil:
			var used int
			used, err = r.add(b)
			if in.keep(b[used:]); err == nil {
				in.release()
				err = r.pass()
			}
		case errors.Is(err, os.ErrDeadlineExceeded): // see requests.request
			if err = c.broker.SetReadDeadline(time.Time{}); err == nil {
				err = r.sendOwn()
			}
		}
		in.release()
		if err == io.EOF {
			return r.end(in.kept)
		}
		if err != nil {
			return err
		}
	}
}
