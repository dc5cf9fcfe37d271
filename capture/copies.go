package capture

import (
	"encoding/binary"
	"hash/crc32"
	"net/netip"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/exchange"
)

// Copies of packets with the same addresses look like retransmissions while their connection is open.
// This file finds the other copies: those with translated addresses, and those that another machine
// has captured and that come after the end of the connection, because its clock differs.

// copies remembers connections in order to recognize their copies.
type copies struct {
	marks  memo[uint64, marked] // by mark.hash
	ended  memo[uint64, *flow]  // by flowKey.hash
	failed memo[uint32, *flow]  // by initial sequence number

	halves memo[netip.AddrPort, *flow] // by their ends; see join
}

// mark is what a segment has in common with its copies.
type mark struct {
	seq, ack uint32
	length   int
	sum      uint32 // of the first bytes
}

// mix is an odd number without a pattern. Maps are several times as fast with hashes as with structs as keys.
const mix = 0x9e3779b97f4a7c15

func (m mark) hash() uint64 { return (uint64(m.seq)<<32|uint64(m.ack))*mix + uint64(m.sum) }

func (k *flowKey) hash() uint64 {
	h := uint64(k.a.Port())<<16 | uint64(k.b.Port())
	for _, addr := range [...][16]byte{k.a.Addr().As16(), k.b.Addr().As16()} {
		h = (h*mix+binary.LittleEndian.Uint64(addr[:]))*mix + binary.BigEndian.Uint64(addr[8:])
	}
	return h
}

// marked is the connection of a mark.
type marked struct {
	mark mark
	flow *flow
	from side
	at   time.Time
}

const (
	// maxMarked is how many segments of a connection are marked. A capture can begin between a
	// segment and its copy.
	maxMarked = 2
	markedLen = 14 // bytes of the payload, which even short packets of a capture have

	// maxSkew is the largest difference between the clocks of two files, and maxDelay the longest time
	// between copies in one file, which can be merged from several.
	maxSkew  = time.Hour
	maxDelay = 10 * time.Second
)

// isRandom reports whether a sequence number can be that of a real system. Programs that make up
// packets, such as Writer, begin all connections at the same small number.
func isRandom(seq uint32) bool { return seq+1<<16 > 1<<17 }

// near reports whether a segment is close enough in time to a connection to be a copy.
func (f *flow) near(at time.Time, p *pcap.Segment) bool {
	limit := maxDelay
	if p.Origin != f.origin && isRandom(p.Seq) {
		limit = maxSkew
	}
	return p.Time.Sub(at).Abs() <= limit
}

// mark remembers one of the first segments of a connection, or makes the connection the copy of
// another one with the same segment.
func (a *Assembler) mark(f *flow, s side, p *pcap.Segment) {
	m := mark{p.Seq, p.Ack, p.Len, crc32.ChecksumIEEE(p.Payload[:min(len(p.Payload), markedLen)])}
	f.marked++
	if f.marked == 1 {
		if o, ok := a.copies.marks.get(m.hash()); ok && o.mark == m && o.isOriginal(f, s, p) {
			a.Stats.Copies++
			f.original, f.flip, f.marked = o.flow, o.from^s, maxMarked
			f.ends[0].known, f.ends[1].known = true, true
			f.ends[0].held, f.ends[1].held = nil, nil
			return
		}
	}
	if f.ends[s].syn { // the capture began earlier
		f.marked = maxMarked
	}
	a.copies.marks.set(m.hash(), marked{m, f, s, p.Time})
}

// isOriginal reports whether f, whose first segment p has the mark, is a copy.
func (o marked) isOriginal(f *flow, s side, p *pcap.Segment) bool {
	g, random := o.flow, isRandom(p.Seq) && isRandom(p.Ack)
	from, to := &g.ends[o.from], &g.ends[o.from.other()]
	switch {
	case !g.near(o.at, p):
		return false
	case g.key() == f.key():
		return random || p.Origin != g.origin
	case p.Origin != g.origin:
		return random
	case before(p.Seq, from.acked): // a packet passes a translation before it is acknowledged
		return false
	case from.syn && f.ends[s].syn:
		translated := from.addr.Addr() != p.Src.Addr() || to.addr.Addr() != p.Dst.Addr()
		return (g.acceptedAt == 0 || f.openedAt < g.acceptedAt) && (random || translated)
	}
	return random
}

// addCopy adds a segment of a copy to the original, which may lack it.
func (a *Assembler) addCopy(f *flow, s side, p *pcap.Segment) {
	f.last = p.Time
	f.over = f.over || p.Flags&pcap.RST != 0
	f.ends[s].fin = f.ends[s].fin || p.Flags&pcap.FIN != 0
	if g := f.original; g.out != nil {
		g.add(s^f.flip, p)
		a.settle(g)
	} else if p.Len > 0 {
		a.Stats.Repeated++
	}
	if f.ended() {
		a.remove(f)
	}
}

// repeatsEnded reports whether a segment has only bytes of a connection that has ended.
func (a *Assembler) repeatsEnded(key flowKey, s side, p *pcap.Segment) bool {
	f, ok := a.copies.ended.get(key.hash())
	if !ok || f.key() != key || !f.near(f.last, p) {
		return false
	}
	e := &f.ends[s]
	back := int64(e.next - p.Seq)
	if !e.known || back < int64(p.Len) || back > e.sent+1 { // FIN has a sequence number too
		return false
	}
	a.Stats.Repeated++
	return true
}

// revive notes whether the first segment of a connection continues one that its sender seems to have reset.
func (a *Assembler) revive(f *flow, s side, p *pcap.Segment) {
	if p.Flags&pcap.SYN != 0 {
		return
	}
	key := f.key()
	g, ok := a.copies.ended.get(key.hash())
	if !ok || g.key() != key || g.origin != p.Origin {
		return
	}
	e := &g.ends[s]
	hasReset := g.reset && g.closer == s && p.Time.Sub(g.closed) > copyTime
	continues := e.known && p.Seq-e.acked < maxHeldBytes
	f.ends[s].forged = continues && hasReset || e.forged
}

// failedBefore reports whether a failed attempt to open a connection is the copy of another one.
func (a *Assembler) failedBefore(f *flow, client side) bool {
	seq := f.ends[client].initial
	g, ok := a.copies.failed.get(seq)
	a.copies.failed.set(seq, f)
	return ok && isRandom(seq) && f.opened.Sub(g.opened).Abs() <= maxDelay
}

// relay counts the first exchanges of a connection that another connection had at the same time, with
// the same bytes. A proxy on the machine, such as the sidecar of a service mesh, causes that. Both
// connections are real, so they are only counted, and the exchanges of the client are marked.
type relay struct {
	exchanges, same uint8
	local           bool // the addresses show a proxy
	// credit rises with each exchange that is the same, also a later one, and falls faster with the others, until it is full. The
	// addresses do not show a transparent proxy, and clients that start together soon have different exchanges.
	credit int8
	// wanted is the number of further exchanges that are kept, because another connection has repeated one.
	wanted int8
}

// relayed is an exchange that another connection may repeat.
type relayed struct {
	sums           uint64
	client, broker netip.AddrPort
	start, end     time.Time
	of             *relay
}

const (
	maxRelayed = 4 // exchanges of a connection that are compared without credit
	maxCredit  = 8
	relayedLen = 256 // bytes of each message that are compared
	relayTime  = 100 * time.Millisecond
)

func (r relay) forwarded() bool {
	return r.same == r.exchanges && (r.same == maxRelayed || r.local && r.same > 1) || r.credit == maxCredit
}

// isCompared includes all connections of a known proxy, because the capture can lack their first copies.
func (c *conn) isCompared() bool {
	r, proxy := &c.relay, c.assembler.proxy
	if proxy.IsValid() && (c.info.Client.Addr() == proxy || c.info.Broker.Addr() == proxy) {
		return true
	}
	return r.exchanges < maxRelayed || r.credit > 0 || r.wanted > 0
}

// compare compares an exchange with the last ones of other connections, and reports whether a proxy has forwarded it.
func (c *conn) compare(x *exchange.Exchange) bool {
	if x.Request.Frame == nil || x.Response.Frame == nil {
		return c.relay.credit == maxCredit && x.Outcome == exchange.Open
	}
	if c.relay.credit == maxCredit {
		return true // the capture can lack the copy, or have it later
	}
	sum := func(b []byte) uint64 { return uint64(crc32.ChecksumIEEE(b[:min(len(b), relayedLen)])) }
	key := sum(x.Request.Frame)<<32 | sum(x.Response.Frame)
	client, broker := c.flow.ends[c.client].addr, c.flow.ends[c.client.other()].addr
	slot := &c.assembler.relayed[key*mix>>56] // the other exchange has just ended, so few are kept
	o := *slot
	*slot = relayed{key, client, broker, x.Request.First, x.Response.Last, &c.relay}
	r, isFirst := &c.relay, c.relay.exchanges < maxRelayed
	if isFirst {
		r.exchanges++
	}
	r.wanted = max(r.wanted-1, 0)
	isSame := o.sums == key && x.Request.First.Before(o.start) && x.Response.Last.Sub(o.end).Abs() <= relayTime
	if !isSame || o.broker == broker && o.client.Addr() == client.Addr() {
		r.credit = max(r.credit-2, 0)
		return false
	}
	// The connections of clients that start together can begin with the same exchanges, too.
	chained := broker.Addr() == o.client.Addr() && client.Addr() != o.client.Addr()
	r.local = chained || o.broker.Addr().IsLoopback() != broker.Addr().IsLoopback() || o.client.Addr().IsLoopback() != client.Addr().IsLoopback()
	if isFirst && (r.local || o.broker != broker) {
		r.same++
	}
	r.credit, o.of.wanted = r.credit+1, maxCredit
	if chained && o.broker != broker {
		c.assembler.proxy = broker.Addr()
		return true
	}
	return r.credit > 1
}

// memo is a map that keeps its last memoSize entries at least, and twice as many at most.
type memo[K comparable, V any] struct{ young, old map[K]V }

const memoSize = 1 << 13

func (m *memo[K, V]) get(k K) (V, bool) {
	v, ok := m.young[k]
	if !ok {
		v, ok = m.old[k]
	}
	return v, ok
}

func (m *memo[K, V]) set(k K, v V) {
	if len(m.young) >= memoSize {
		m.young, m.old = m.old, m.young
		clear(m.young)
	}
	if m.young == nil {
		m.young = map[K]V{}
	}
	m.young[k] = v
}
