package proxy

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/base/oserror"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/message"
)

// Options configure a Proxy.
type Options struct {
	// Listen is the address of the first listener, "host:port". The other listeners have
	// the next free ports. Port 0 selects free ports for all of them.
	Listen string
	// AnyPort allows another port for the first listener, too, if its own is in use.
	AnyPort bool
	// KeepAddresses leaves the addresses in responses as they are. Clients then have to
	// resolve them to the proxy; see OpenAt.
	KeepAddresses bool
	// Brokers has the TLS settings for the connections to brokers. SASL is left to the clients.
	// A client certificate in them is presented for every client, which then has its rights.
	Brokers client.Config
	// Clients is for clients that use TLS, although others need not. If it is nil, the proxy does
	// not decrypt their connections, and cannot replace addresses in them.
	Clients *tls.Config
	// Faults are injected into responses. While a rule is active, the proxy forwards requests only when
	// they are complete.
	Faults *fault.Rules
	// Learn is called for complete exchanges with addresses, before the client receives the
	// response, if there are Faults. Rules can use it to learn the names of topics. It can be
	// called concurrently, and may be nil.
	Learn func(*exchange.Exchange)
	// Observe receives the traffic. It is called by one goroutine, in order. A segment is
	// valid until Observe returns. It may be nil.
	Observe func(*pcap.Segment)
	// Idle is called after Observe has received everything so far. It may be nil.
	Idle func()
	// Keep is how many bytes of each response the observer gets at least. Long responses are
	// forwarded faster without the others, which are gaps. 0 means all.
	Keep int
	// Opened is called for each new listener, and OnError for errors that end a connection
	// of a client. They may be nil, and can be called concurrently.
	Opened  func(Route)
	OnError func(error)
	// Notice is called once for each API whose versions the proxy lowers, or in which it cannot
	// replace addresses. It may be nil, and can be called concurrently.
	Notice func(text string)
}

// Route is a listener with the broker to which it forwards.
type Route struct {
	Addr   net.Addr // where clients connect
	Broker string   // host:port, or several with "or" for OpenAny
}

// Proxy forwards connections to brokers. It has a listener for each of them.
type Proxy struct {
	codec    *message.Codec
	opts     Options
	observer *observer // nil without Options.Observe
	chunks   *sync.Pool
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup // listeners and connections
	noticed  sync.Map       // subjects of notices

	mu     sync.Mutex // guards all below
	routes map[string]*route
	port   int // to try next
	closed bool
	// closers are all listeners and connections.
	closers map[io.Closer]bool
}

type route struct {
	Route
	net.Listener
	dial   string  // address of the broker for the proxy
	listen string  // argument of OpenAt, or ""
	choice *choice // for OpenAny
}

// New returns a Proxy that reads messages with a codec.
func New(c *message.Codec, o Options) *Proxy {
	p := &Proxy{codec: c, opts: o, routes: map[string]*route{}, closers: map[io.Closer]bool{}, chunks: newChunks()}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	if o.Observe != nil {
		p.observer = newObserver(o.Observe, o.Idle)
	}
	return p
}

// errClosed is returned by Open after Close.
var errClosed = errors.New("proxy: closed")

// Open listens for clients of a broker, "host:port", unless the proxy does so already. It
// returns the address of the listener.
func (p *Proxy) Open(broker string) (net.Addr, error) {
	return p.open(&route{Route: Route{Broker: broker}, dial: broker})
}

// OpenAt is like Open with the address of the listener. The proxy connects to the broker at
// another address, because broker can be a name that leads to the listener. Brokers with the same
// listen address share a listener, whose clients must use TLS with the broker's name (SNI).
func (p *Proxy) OpenAt(listen, broker, dial string) (net.Addr, error) {
	return p.open(&route{Route: Route{Broker: broker}, dial: dial, listen: listen})
}

func (p *Proxy) open(wanted *route) (net.Addr, error) {
	r, opened, err := p.route(wanted)
	if err != nil {
		return nil, fmt.Errorf("listen for clients of %s: %w", wanted.Broker, err)
	}
	if opened && p.opts.Opened != nil {
		p.opts.Opened(r.Route)
	}
	return r.Route.Addr, nil
}

// route returns the existing route to the broker of r, or r with a listener, and whether it is new.
func (p *Proxy) route(r *route) (_ *route, opened bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r := p.routes[r.Broker]; r != nil {
		return r, false, nil
	}
	if p.closed {
		return nil, false, errClosed
	}
	if others := p.sharing(r.listen); others != nil {
		r.Route.Addr, r.Listener = others[0].Route.Addr, others[0].Listener
		p.routes[r.Broker] = r
		return r, true, nil
	}
	if r.Listener, err = p.listen(r.listen); err != nil {
		return nil, false, err
	}
	r.Route.Addr = r.Listener.Addr()
	p.routes[r.Broker], p.closers[r.Listener] = r, true
	l := r.Listener
	p.running.Go(func() { p.accept(r, l) })
	return r, true, nil
}

// maxBusy is how many ports may be in use by other programs before the proxy gives up.
const maxBusy = 100

// listen opens a listener at an address or, if that is empty, at the next port.
func (p *Proxy) listen(addr string) (net.Listener, error) {
	if addr != "" {
		return net.Listen("tcp", addr)
	}
	host, text, err := net.SplitHostPort(p.opts.Listen)
	if err != nil {
		return nil, err
	}
	port, err := net.LookupPort("tcp", text)
	if err != nil || port == 0 {
		return net.Listen("tcp", p.opts.Listen)
	}
	tries := maxBusy
	if len(p.routes) == 0 && !p.opts.AnyPort {
		tries = 1
	}
	var l net.Listener
	for p.port = max(p.port, port); tries > 0; tries-- {
		l, err = net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(p.port)))
		p.port++
		if oserror.KindOf(err) != oserror.AddressBusy {
			break
		}
	}
	return l, err
}

// accept serves the clients of a listener until it is closed.
func (p *Proxy) accept(r *route, l net.Listener) {
	var pause time.Duration
	for {
		client, err := l.Accept()
		switch temporary := net.Error(nil); {
		case err == nil:
			pause = 0
			if !p.track(client) {
				client.Close()
				return
			}
			p.running.Go(func() {
				defer p.untrack(client)
				p.serve(client, r)
			})
		case errors.As(err, &temporary) && temporary.Temporary() && p.ctx.Err() == nil:
			// There are too many open files, for example. Wait for connections to end.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			p.fail(err)
			pace.Wait(p.ctx, pause)
		default:
			return
		}
	}
}

// track registers a connection for Close. It reports false if the proxy is closed already.
func (p *Proxy) track(c io.Closer) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed {
		p.closers[c] = true
	}
	return !p.closed
}

func (p *Proxy) untrack(c io.Closer) {
	p.mu.Lock()
	delete(p.closers, c)
	p.mu.Unlock()
	c.Close()
}

func (p *Proxy) fail(err error) {
	if p.opts.OnError != nil && p.ctx.Err() == nil {
		p.opts.OnError(err)
	}
}

// Lost returns how many bytes the observer has missed because it was too slow.
func (p *Proxy) Lost() int64 {
	if p.observer == nil {
		return 0
	}
	return p.observer.lost.Load()
}

// Close ends all connections and waits until the observer has received everything.
func (p *Proxy) Close() error {
	p.cancel()
	p.mu.Lock()
	p.closed = true
	var first error
	for c := range p.closers {
		if err := c.Close(); !errors.Is(err, net.ErrClosed) {
			first = cmp.Or(first, err)
		}
	}
	p.mu.Unlock()
	p.running.Wait()
	if p.observer != nil {
		p.observer.close()
	}
	return first
}
