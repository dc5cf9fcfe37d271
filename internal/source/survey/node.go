package survey

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// link is a connection with the versions of its broker.
type link struct {
	*readonly.Conn
	info *capture.Conn
	out  *outlet

	handshake traffic.Handshake
	answered  time.Time // the last request
	// versions is the exchange of ApiVersions, by which releases are compared, or nil.
	versions *capture.Exchange
}

// node is a broker. Its own goroutine changes it during a wave, while no task runs.
type node struct {
	id     int32 // negative for a bootstrap address
	addr   string
	link   *link // nil if the broker is not connected
	remote netip.AddrPort
	// detour reports that the link goes to a given address, because addr does not work.
	detour  bool
	failure traffic.Visit // the last connection attempt that has failed at addr
	dialing chan attempt  // nil if no attempt is running
	abandon func()        // ends that attempt
	retry   reach.Backoff
	began   time.Time // the start of the last connection attempt; zero before the first attempt
	// stalled is the timeout after which the node gets no more requests in this round.
	stalled   *obstacle
	forbidden *obstacle   // why addr must not be used
	isDown    bool        // the last connection attempt has failed, and nothing excuses that
	hasWorked atomic.Bool // a connection to addr has worked; other goroutines read this field
	inventory inventory
	// tapes are overwritten by the first responses of each wave, which saves memory.
	tapes [2]tape.Tape
}

// obstacle returns why the node is not ready, or nil if it cannot be reached.
func (n *node) obstacle() *obstacle {
	if n.link == nil {
		return n.forbidden
	}
	return n.stalled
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
		n.link.out.retire(n.link.info)
		n.link = nil
	}
}

// releaseTapes frees the tapes of a large cluster, between two stages of a round. Each has room for its largest response.
func (s *survey) releaseTapes() {
	if !s.isLarge && s.logCount <= spareLookups {
		return
	}
	for _, n := range append(s.allNodes(), s.bootstrap) {
		clear(n.tapes[:])
	}
	s.out.whenOpen(func() { s.out.feed.ReleaseBuffers() })
}

// open connects to an address.
func (s *survey) open(ctx context.Context, addr string) (*link, error) {
	var handshake traffic.Handshake
	wasPlain := false
	conn, err := s.session.Dial(ctx, func(cfg client.Config) (*readonly.Conn, error) {
		cfg = cfg.Upgraded()
		handshake = traffic.Handshake{}
		wasPlain = cfg.TLS == nil
		return readonly.Dial(ctx, s.codec, addr, noting(cfg, &handshake))
	})
	if err != nil {
		return nil, err
	}
	isSecure := s.config().TLS != nil
	if wasPlain && isSecure { // the port speaks TLS, and its certificate is not noted yet
		conn.Close()
		return s.open(ctx, addr)
	}
	l := &link{Conn: conn, info: &capture.Conn{Number: int(s.conns.Add(1))}, out: s.out, handshake: handshake, answered: time.Now()}
	l.info.Broker, _ = netip.ParseAddrPort(conn.RemoteAddr().String())
	if isSecure { // a router can select the broker by this name
		host, _, _ := net.SplitHostPort(addr)
		l.info.TLS = &tls.Facts{ServerName: host, Decrypted: true}
	}
	if s.version(l, "Metadata") < 0 {
		conn.Close()
		return nil, fmt.Errorf("%s is no broker that kscope can ask: it does not offer Metadata; for a controller, use kscope quorum doctor", addr)
	}
	return l, nil
}

// dial is open with a check that the address belongs to the cluster. The first Metadata shows which cluster that is.
func (s *survey) dial(ctx context.Context, addr string) (*link, error) {
	l, err := s.open(ctx, addr)
	expected := s.clusterID.Load()
	if err != nil || expected == nil {
		return l, err
	}
	all := []*request{{api: "Metadata", fields: object{"topics": []any{}, "allowAutoTopicCreation": false}}}
	if s.version(l, "ApiVersions") >= 0 {
		all = append(all, &request{api: "ApiVersions", fields: software()})
	}
	_, err = s.exchange(ctx, l, all)
	if id := all[0].body.Get("ClusterId").Text(); err == nil && id != *expected {
		err = otherCluster{addr, id, *expected}
	}
	if err != nil {
		l.Close()
		return nil, err
	}
	if len(all) > 1 {
		l.versions = all[1].exchange
	}
	return l, nil
}

// glance is how long a round waits for an attempt, except for the first one.
const glance = 200 * time.Millisecond

// visit connects to a broker if necessary, and passes the result to the feed.
func (s *survey) visit(ctx context.Context, n *node) {
	if n.link != nil {
		s.visited(n)
		return
	}
	n.detour = false
	var patience <-chan time.Time
	if !n.began.IsZero() {
		patience = time.After(glance)
	}
	if n.dialing == nil && n.retry.Left() <= 0 {
		result := make(chan attempt)
		addr := n.addr
		ctx, cancel := context.WithCancel(ctx)
		n.dialing = result
		n.abandon = cancel
		n.began = time.Now()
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
	if a.err != nil {
		n.retry.FailWith(a.err)
	} else {
		n.retry = reach.Backoff{}
	}
	n.link = a.link
	if n.id < 0 || n.detour || ctx.Err() != nil {
		return
	}
	n.forbidden = nil
	if a.err != nil && n.remote.IsValid() {
		n.forbidden = s.excuse(ctx, n, a.err)
	}
	n.isDown = a.err != nil && n.forbidden == nil
	if n.forbidden != nil || ctx.Err() != nil {
		return
	}
	if a.err != nil {
		n.failure = traffic.Visit{Node: n.id, Addr: n.addr, Remote: n.remote, Err: a.err, Handshake: failedHandshake(a.err)}
		s.out.visit(n.failure)
		return
	}
	n.remote = n.link.info.Broker
	n.hasWorked.Store(true)
	s.visited(n)
	if n.link.versions != nil {
		s.out.exchange(n.link.versions)
	}
}

func (s *survey) visited(n *node) {
	if !n.detour {
		s.out.visit(traffic.Visit{Node: n.id, Addr: n.addr, Remote: n.remote, Handshake: n.link.handshake})
	}
}

// reconnectTimeout limits the attempt that shows whether a broker that is slow still responds at all.
const reconnectTimeout = 3 * time.Second

func (s *survey) reconnect(ctx context.Context, n *node) {
	addr := n.link.Addr()
	n.close()
	limited, cancel := context.WithTimeout(ctx, max(s.config().ConnectTimeout, reconnectTimeout))
	defer cancel()
	n.began = time.Now()
	l, err := s.dial(limited, addr)
	s.connected(ctx, n, attempt{l, err})
}
