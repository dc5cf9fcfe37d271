package capture

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Exchange is an exchange that was captured.
type Exchange struct {
	exchange.Exchange
	Number int // in the order in which exchanges ended, from 1
	Conn   *Conn
	// Service is the time that the broker took, in which it did not respond to earlier
	// requests of the connection: brokers process them one after another. It is at least the
	// time of the fastest response, since the network takes its time for each. Zero without a response.
	Service time.Duration
	// InvalidSize reports that the request is lost because the broker sent bytes that begin with no
	// valid size, although the capture lacks none.
	InvalidSize bool
	Transit     Transit
}

// Conn is a Kafka connection, or one that uses TLS and could be one.
type Conn struct {
	Number         int // from 1
	Client, Broker netip.AddrPort
	Complete       bool                     // the capture has its beginning
	First, Last    time.Time                // the connection's packets, as far as they were captured
	Skipped        int64                    // bytes that belong to no frame, because the capture lacks others
	SASL           *exchange.Authentication // nil if the client has not authenticated
	TLS            *tls.Facts               // nil if the client does not use TLS
	NeedsTLS       bool                     // the broker uses TLS, but not the client

	// ClosedBy is the end that was the first to close or reset the connection, and Closed the time of
	// that. Both are set before the requests that the connection leaves without a response end.
	ClosedBy   Party
	Closed     time.Time
	Reset      bool // ClosedBy sent RST instead of FIN
	InResponse bool // the connection ended inside a response
	// InRequest is the size of the request inside of which the connection ended, or 0.
	InRequest int
	// ResponseSize is the size of the response inside of which the connection ended, or 0.
	ResponseSize int
	// Forged is the end that goes on with this connection after a reset in its name, which something else must
	// have sent. The packets before that reset are another Conn. It is set like ClosedBy.
	Forged Party

	ClientSkipped int64 // the part of Skipped that the client has sent
	// Holes are the bytes so far that the capture lacks, although their receiver has acknowledged them.
	// They can be whole messages, so a request without a response may have got one.
	Holes int64

	Requests int64 // complete ones so far
	// Unrecognized reports that the client sent nothing, or nothing that is Kafka's protocol. Such a
	// connection is only known because it goes to the address of a broker.
	Unrecognized bool
	// Foreign reports that the connection, or its plaintext, has another protocol than Kafka's. It is
	// set when the connection ends.
	Foreign bool
	// ClientProtocol and BrokerProtocol describe the first bytes of each end if they are those of another
	// known protocol, such as HTTP.
	ClientProtocol, BrokerProtocol string
	// ClientBytes and BrokerBytes are the bytes that each end has sent. They are set when the
	// connection ends.
	ClientBytes, BrokerBytes int64
	// OneWay reports that the broker sent packets, but that the capture has none of them. Requests
	// without a response then say nothing about the broker.
	OneWay bool
	// Via is the protocol of a proxy with which the connection began: "PROXY", "SOCKS5" or
	// "HTTP CONNECT". Client and Broker are the addresses that it names, and Proxy is the address in
	// the packets that one of them replaces.
	Via   string
	Proxy netip.AddrPort
	// Turns is set when a connection with TLS ends.
	Turns Turns

	alert string // the record of TLS that has shown NeedsTLS, as far as the client has read it
}

// Party is an end of a connection.
type Party string

// The ends of a connection. The zero value is neither of them.
const (
	Client Party = "client"
	Broker Party = "broker"
)

// Attempt is an attempt to open a connection that failed.
type Attempt struct {
	Client, Server netip.AddrPort
	Time           time.Time // of the first packet
	Reset          bool      // the server refused the connection; otherwise it did not respond
	ICMP           pcap.ICMP // that its packets got instead, if any
}

// Stats counts what an Assembler has seen. After Close, Connections is the sum of Kafka, Encrypted,
// FailedTLS, Unrecognized, Empty, Unopened and Copies.
type Stats struct {
	Segments    int64
	Connections int64
	Kafka       int64 // connections
	Partial     int64 // Kafka connections whose beginning was not captured
	Encrypted   int64 // connections with TLS whose secrets are unknown; they are not in Kafka
	Exchanges   int64
	Bytes       int64 // of frames, as far as they were captured
	Lost        int64 // bytes of Kafka connections that were not captured, for any reason
	Skipped     int64 // bytes of Kafka connections that belong to no frame

	FailedTLS    int64 // connections whose TLS handshake failed
	Unrecognized int64 // connections with bytes in which no request was found; see Assembler.Unrecognized
	Empty        int64 // connections without bytes
	Unopened     int64 // attempts to open a connection that failed
	Copies       int64 // connections that were captured again, at other addresses or by another machine

	OneWay     int64 // Kafka connections of which only the client's packets were captured
	HalfSecret int64 // Kafka connections with TLS for which the secrets of one direction are unknown
	Forwarded  int64 // Kafka connections whose exchanges a proxy repeats on another captured connection
	Evicted    int64 // connections that were ended because too many were open
	Repeated   int64 // segments whose bytes were all captured before
	Cut        int64 // frames that were truncated because of Assembler.Memory
	Unused     int64 // captured bytes of Kafka connections that have ended, which are in no exchange

	Retransmitted int64 // segments that TCP sent again; they are only counted with Assembler.Observed
	Undelivered   int64 // bytes that the capture lacks, and that their receiver has not got either
	Preceding     int64 // bytes after the first captured segment of a stream that were acknowledged at once
}

// maxFlows bounds the connections that are open at the same time. The limit is for
// port scans: idle connections end when it is reached.
const maxFlows = 100_000

// Assembler finds exchanges in TCP segments. It is not safe for concurrent use.
type Assembler struct {
	// Done is called for each exchange when it ends. The exchange is valid until Done
	// returns.
	Done func(*Exchange)
	// Keep is how many bytes of each frame exchanges contain; 0 means all.
	Keep int
	// Ended is called for each connection when it ends, after its exchanges. That includes connections
	// to brokers that never had a complete request. It may be nil.
	Ended func(*Conn)
	// Refused is called for each attempt to open a connection that the server refused or
	// did not answer. It may be nil.
	Refused func(client, server netip.AddrPort)
	// Failed is like Refused, with the time and the way in which the attempt failed. It may be nil.
	Failed func(Attempt)
	// Observed is called with what TCP shows about a connection, in each second with packets and before
	// Ended. The interval is valid until it returns. If it is nil, TCP is not analyzed, which is faster.
	Observed func(*Interval)
	// Memory is the number of bytes for frames that are incomplete or wait for their responses; 0
	// means 80 MiB. Beyond it, frames are truncated and counted in Stats.Cut.
	Memory int
	// Keys has the secrets of TLS connections. Without it, they have no exchanges.
	Keys *tls.KeyLog

	Stats Stats

	codec  *message.Codec
	conns  int // with a number
	flows  map[flowKey]*flow
	recent [1 << 10]*flow // by slot; hashing a flowKey takes several times as long
	probe  tape.Tape

	waiting    []*flow // those with held segments
	connecting []*flow // those that began with a SYN lately, oldest first
	copies     copies
	brokers    memo[netip.AddrPort, bool]
	broker     netip.AddrPort // the last one of brokers
	others     map[Others]int64
	relayed    [256]relayed
	proxy      netip.Addr // the last machine that has passed an exchange on

	watched, bare int64    // segments of real systems, and those among them that only acknowledge
	interval      Interval // the last one

	closing  bool      // the capture has ended
	now      time.Time // at which it has ended
	due      time.Time // of the next sweep
	steps    int64     // of the loops whose length depends on the input, for the tests of growth
	buffers  buffers
	room     func(have, size int) int // buffers.room, which allocates each time that it becomes a value
	exchange Exchange                 // the last one, to save allocations
}

// flowKey identifies a connection; the smaller address comes first.
type flowKey struct{ a, b netip.AddrPort }

// keyOf returns the connection of a segment, and the side that has sent it.
func keyOf(p *pcap.Segment) (flowKey, side) {
	if p.Src.Compare(p.Dst) > 0 {
		return flowKey{p.Dst, p.Src}, 1
	}
	return flowKey{p.Src, p.Dst}, 0
}

// NewAssembler returns an Assembler that reads messages with a codec.
func NewAssembler(c *message.Codec, done func(*Exchange)) *Assembler {
	a := &Assembler{Done: done, codec: c, flows: map[flowKey]*flow{}, others: map[Others]int64{}}
	a.buffers.owner, a.room = a, a.buffers.room
	return a
}

// Add adds the next segment.
func (a *Assembler) Add(p *pcap.Segment) {
	a.Stats.Segments++
	if p.Time.After(a.due) {
		a.sweep(p.Time)
	}
	recent := a.slot(&p.Src, &p.Dst)
	f, s := *recent, side(0)
	switch {
	case f == nil || p.Flags&pcap.SYN != 0 || f.recorded:
		f, s = a.find(p)
	case f.ends[0].addr == p.Src && f.ends[1].addr == p.Dst:
	case f.ends[1].addr == p.Src && f.ends[0].addr == p.Dst:
		s = 1
	default:
		f, s = a.find(p)
	}
	if f == nil {
		return
	}
	*recent = f
	if f.marked < maxMarked && p.Len > 0 {
		a.mark(f, s, p)
	}
	if g := f.original; g != nil {
		if g.half != f {
			a.addCopy(f, s, p)
			return
		}
		f, s = a.whole(f, s, p)
	}
	if a.Observed != nil {
		a.observe(f, s, p)
	}
	f.add(s, p)
	a.settle(f)
}

// find returns the connection of a segment, which may be new, and the side that has sent it. The
// result is nil if the segment begins none, or is left out as part of a copy.
func (a *Assembler) find(p *pcap.Segment) (*flow, side) {
	key, s := keyOf(p)
	f := a.flows[key]
	if f != nil && f.origin != p.Origin && a.isRecorded(f, s, p) {
		return nil, s
	}
	if f != nil && f.reused(s, p) {
		a.remove(f)
		f = nil
	}
	if f == nil && (p.Flags&pcap.SYN != 0 || p.Len > 0 && !a.repeatsEnded(key, s, p)) && !a.wasRecorded(key, s, p) {
		f = a.open(key, p)
		a.revive(f, s, p)
		a.join(f, s, p)
	}
	if f == nil && p.Flags&pcap.RST != 0 {
		return a.refusedBy(p)
	}
	return f, s
}

// settle removes a connection that has ended, and remembers one that waits for a segment.
func (a *Assembler) settle(f *flow) {
	if f.ended() {
		a.remove(f)
	} else if !f.waiting && f.holds() {
		f.waiting = true
		a.waiting = append(a.waiting, f)
	}
}

// slot returns the place in a.recent of the connection between two addresses, in either order.
func (a *Assembler) slot(x, y *netip.AddrPort) **flow {
	return &a.recent[(uint(x.Port()^y.Port())+(lastByte(x.Addr())^lastByte(y.Addr()))*31)%uint(len(a.recent))]
}

func lastByte(a netip.Addr) uint {
	if a.Is4() {
		return uint(a.As4()[3])
	}
	return uint(a.As16()[15])
}

// Times after which a server that has not responded to a SYN counts as unreachable: while the capture
// goes on, and at its end.
const (
	connectTime    = 5 * time.Second
	minConnectTime = time.Second
)

// sweep continues connections that wait for a missing segment, in case nothing follows it, and
// reports those that were not accepted in time.
func (a *Assembler) sweep(now time.Time) {
	a.due = now.Add(maxHeldTime)
	waiting := a.waiting
	a.waiting = nil
	a.steps += int64(len(waiting))
	for _, f := range waiting {
		if f.waiting = false; f.out != nil {
			f.advance(now)
			a.settle(f)
		}
	}
	for len(a.connecting) > 0 && now.Sub(a.connecting[0].opened) > connectTime {
		a.fail(a.connecting[0])
		a.connecting[0], a.connecting = nil, a.connecting[1:]
	}
}

func (a *Assembler) open(key flowKey, p *pcap.Segment) *flow {
	if len(a.flows) >= maxFlows {
		a.closeIdle()
	}
	a.Stats.Connections++
	f := &flow{ends: [2]end{{addr: key.a}, {addr: key.b}}, stats: &a.Stats, opened: p.Time, origin: p.Origin, openedAt: a.Stats.Segments}
	f.conn = &conn{assembler: a, flow: f}
	f.out = f.conn
	a.flows[key] = f
	if n := len(a.connecting); n > 0 && a.connecting[n-1].acceptedAt != 0 { // as nearly all are
		a.connecting = a.connecting[:n-1]
	}
	if p.Flags&(pcap.SYN|pcap.ACK) == pcap.SYN && len(a.connecting) < maxFlows {
		a.connecting = append(a.connecting, f)
	}
	return f
}

func (a *Assembler) remove(f *flow) {
	key := f.key()
	if f.original == nil {
		a.fail(f)
		f.close()
		a.copies.ended.set(key.hash(), f)
	}
	if f.half != nil {
		a.remove(f.half)
	}
	if g := f.original; g != nil && g.half == f {
		g.half = nil
	}
	f.out, f.ends[0].held, f.ends[1].held = nil, nil, nil
	f.conn, f.watch = nil, nil
	delete(a.flows, key)
	*a.slot(&key.a, &key.b) = nil
}

// fail reports a connection that the server has not accepted, once.
func (a *Assembler) fail(f *flow) {
	s, ok := f.refused()
	isPending := a.closing && !f.over && f.ends[s].rejection == nil
	if !ok || f.failed || f.out == nil || isPending && a.now.Sub(f.opened) < minConnectTime {
		return
	}
	if f.failed = true; a.failedBefore(f, s) {
		return
	}
	client, server := f.ends[s].addr, f.ends[s.other()].addr
	if a.Refused != nil {
		a.Refused(client, server)
	}
	if a.Failed != nil {
		a.Failed(Attempt{Client: client, Server: server, Time: f.opened, Reset: f.reset && f.closer != s, ICMP: f.ends[s].rejected(f.opened)})
	}
}

// closeIdle ends the half of the connections that was silent for longest.
func (a *Assembler) closeIdle() {
	for _, f := range a.sorted()[:len(a.flows)/2] {
		a.Stats.Evicted++
		a.remove(f)
	}
}

// sorted returns the connections in the order of their last segments.
func (a *Assembler) sorted() []*flow {
	return slices.SortedFunc(maps.Values(a.flows), func(x, y *flow) int {
		if c := x.last.Compare(y.last); c != 0 {
			return c
		}
		return cmp.Or(x.ends[0].addr.Compare(y.ends[0].addr), x.ends[1].addr.Compare(y.ends[1].addr))
	})
}

// Close ends all connections, in the order of their last segments. Requests that could still get
// a response are open, not lost.
func (a *Assembler) Close() {
	a.closing = true
	flows := a.sorted()
	if len(flows) > 0 {
		a.now = later(a.due.Add(-maxHeldTime), flows[len(flows)-1].last)
	}
	for _, f := range flows {
		a.remove(f)
	}
}
