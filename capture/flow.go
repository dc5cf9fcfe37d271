package capture

import (
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture/pcap"
)

// side is one of the two ends of a connection.
type side uint8

func (s side) other() side { return 1 - s }

// sink receives the bytes of a connection in the order in which their receivers saw them.
type sink interface {
	// begin is called before the first bytes of a side. If first is false, the
	// beginning of its stream was not captured.
	begin(s side, first bool)
	data(s side, b []byte, at time.Time)
	gap(s side, n int, at time.Time)
	end()
}

// Limits on the segments of one connection that wait for an earlier one.
const (
	maxHeld      = 1 << 10
	maxHeldBytes = 1 << 20
	maxHeldTime  = time.Second
	// maxLossTime replaces maxHeldTime while the receiver lacks the segment too, so that TCP will repeat it.
	maxLossTime = time.Minute
	// maxProven is the limit on segments after the receiver has acknowledged the missing
	// one: then it was not captured, or it follows immediately.
	maxProven = 32
)

// flow reassembles a TCP connection.
type flow struct {
	out    sink   // nil when the connection has ended
	conn   *conn  // at the end of out
	watch  *watch // nil unless TCP is analyzed
	stats  *Stats
	ends   [2]end
	bytes  int // held
	opened time.Time
	last   time.Time
	over   bool // by a reset

	closed  time.Time // of the first FIN or RST
	closer  side
	reset   bool  // it was RST
	failed  bool  // the server has not accepted the connection in time
	early   int64 // bytes that precede the first captured ones in their stream, but came after them
	waiting bool  // the flow is in Assembler.waiting

	// The rest is for finding copies.
	origin               int
	openedAt, acceptedAt int64 // numbers of the segments
	marked               int   // segments
	original             *flow // of which this one is a copy
	half                 *flow // has the other direction, with translated addresses; its original is this one
	recorded             bool  // a file of Writer has a copy
	flip                 side  // 1 if the ends of the original are in the other order
}

// end is the stream that one side sends.
type end struct {
	addr    netip.AddrPort
	known   bool           // next is valid
	syn     bool           // the beginning was captured
	accepts bool           // the other side has opened the connection
	begun   bool           // the sink knows the side
	fin     bool           // the last byte was delivered
	next    uint32         // sequence number of the next byte to deliver
	acked   uint32         // by the other side
	held    []pcap.Segment // in the order of Seq; they wait for earlier ones
	initial uint32
	seen    bool   // a packet of the side was captured
	missed  bool   // the other side has acknowledged bytes before that
	deaf    bool   // it still repeats its SYN long after the other side has accepted that
	forged  bool   // see Conn.Forged
	first   int64  // length of the first captured segment, without SYN
	sent    int64  // bytes before next
	holes   int64  // see Conn.Holes
	comment string // of the segments since the last message

	rejection *rejection // nil if there is none
}

// before reports whether sequence number a precedes b. They wrap around.
func before(a, b uint32) bool { return int32(a-b) < 0 }

func (f *flow) key() flowKey { return flowKey{f.ends[0].addr, f.ends[1].addr} }

func (f *flow) holds() bool { return len(f.ends[0].held)+len(f.ends[1].held) > 0 }

// maxEarlier is how many bytes earlier than another one a machine can have begun to capture a
// connection, for its SYN to be recognized.
const maxEarlier = 16 << 20

// reused reports whether a segment begins another connection between the same ports.
func (f *flow) reused(s side, p *pcap.Segment) bool {
	e := &f.ends[s]
	if p.Flags&pcap.SYN == 0 || !e.known {
		return false
	}
	if e.syn {
		return e.initial != p.Seq
	}
	return p.Origin == f.origin || !isRandom(p.Seq) || e.next-uint32(e.sent)-p.Seq > maxEarlier
}

// start notes the sequence number of a side's SYN.
func (e *end) start(seq uint32) {
	if !e.known {
		e.known, e.syn, e.initial, e.next, e.acked = true, true, seq, seq+1, seq+1
	}
}

// control processes the flags that open and close a connection.
func (f *flow) control(s side, p *pcap.Segment) {
	e, o := &f.ends[s], &f.ends[s.other()]
	if p.Flags&pcap.SYN != 0 {
		answers := p.Flags&pcap.ACK != 0
		e.accepts, o.accepts = answers, !answers
		e.start(p.Seq)
		if answers && f.acceptedAt == 0 {
			f.acceptedAt = f.stats.Segments
			o.start(p.Ack - 1) // two taps can deliver the client's packets later
		}
		p.Seq++
		return
	}
	if f.closed.IsZero() {
		f.closed, f.closer, f.reset = p.Time, s, p.Flags&pcap.RST != 0
	}
	if !e.known && p.Len == 0 {
		f.over = f.over || p.Flags&pcap.RST != 0
		e.fin = p.Flags&pcap.FIN != 0
	}
}

func (f *flow) add(s side, p *pcap.Segment) {
	e, o := &f.ends[s], &f.ends[s.other()]
	f.last, e.seen = p.Time, true
	e.deaf = p.Flags&(pcap.SYN|pcap.ACK) == pcap.SYN && o.accepts && p.Time.Sub(f.opened) >= minConnectTime
	if p.Flags&(pcap.SYN|pcap.FIN|pcap.RST) != 0 {
		f.control(s, p)
	}
	if !o.seen && !o.known && p.Flags&pcap.ACK != 0 {
		o.missed = o.missed || e.syn || e.known && o.acked != p.Ack
		o.acked = p.Ack
	}
	if !e.known {
		if p.Len == 0 {
			return
		}
		e.known, e.next, e.acked, e.first = true, p.Seq, p.Seq, int64(p.Len)
	}
	if p.Flags&pcap.ACK != 0 && o.known && before(o.acked, p.Ack) {
		o.acked = p.Ack
	}
	if p.Len > 0 || p.Flags&(pcap.FIN|pcap.RST) != 0 {
		if f.ready(s, p) {
			f.deliver(s, p)
		} else {
			f.hold(s, p)
		}
	}
	f.advance(p.Time)
}

// advance delivers held segments that are ready, and those whose predecessors will not
// arrive any more.
func (f *flow) advance(now time.Time) {
	if !f.holds() {
		return
	}
	f.drain()
	for f.overdue(now) {
		f.skip()
		f.drain()
	}
}

// ready reports whether everything that precedes a segment was delivered: earlier bytes
// of its side, and the bytes of the other side that it acknowledges.
func (f *flow) ready(s side, p *pcap.Segment) bool {
	o := &f.ends[s.other()]
	return !before(f.ends[s].next, p.Seq) && (p.Flags&pcap.ACK == 0 || !o.known || !before(o.next, p.Ack))
}

func (f *flow) deliver(s side, p *pcap.Segment) {
	e := &f.ends[s]
	if p.Flags&pcap.RST != 0 {
		f.over = true
		return
	}
	if p.Comment != "" {
		e.comment = p.Comment
	}
	skip := int(e.next - p.Seq) // bytes that a retransmission repeats
	if n := p.Len - skip; n > 0 {
		f.begin(s)
		b := p.Payload[min(skip, len(p.Payload)):]
		if len(b) > 0 {
			f.out.data(s, b, p.Time)
		}
		if n > len(b) {
			f.out.gap(s, n-len(b), p.Time)
		}
		e.next += uint32(n)
		e.sent += int64(n)
	} else if p.Len > 0 {
		f.discard(e, p)
	}
	if p.Flags&pcap.FIN != 0 && !e.fin {
		e.fin = true
		e.next++
	}
}

func (f *flow) begin(s side) {
	if e := &f.ends[s]; !e.begun {
		e.begun = true
		f.out.begin(s, e.syn)
	}
}

// refused returns the side that tried to open a connection, if the other one has not
// accepted it.
func (f *flow) refused() (client side, ok bool) {
	for s := range side(2) {
		if f.ends[s].deaf && f.ends[s].sent == 0 { // the response does not reach it
			return s, true
		}
		if o := &f.ends[s.other()]; f.ends[s].syn && !f.ends[s].begun && !f.ends[s].accepts && !o.known && !o.missed {
			return s, true
		}
	}
	return 0, false
}

// ended reports whether both sides have closed the connection.
func (f *flow) ended() bool { return f.over || f.ends[0].fin && f.ends[1].fin }

// hold keeps a segment until those before it were delivered.
func (f *flow) hold(s side, p *pcap.Segment) {
	e := &f.ends[s]
	if !before(p.Seq+uint32(p.Len), e.next) || p.Flags&(pcap.FIN|pcap.RST) != 0 {
		at := len(e.held)
		for at > 0 && before(p.Seq, e.held[at-1].Seq) {
			at--
		}
		h := *p
		h.Payload = append([]byte(nil), p.Payload...)
		e.held = slices.Insert(e.held, at, h)
		f.bytes += len(h.Payload)
	} else {
		f.discard(e, p)
	}
}

// discard counts a segment whose place in the stream has passed.
func (f *flow) discard(e *end, p *pcap.Segment) {
	if early := int64(e.next-p.Seq) - e.sent; !e.syn && early > 1 { // FIN has a sequence number too
		f.early += min(early, int64(p.Len))
	} else {
		f.stats.Repeated++
	}
}

// drain delivers all held segments that are ready.
func (f *flow) drain() {
	for progress := true; progress; {
		progress = false
		for s := range side(2) {
			e := &f.ends[s]
			n := 0
			for ; n < len(e.held) && f.ready(s, &e.held[n]); n++ {
				f.bytes -= len(e.held[n].Payload)
				f.deliver(s, &e.held[n])
			}
			if n > 0 {
				e.held = slices.Delete(e.held, 0, n)
				progress = true
			}
		}
	}
}

// overdue reports whether a missing segment will not arrive any more.
func (f *flow) overdue(now time.Time) bool {
	s, ok := f.first()
	if !ok {
		return false
	}
	n := len(f.ends[0].held) + len(f.ends[1].held)
	missing, to := f.hole(s)
	proven := !before(f.ends[missing].acked, to)
	patience := maxHeldTime
	if f.isOnPath(s) {
		patience = maxLossTime
	}
	return n > maxHeld || f.bytes > maxHeldBytes || proven && n > maxProven || now.Sub(f.ends[s].held[0].Time) > patience
}

// isOnPath reports whether the next held segment of a side waits for bytes that the network can have lost,
// because their receiver has not acknowledged them.
func (f *flow) isOnPath(s side) bool {
	missing, to := f.hole(s)
	return f.ends[s].held[0].HasWindow && f.ends[missing.other()].seen && before(f.ends[missing].acked, to)
}

// first returns the side whose next held segment arrived first.
func (f *flow) first() (s side, ok bool) {
	a, b := f.ends[0].held, f.ends[1].held
	if len(a) == 0 && len(b) == 0 {
		return 0, false
	}
	if len(a) == 0 || len(b) > 0 && b[0].Time.Before(a[0].Time) {
		return 1, true
	}
	return 0, true
}

// hole returns the bytes that the next held segment of a side waits for: those up to a
// sequence number of either side.
func (f *flow) hole(s side) (missing side, to uint32) {
	p := &f.ends[s].held[0]
	if before(f.ends[s].next, p.Seq) {
		return s, p.Seq
	}
	missing, to = s.other(), p.Ack
	if held := f.ends[missing].held; len(held) > 0 && before(held[0].Seq, to) && before(f.ends[missing].next, held[0].Seq) {
		to = held[0].Seq
	}
	return missing, to
}

// skip declares the bytes lost that the oldest held segment waits for.
func (f *flow) skip() {
	s, _ := f.first()
	missing, to := f.hole(s)
	e := &f.ends[missing]
	if !e.seen { // the capture has only one direction
		e.known, e.syn, e.missed = false, false, true
		return
	}
	if missing != s && to-e.next == 1 && f.ends[s].held[0].Flags&(pcap.FIN|pcap.RST) != 0 {
		e.fin, e.next = true, to // only a FIN is missing
		return
	}
	f.explain(s)
	f.begin(missing)
	e.sent += int64(to - e.next)
	f.out.gap(missing, int(to-e.next), f.ends[s].held[0].Time)
	if !before(e.acked, to) {
		e.holes += int64(to - e.next)
	}
	e.next = to
}

// explain counts the bytes that the next held segment of a side waits for, if the capture has not dropped them.
func (f *flow) explain(s side) {
	missing, to := f.hole(s)
	e, held := &f.ends[missing], &f.ends[s].held[0]
	isAtStart := e.first > 0 && e.sent == e.first && held.Time.Sub(f.opened) < maxHeldTime
	switch {
	case !held.HasWindow || f.conn.state != kafka:
	case f.isOnPath(s) && f.last.Sub(held.Time) > maxHeldTime:
		f.stats.Undelivered += int64(to - e.next)
	case isAtStart: // the capture can begin with a retransmission, and what follows it was sent before
		f.stats.Preceding += int64(to - e.next)
	}
}

// close delivers everything that is held and ends the connection.
func (f *flow) close() {
	for f.holds() {
		f.skip()
		f.drain()
	}
	for i := range f.ends {
		// A FIN has a sequence number too.
		if e := &f.ends[i]; e.seen && e.known && before(e.next+1, e.acked) {
			e.holes += int64(e.acked - e.next)
		}
	}
	f.out.end()
}
