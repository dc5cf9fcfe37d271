package survey

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// object is a struct of a request, as package body takes it.
type object = map[string]any

// link is a connection with the versions of its broker.
type link struct {
	*readonly.Conn
	info *capture.Conn
	feed *traffic.Feed

	handshake traffic.Handshake
}

// node is a broker. One goroutine uses it at a time.
type node struct {
	id     int32 // negative for a bootstrap address
	addr   string
	link   *link // nil if it is not connected
	remote netip.AddrPort
	// detour reports that the link goes to a given address, because addr does not work.
	detour  bool
	dialing chan attempt // nil if no attempt is running
	abandon func()       // ends that attempt
	tried   time.Time
	began   time.Time // the last attempt
	// stalled is the timeout after which the node gets no more requests in this round.
	stalled   *obstacle
	forbidden *obstacle   // why addr must not be used
	isDown    bool        // its last attempt has failed, and nothing excuses that
	hasWorked atomic.Bool // at addr; other goroutines read it
	inventory inventory
}

func (n *node) isReady() bool { return n.link != nil && n.stalled == nil }

func (n *node) name() string {
	if n.id < 0 {
		return "the broker at " + n.addr
	}
	return fmt.Sprint("broker ", n.id)
}

type attempt struct {
	link *link
	err  error
}

func (n *node) close() {
	if n.link != nil {
		n.link.Close()
		n.link.feed.Forget(n.link.info)
		n.link = nil
	}
}

// dial connects to an address, and checks that it belongs to the cluster.
func (s *survey) dial(ctx context.Context, addr string) (*link, error) {
	var handshake traffic.Handshake
	cfg := s.config()
	conn, err := readonly.Dial(ctx, s.codec, addr, noting(*cfg, &handshake))
	if err == nil && cfg.TLS == nil && s.config().TLS != nil { // the port speaks TLS, and its certificate is not noted yet
		conn.Close()
		return s.dial(ctx, addr)
	}
	if err != nil {
		if !isUnanswered(err) {
			s.refused.Store(true)
		}
		return nil, err
	}
	conn.Tape = &tape.Tape{}
	l := &link{Conn: conn, info: &capture.Conn{Number: int(s.conns.Add(1))}, feed: s.feed, handshake: handshake}
	l.info.Broker, _ = netip.ParseAddrPort(conn.RemoteAddr().String())
	if s.config().TLS != nil { // a router can select the broker by this name
		host, _, _ := net.SplitHostPort(addr)
		l.info.TLS = &tls.Facts{ServerName: host, Decrypted: true}
	}
	conn.Harmless = func(api string) bool { return api == "DescribeShareGroupOffsets" && s.topics[shareState] != nil }
	if err = s.identify(ctx, l); err != nil {
		conn.Close()
		return nil, err
	}
	return l, nil
}

// identify returns an error unless a link goes to a broker of the cluster.
func (s *survey) identify(ctx context.Context, l *link) error {
	if s.version(l, "Metadata") < 0 {
		return fmt.Errorf("%s is no broker that kscope can ask: it does not offer Metadata; for a controller, use kscope quorum doctor", l.Addr())
	}
	r, _, err := s.send(ctx, l, "Metadata", object{"topics": []any{}, "allowAutoTopicCreation": false})
	id := r.Get("ClusterId").Text()
	if first := s.clusterID.Load(); err == nil && !s.clusterID.CompareAndSwap(nil, &id) && first != nil && *first != id {
		return otherCluster{l.Addr(), id, *first}
	}
	return err
}

const (
	// retry is the time between attempts to connect.
	retry = 2 * time.Second
	// glance is how long a round waits for an attempt, except for the first one.
	glance = 200 * time.Millisecond
)

// visit connects to a broker if necessary, and passes the result to the feed.
func (s *survey) visit(ctx context.Context, n *node) {
	if n.link != nil {
		s.visited(n)
		return
	}
	n.detour = false
	var patience <-chan time.Time
	if !n.tried.IsZero() {
		patience = time.After(glance)
	}
	if n.dialing == nil && time.Since(n.tried) >= retry {
		result, addr := make(chan attempt), n.addr
		ctx, cancel := context.WithCancel(ctx)
		n.dialing, n.abandon, n.tried, n.began = result, cancel, time.Now(), time.Now()
		s.dials.Go(func() {
			defer cancel()
			l, err := s.dial(ctx, addr)
			select {
			case result <- attempt{l, err}:
			case <-ctx.Done():
				(&node{link: l}).close()
			}
		})
	}
	if n.dialing == nil {
		return
	}
	select {
	case a := <-n.dialing:
		n.dialing = nil
		s.connected(ctx, n, a)
	case <-patience:
	case <-ctx.Done():
	}
}

// connected handles the end of an attempt to connect.
func (s *survey) connected(ctx context.Context, n *node, a attempt) {
	if n.link = a.link; n.id < 0 || n.detour || ctx.Err() != nil {
		return
	}
	if n.forbidden = nil; a.err != nil && n.remote.IsValid() {
		n.forbidden = s.excuse(ctx, n, a.err)
	}
	if n.isDown = a.err != nil && n.forbidden == nil; n.forbidden != nil || ctx.Err() != nil {
		return
	}
	if a.err != nil {
		s.feed.Visit(traffic.Visit{
			At: time.Now(), Node: n.id, Addr: n.addr, Remote: n.remote, Err: a.err, Handshake: failedHandshake(a.err),
		})
		return
	}
	n.remote = n.link.info.Broker
	n.hasWorked.Store(true)
	s.visited(n)
	if _, x, err := s.send(ctx, n.link, "ApiVersions", software()); err == nil { // so that releases can be compared
		s.feed.Exchange(x)
	}
}

func (s *survey) visited(n *node) {
	if !n.detour {
		s.feed.Visit(traffic.Visit{At: time.Now(), Node: n.id, Addr: n.addr, Remote: n.remote, Handshake: n.link.handshake})
	}
}

// usable returns the versions of an API that the requests are written for.
func usable(api string) schema.Versions {
	const newest = 1<<15 - 1
	switch api {
	case "ApiVersions": // later ones name the expected node
		return schema.Versions{Lo: 0, Hi: 4}
	case "OffsetFetch": // earlier ones cannot return all topics, and later ones lack their names
		return schema.Versions{Lo: 2, Hi: 9}
	case "Fetch": // earlier ones convert batches, and later ones lack the names of topics
		return schema.Versions{Lo: 4, Hi: 12}
	case "Metadata", "ListOffsets":
		return schema.Versions{Lo: 1, Hi: newest}
	}
	return schema.Versions{Lo: 0, Hi: newest}
}

// version returns the version in which an API is sent on a link, or -1.
func (s *survey) version(l *link, name string) int16 {
	if l == nil {
		return -1
	}
	return l.Version(name, usable(name))
}

// send is the only place that sends a request. It returns the body of the response, which is valid until the next one.
func (s *survey) send(ctx context.Context, l *link, api string, fields object) (tape.Value, *capture.Exchange, error) {
	s.requests.Add(1)
	r, x, err := l.Ask(ctx, api, s.version(l, api), fields)
	if err != nil {
		return r, nil, err
	}
	return r, &capture.Exchange{Exchange: *x, Conn: l.info}, nil
}

// reconnectTimeout limits the attempt that shows whether a broker that is slow still responds at all.
const reconnectTimeout = 3 * time.Second

// call sends a request to a node, and connects again if that breaks the connection.
func (s *survey) call(ctx context.Context, n *node, api string, fields object) (tape.Value, *capture.Exchange, *obstacle) {
	if n.link == nil {
		unreachable := &obstacle{kind: traffic.Unreachable, node: n.id, reason: n.name() + " cannot be reached"}
		return tape.Value{}, nil, cmp.Or(n.forbidden, unreachable)
	}
	if n.stalled != nil {
		return tape.Value{}, nil, n.stalled
	}
	r, x, err := s.send(ctx, n.link, api, fields)
	if err == nil {
		return r, x, nil
	}
	why := s.failure(n, api, err)
	if why.kind == traffic.NotSent {
		return r, x, &why
	}
	s.reconnect(ctx, n)
	if n.link == nil { // the broker is down, and other rules report that
		return s.call(ctx, n, api, fields)
	}
	if why.kind == traffic.TimedOut {
		n.stalled = &why
	} else if s.Watch { // between rounds that are far apart, a broker can restart, and a session expire
		if r, x, err = s.send(ctx, n.link, api, fields); err == nil {
			return r, x, nil
		}
		s.reconnect(ctx, n)
	}
	return r, x, &why
}

func (s *survey) reconnect(ctx context.Context, n *node) {
	addr := n.link.Addr()
	n.close()
	limited, cancel := context.WithTimeout(ctx, max(s.config().ConnectTimeout, reconnectTimeout))
	defer cancel()
	n.began = time.Now()
	l, err := s.dial(limited, addr)
	n.tried = time.Now()
	s.connected(ctx, n, attempt{l, err})
}

// ask is call for a check of some names, whose exchange goes to the feed. If there is no response, it
// notes the check as skipped, and the result does not exist.
func (s *survey) ask(ctx context.Context, n *node, c *check, api string, fields object, names ...string) tape.Value {
	r, x, why := s.call(ctx, n, api, fields)
	if why != nil {
		s.skip(ctx, c, *why, names...)
		return tape.Value{}
	}
	s.feed.Exchange(x)
	if code := s.errorIn(r); code != "" {
		s.skip(ctx, c, refusal(c, n, code), names...)
		return tape.Value{}
	}
	return r
}
