package mock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/message"
)

// Options configure a node. The zero value is a broker of the codec's release,
// without state and faults.
type Options struct {
	Offer   Offer // nil for NewOffer with the listener of brokers
	Rules   []fault.Rule
	Handler Handler // responds to requests; nil for the mirror
	// Node describes the node to clients. Host and Port default to the listener's.
	Node Node
	// MaxRequest is the largest size of a request, in bytes; larger ones close the
	// connection. 0 is message.MaxFrame.
	MaxRequest int
	// OnExchange is called after each exchange, never concurrently. It may keep the
	// exchange but must not change the frames.
	OnExchange func(*Exchange)
}

// Server is a node. It can serve several listeners until it is closed.
type Server struct {
	codec  *message.Codec
	newest *message.Codec // for handlers, which use the newest names of fields
	offer  Offer
	rules  *fault.Rules
	opts   Options

	pending atomic.Int64 // bytes of the requests and responses of all connections
	logging sync.Mutex   // held while OnExchange runs
	logged  int          // the number of exchanges, guarded by logging
	mu      sync.Mutex   // guards all below
	addr    net.Addr     // of the first listener
	open    map[io.Closer]bool
	closed  bool
}

// New returns a node of the codec's release. It fails if a rule is invalid.
func New(c *message.Codec, o Options) (*Server, error) {
	s := &Server{codec: c, newest: c.Newest(), offer: o.Offer, opts: o, open: map[io.Closer]bool{}}
	if c.Release == "" {
		s.codec = message.New(c.Catalog, releaseOf(c))
	}
	if s.offer == nil {
		s.offer = NewOffer(c, "")
	}
	rules, err := fault.Compile(s.codec, s.offer, o.Rules)
	if err != nil {
		return nil, err
	}
	s.rules = rules
	return s, nil
}

// ErrClosed is returned by Serve if the server was closed before.
var ErrClosed = errors.New("mock: server closed")

// Serve accepts connections on l until ctx ends or the server is closed, and then
// returns nil. It closes l, and waits for its connections to end. For TLS, use a
// listener of package crypto/tls.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if !s.track(l) {
		l.Close()
		return ErrClosed
	}
	defer s.untrack(l)
	s.mu.Lock()
	if s.addr == nil {
		s.addr = l.Addr()
	}
	s.mu.Unlock()
	stop := context.AfterFunc(ctx, func() { l.Close() })
	defer stop()
	var conns sync.WaitGroup
	defer conns.Wait()
	defer cancel()
	var pause time.Duration
	for {
		c, err := l.Accept()
		switch temporary := net.Error(nil); {
		case err == nil:
			pause = 0
			conns.Go(func() { s.serve(ctx, c) })
		case ctx.Err() != nil || s.isClosed():
			return nil
		case errors.As(err, &temporary) && temporary.Temporary():
			// There are too many open files, for example. Like net/http, wait for
			// connections to end.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			pace.Wait(ctx, pause)
		default:
			return fmt.Errorf("mock: %w", err)
		}
	}
}

// Addr returns the address of the first listener, or nil before Serve is called.
func (s *Server) Addr() net.Addr {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.addr
}

// Close closes all listeners and connections, so that Serve returns.
func (s *Server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for c := range s.open {
		c.Close()
	}
	return nil
}

func (s *Server) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// track registers a listener or connection for Close. It reports false if the server
// is closed already.
func (s *Server) track(c io.Closer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.open[c] = true
	}
	return !s.closed
}

func (s *Server) untrack(c io.Closer) {
	s.mu.Lock()
	delete(s.open, c)
	s.mu.Unlock()
	c.Close()
}

// node describes the node to clients. The address of the listener is the default.
func (s *Server) node() Node {
	n := s.opts.Node
	addr := s.Addr()
	if addr == nil {
		return n
	}
	host, port, err := net.SplitHostPort(addr.String())
	if err != nil {
		return n
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1" // clients cannot connect to the unspecified address
	}
	p, _ := strconv.ParseUint(port, 10, 16)
	n.Host, n.Port = cmp.Or(n.Host, host), cmp.Or(n.Port, int32(p))
	return n
}

// log numbers and reports an exchange that has ended.
func (s *Server) log(x *Exchange) {
	s.logging.Lock()
	defer s.logging.Unlock()
	s.logged++
	x.Number = s.logged
	if s.opts.OnExchange != nil {
		s.opts.OnExchange(x)
	}
}
