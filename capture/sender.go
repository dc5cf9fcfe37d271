package capture

import (
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/exchange"
)

// instant is a time in nanoseconds since 1970, or 0 for none. It is several times as fast as a time.Time.
type instant int64

func instantOf(t time.Time) instant             { return instant(t.UnixNano()) }
func (t instant) since(u instant) time.Duration { return time.Duration(t - u) }
func (t instant) add(d time.Duration) instant   { return t + instant(d) }
func (t instant) time() time.Time               { return time.Unix(0, int64(t)) }
func (t instant) until(u instant) Span          { return Span{t.time(), u.time()} }

const (
	// copyTime is the time in which a repeated packet without an id is a copy that only the capture has.
	copyTime = 2 * time.Millisecond
	// probeTime is the time in which TCP repeats its last segment only to provoke an acknowledgement.
	probeTime = 100 * time.Millisecond
	// ackTime is the time for which Linux delays an acknowledgement, with a margin. Other systems, on
	// which clients can run, take up to otherAckTime.
	ackTime      = 45 * time.Millisecond
	otherAckTime = 210 * time.Millisecond

	// leastHalt is the silence inside of a message that counts. Neither the repeat of one packet nor a usable link explains twice as much.
	leastHalt = 200 * time.Millisecond
	// haltBytes is more than a packet with offloading. A slow link has a silence before each.
	haltBytes = 72 << 10
	// leastUnheard is the number of needless retransmissions that show that acknowledgements get lost.
	leastUnheard = 3

	leastStall = time.Second
	maxFlights = 64
	maxOldID   = 1 << 10 // by which the id of a copy is behind
)

// sender follows the data that one end sends, until the other one acknowledges it.
type sender struct {
	Sending // in the current interval

	known       bool
	high, acked uint32 // the ends of what was sent and acknowledged
	fin         bool
	fresh       bool   // it has sent SYN, and no data was acknowledged
	id          uint16 // of the last packet with data
	origin      int
	flights     []flight // that are not acknowledged, oldest first
	big         flight   // the largest of them

	spoke, sent, repeated instant // its last packet, new data, and retransmission
	fastest, latest       time.Duration
	patience              time.Duration // with the acknowledgements of its receiver

	doubt   uint32 // end of the data whose acknowledgement shows no round trip
	resent  uint32 // end of the retransmissions
	pending int    // retransmitted segments that are not acknowledged
	stamp   uint32 // the timestamp of the first retransmission of the oldest data; 0 if there is none

	waits   instant // since when nothing gets through
	repeats int     // since then
	unheard int     // retransmissions of the receiver since then, of data that the sender has acknowledged
	size    int     // see Stall
	hole    flight  // bytes that the capture lacks so far
	lacks   bool    // so does the receiver

	full, opened instant // when the window of its receiver closed, if it is closed, and when it last opened
	slow         [4]arrival
	slowCount    uint
	halts        halts
}

// halts are the silences inside of a message, in which its sender could have gone on.
type halts struct {
	n     int
	total time.Duration
	last  instant
	from  uint32 // the first byte after the first one
}

// flight is data that was sent at one time.
type flight struct {
	end  uint32
	size int32
	at   instant
}

// arrival is data that took longer than usual to be acknowledged.
type arrival struct{ sent, acked instant }

// send adds a packet of the sender, and reports whether it is a retransmission.
func (s *sender) send(p *pcap.Segment, now instant) bool {
	if !s.known {
		s.known, s.high, s.acked, s.doubt, s.resent = true, p.Seq, p.Seq, p.Seq, p.Seq
		s.fresh = p.Flags&pcap.SYN != 0
	}
	end := p.Seq + uint32(p.Len)
	if p.Flags&(pcap.SYN|pcap.FIN) != 0 {
		end++
	}
	if before(s.high, p.Seq) {
		s.skip(p.Seq, now)
	}
	isKeepalive := p.Len <= 1 && p.Seq == s.high-1 && p.Flags&(pcap.SYN|pcap.FIN) == 0
	switch {
	case before(s.high, end):
		s.advance(p, end, now)
	case isKeepalive:
		s.probe(now)
	case end != p.Seq && !s.isCopy(p, now):
		return s.repeat(p, end, now)
	}
	return false
}

// resume precedes send for a packet that continues a message after a silence.
func (s *sender) resume(p *pcap.Segment, receiver *sender, now instant) {
	silence := now.since(max(s.sent, receiver.spoke)) // the receiver can have opened its window
	isFree := p.Seq == s.high && len(s.flights) == 0 && !s.wasBlocked(s.sent)
	if isFree && silence >= leastHalt+2*(s.latest+receiver.latest) {
		if s.halts.n == 0 {
			s.halts.from = p.Seq
		}
		s.halts = halts{s.halts.n + 1, s.halts.total + silence, now, s.halts.from}
	}
}

// halted returns the time for which the sender has stopped inside of a message, if the rest of that arrived at once.
func (s *sender) halted(m *exchange.Message) time.Duration {
	h := s.halts
	if h.n == 0 || h.last > instantOf(m.Last) {
		return 0
	}
	s.halts = halts{}
	isRare := h.n == 1 || h.n*haltBytes <= min(m.Size, int(s.high-h.from))
	if !isRare || h.total < 2*leastHalt {
		return 0
	}
	if h.total > m.Transfer() || h.total < m.Transfer()*3/4 {
		return 0
	}
	return h.total
}

// skip adds data that was sent before a packet, but not captured.
func (s *sender) skip(to uint32, now instant) {
	if s.hole.size == 0 {
		s.hole = flight{to, int32(to - s.high), now}
	}
	s.doubt = to
	s.push(flight{to, int32(to - s.high), now})
}

func (s *sender) advance(p *pcap.Segment, end uint32, now instant) {
	f := flight{end, int32(p.Len), now}
	s.push(f)
	s.id, s.origin, s.sent, s.fin = p.ID, p.Origin, now, p.Flags&pcap.FIN != 0
	if p.Len > 0 {
		s.Segments++
	}
	if f.size > s.big.size {
		s.big = f
	}
}

func (s *sender) push(f flight) {
	if s.waits == 0 {
		s.waits = f.at
	}
	if len(s.flights) == maxFlights { // their acknowledgement then only seems earlier
		s.flights = s.flights[:maxFlights-1]
	}
	s.flights, s.high = append(s.flights, f), f.end
	s.Flight = max(s.Flight, int(s.high-s.acked))
}

// probe adds a keepalive. Those for a closed window look the same.
func (s *sender) probe(now instant) {
	if s.full != 0 || now.since(s.repeated) < probeTime {
		return
	}
	if s.waits == 0 {
		s.waits = now
	}
	s.repeated = now
	s.repeats++
}

// isCopy reports whether a packet with old data was sent only once, and was captured twice or out of order.
func (s *sender) isCopy(p *pcap.Segment, now instant) bool {
	switch {
	case p.Origin != s.origin:
		return true
	case p.ID != 0 && s.id != 0:
		return s.id-p.ID < maxOldID
	}
	return now.since(max(s.sent, s.repeated)) < copyTime
}

// repeat adds old data, and reports whether it is a retransmission.
func (s *sender) repeat(p *pcap.Segment, end uint32, now instant) bool {
	s.id, s.repeated, s.big = p.ID, now, flight{}
	if before(s.doubt, end) {
		s.doubt = end
	}
	if s.full != 0 || end == s.high && now.since(s.sent) < probeTime {
		return false
	}
	isNew := p.Len > 0 && !before(p.Seq, s.resent)
	if isNew {
		s.resent = end
	}
	s.Retransmitted++
	if !before(s.acked, end) { // its acknowledgement was lost behind the place of the capture
		s.Lost += count(isNew)
		return true
	}
	s.pending += count(isNew)
	s.repeats++
	if p.Seq == s.acked && s.stamp == 0 {
		s.stamp = p.Stamp
	}
	if p.Len > 0 && p.Seq == s.acked && (s.size == 0 || p.Len < s.size) {
		s.size = p.Len
	}
	return true
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

// acknowledge adds a packet of the receiver. Its time means something only if it is timed.
func (s *sender) acknowledge(p *pcap.Segment, now instant, timed bool) {
	switch {
	case before(s.acked, p.Ack):
		if s.wasOnlyLate(p) {
			s.doubt, s.pending = s.acked, 0
		}
		s.progress(p.Ack, now, timed)
	case len(s.flights) == 0: // it responds to a keepalive
		s.waits, s.repeats = 0, 0
	}
	s.lacks = s.hole.size > 0
}

// wasOnlyLate reports whether an acknowledgement echoes a timestamp from before the retransmissions, so that the first copy has
// arrived (RFC 3522). That proves no delay if the receiver reports a duplicate, or can be repeating a response that was lost.
func (s *sender) wasOnlyLate(p *pcap.Segment) bool {
	isOfFirst := s.stamp != 0 && p.Echo != 0 && before(p.Echo, s.stamp)
	return isOfFirst && !p.MoreOptions && (p.Len == 0 || s.repeats > 1)
}

func (s *sender) progress(ack uint32, now instant, timed bool) {
	n := 0
	for n < len(s.flights) && !before(ack, s.flights[n].end) {
		n++
	}
	if len(s.flights) > 0 {
		s.endWait(now)
	}
	if n > 0 {
		s.measure(s.flights[0].at, s.flights[n-1].at, now, timed)
		s.flights = s.flights[:copy(s.flights, s.flights[n:])]
	}
	if s.big.size > 0 && !before(ack, s.big.end) {
		s.Largest, s.big = max(s.Largest, int(s.big.size)), flight{}
	}
	if !before(ack, s.hole.end) {
		s.hole.size = 0
	}
	s.Delivered += int64(ack - s.acked)
	s.fresh = s.fresh && ack-s.acked == 1
	s.acked, s.waits, s.repeats, s.size, s.pending = ack, 0, 0, 0, 0
	s.unheard, s.stamp = 0, 0
	s.high, s.doubt, s.resent = further(s.high, ack), further(s.doubt, ack), further(s.resent, ack-maxEarlier)
	if len(s.flights) > 0 {
		s.waits = now
	}
}

func further(a, b uint32) uint32 {
	if before(a, b) {
		return b
	}
	return a
}

// endWait adds the time up to an acknowledgement of new data.
func (s *sender) endWait(now instant) {
	waited := max(now.since(s.waits), 0)
	s.Busy += waited
	if s.repeats == 0 {
		return
	}
	if waited < Outage && s.pending > 0 {
		s.Lost += s.pending
		s.LostFirst += s.pending * count(s.fresh)
		s.Recovery += waited
	}
	if s.isStalled(now) {
		s.Stall = s.stall(now)
		s.Stall.Recovered = true
	}
}

// measure adds the acknowledgement of data that was sent between two times.
func (s *sender) measure(first, last, now instant, timed bool) {
	delay, isClear := max(now.since(last), 0), !before(s.acked, s.doubt)
	s.latest = delay
	if isClear && (s.fastest < 0 || delay < s.fastest) {
		s.fastest = delay
	}
	if s.pending > 0 || timed && now.since(first) > s.fastest+ackTime {
		s.slow[s.slowCount%uint(len(s.slow))] = arrival{first, now}
		s.slowCount++
	}
	if isClear && timed && s.full == 0 {
		s.Acks++
		s.Delay += delay
		s.Longest = max(s.Longest, delay)
		s.Late += count(delay > s.fastest*3/2+s.patience)
	}
}

func (s *sender) isStalled(now instant) bool {
	hasTried := s.repeats >= 2 || s.lacks
	return hasTried && s.full == 0 && now.since(s.waits) >= leastStall
}

// isAtStart reports whether the sender has repeated its oldest data, and has sent nothing new since its last retransmission.
func (s *sender) isAtStart() bool { return s.size > 0 && s.repeated > s.sent }

func (s *sender) stall(now instant) Stall {
	stall := Stall{Span: s.waits.until(now), Repeats: s.repeats, Size: s.size, OneWay: s.unheard >= leastUnheard}
	stall.Bytes = max(int(s.high-s.acked)-count(s.fin), 0)
	if s.size == 0 && s.lacks {
		stall.Missing, stall.Size = true, int(s.hole.size)
	} else if s.size == 0 && len(s.flights) > 0 {
		stall.Size = int(s.flights[0].size)
	}
	return stall
}

// window adds the window of the receiver, in an interval that has begun at a time.
func (s *sender) window(isZero bool, from, now instant) {
	switch {
	case isZero && s.full == 0:
		s.full = now
	case !isZero && s.full != 0:
		s.blocked(from, now)
		s.full, s.opened = 0, now
	}
}

// blocked adds the time for which the window has been closed.
func (s *sender) blocked(from, now instant) {
	s.Blocked += max(now.since(max(s.full, from)), 0)
	if now.since(s.full) > s.Full.Length() {
		s.Full = s.full.until(now)
	}
}

// wasBlocked reports whether the window of the receiver was closed after a time.
func (s *sender) wasBlocked(after instant) bool { return s.full != 0 || s.opened > after }

// arrived returns when the data of a time was acknowledged, or would have been without a delay on purpose.
func (s *sender) arrived(sent instant, usual time.Duration) instant {
	at := sent.add(usual)
	for _, a := range s.slow {
		if a.sent <= sent {
			at = max(at, a.acked)
		}
	}
	return at
}
