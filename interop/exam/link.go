package exam

import (
	"context"
	"io"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// Addresses behind links are from the range for benchmarks of RFC 2544.
const (
	remoteBrokers = "198.18.0.0/24"
	remotePort    = 9092
)

func remoteAddr(n *lab.Node) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{198, 18, 0, byte(n.ID)}), remotePort)
}

// fate is what a link does with a packet.
type fate int

const (
	pass fate = iota
	drop
	reset // both ends get an RST instead
)

func dropIf(condition bool) fate {
	if condition {
		return drop
	}
	return pass
}

// shape is the state of a link. Its zero value is a good link.
type shape struct {
	only  func(*pcap.Segment) bool // selects the packets that the rest applies to; nil for all
	loss  float64
	delay time.Duration // in each direction
	rate  int           // bytes per second, in each direction
	judge func(*pcap.Segment) fate
}

// maxQueue is the time that a packet waits for a slow link, before it is dropped instead.
const maxQueue = 2 * time.Second

// The ends of a link.
const (
	clientEnd = iota
	brokerEnd
)

// link forwards packets between the clients in a namespace and the brokers on loopback.
type link struct {
	space *namespace
	nodes []*lab.Node
	ctx   context.Context
	stop  func()
	lanes [2][]chan parcel // to each end, for each node, so that a delay keeps the order of a connection

	mu      sync.Mutex
	shape   shape
	random  *rand.Rand
	busy    [2]time.Time
	packets [2][]pcap.Packet
}

// parcel is a packet on its way.
type parcel struct {
	packet packet
	due    time.Time
}

// newLink returns a good link. The error is tool.ErrMissing if this process cannot make namespaces.
func newLink(ctx context.Context, nodes []*lab.Node, seed uint64) (*link, error) {
	space, err := newNamespace(ctx)
	if err != nil {
		return nil, err
	}
	l := &link{space: space, nodes: nodes, random: rand.New(rand.NewPCG(seed, 0))}
	l.ctx, l.stop = context.WithCancel(ctx)
	for end := range l.lanes {
		for _, n := range nodes {
			lane := make(chan parcel, 4096)
			l.lanes[end] = append(l.lanes[end], lane)
			go l.deliver(end, n, lane)
		}
	}
	go l.receive(clientEnd, space.inner)
	go l.receive(brokerEnd, space.outer)
	return l, nil
}

func (l *link) close() {
	l.stop()
	l.space.close()
}

func (l *link) set(s shape) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shape = s
}

// capture returns the packets at one end so far.
func (l *link) capture(atClient bool) []pcap.Packet {
	l.mu.Lock()
	defer l.mu.Unlock()
	if atClient {
		return l.packets[clientEnd]
	}
	return l.packets[brokerEnd]
}

func (l *link) note(end int, p packet) *pcap.Packet {
	l.packets[end] = append(l.packets[end], pcap.Packet{Time: time.Now(), Link: pcap.Raw, Data: p, Len: len(p)})
	return &l.packets[end][len(l.packets[end])-1]
}

func realAddr(n *lab.Node) netip.AddrPort {
	return netip.MustParseAddrPort(n.Listeners[remoteListener])
}

func (l *link) receive(end int, device io.Reader) {
	buffer := make([]byte, 1<<16)
	for {
		size, err := device.Read(buffer)
		if err != nil {
			return
		}
		p := packet(slices.Clone(buffer[:size]))
		if !p.isTCP() {
			continue
		}
		i := slices.IndexFunc(l.nodes, func(n *lab.Node) bool { return p.addr(destination) == remoteAddr(n) || p.addr(source) == realAddr(n) })
		if i < 0 {
			continue
		}
		if end == brokerEnd {
			p = p.with(source, remoteAddr(l.nodes[i]))
		}
		l.forward(end, i, p)
	}
}

// forward applies the shape to a packet that has come from one end.
func (l *link) forward(from, node int, p packet) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var segment pcap.Segment
	new(pcap.Decoder).Decode(l.note(from, p), &segment)
	s, now, verdict := l.shape, time.Now(), pass
	if s.only != nil && !s.only(&segment) {
		s = shape{}
	}
	if s.judge != nil {
		verdict = s.judge(&segment)
	}
	queued := max(0, l.busy[from].Sub(now))
	if verdict == drop || l.random.Float64() < s.loss || queued > maxQueue {
		return
	}
	if s.rate > 0 {
		queued += time.Duration(len(p)) * time.Second / time.Duration(s.rate)
		l.busy[from] = now.Add(queued)
	}
	if verdict == reset {
		var back packet
		p, back = p.resets()
		offer(l.lanes[from][node], parcel{back, now})
	}
	offer(l.lanes[1-from][node], parcel{p, now.Add(queued + s.delay)})
}

func offer(lane chan parcel, p parcel) {
	select {
	case lane <- p:
	default: // a full router drops packets too
	}
}

func (l *link) deliver(end int, n *lab.Node, lane chan parcel) {
	for {
		select {
		case <-l.ctx.Done():
			return
		case p := <-lane:
			pace.Wait(l.ctx, time.Until(p.due))
			l.mu.Lock()
			l.note(end, p.packet)
			l.mu.Unlock()
			// A device only fails after close.
			if end == clientEnd {
				_, _ = l.space.inner.Write(p.packet)
			} else {
				_, _ = l.space.outer.Write(p.packet.with(destination, realAddr(n)))
			}
		}
	}
}
