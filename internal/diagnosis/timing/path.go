package timing

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Path is the network between a host and a broker.
type Path struct {
	Host    netip.Addr
	Broker  netip.AddrPort
	Clients []*model.Client // the first maxClients that have used it
	Ways    [2]Way
	// Timed reports that the capture has the acknowledgements that show delays.
	Timed bool
	// MostOpen is the most connections that were open at a time, and had got a response.
	MostOpen int32
	*Mishaps

	open     int32
	unharmed int64 // segments since the last loss
}

// Mishaps is the part of a Path that most do not need. These share one value, until own gives them theirs.
type Mishaps struct {
	// Stalls are the last maxStalls.
	Stalls []*Stall
	// Openings are the handshakes that needed a second SYN.
	Openings Spell
	// Ignored are the attempts to connect that got no response, while the broker responded on other connections.
	Ignored model.Evidence
	// Rejected are like those, but got errors of ICMP, of which this is the last one.
	Rejected model.Evidence
	ICMP     pcap.ICMP
	// Failed are all attempts that have failed, once the path had been used.
	Failed model.Evidence
	// Cut is the number of responses that were still arriving when their client gave up.
	Cut int64

	loss, worstLoss Loss
	recovery        cover
	blocked         [2]cover
	isOwn           bool
}

func (p *Path) own() *Mishaps {
	if !p.isOwn {
		p.Mishaps = &Mishaps{isOwn: true}
	}
	return p.Mishaps
}

type pathKey struct {
	host   netip.Addr
	broker netip.AddrPort
}

// The indexes of Path.Ways.
const (
	FromClient = 0
	FromBroker = 1
)

const (
	maxClients = 16
	maxStalls  = 16
	maxSizes   = 8
)

// Way is one direction of a path.
type Way struct {
	// Acks are the times from the place of the capture to the receiver and back, and Flight is the most bytes
	// that waited while they were late.
	Acks   Trend
	Flight int
	// Peak is the most bytes in a second that were acknowledged during peakTime of late acknowledgements.
	Peak float64
	// Window is the largest that the receiver has announced on the connections with long messages, without its scale.
	Window int
	// Spikes are the intervals in which an acknowledgement was LeastDelay later than the fastest one.
	Spikes Trend
	// Transfers are the times from the first to the last byte of long messages.
	Transfers Trend
	// Blocked are the times in which the receiver did not read, on a connection of BlockedClient, which may be nil.
	Blocked       Trend
	BlockedClient *model.Client

	fastest time.Duration
	known   bool          // fastest is
	risen   time.Duration // by which the last acknowledgements took longer, if most were late
	queued  Sum           // since Peak was last compared
	passed  []passed      // with falling sizes and rising times
}

// passed is the last interval in which a segment of a size was acknowledged.
type passed struct {
	size int
	at   time.Time
}

// Loss is a time in which a path lost packets.
type Loss struct {
	model.Evidence // counts the lost segments
	Segments       int64
	AtStart        int64 // the lost ones with the first request of a connection
	// Recovery adds up the times for which the segments have held up their connections. Held counts overlapping times once.
	Recovery, Held time.Duration
}

// Stall is a time in which nothing got through on a connection.
type Stall struct {
	capture.Stall
	Path *Path
	Way  int
	Conn int // its number
	// Opened is the beginning of the connection, or zero if the capture lacks it.
	Opened time.Time
	conn   *conn
	passed time.Time // by when an older connection on the path had first delivered data meanwhile
}

// Client returns the client of the connection, or nil.
func (s *Stall) Client() *model.Client { return s.conn.client }

// IsAlone reports whether an older connection on the path has worked meanwhile. Only the first half of the stall counts,
// because TCP can have made its last retry then.
func (s *Stall) IsAlone() bool { return !s.passed.IsZero() && s.passed.Sub(s.From) < s.Length()/2 }

// passes adds an interval in which a connection has delivered data on a way.
func (p *Path) passes(way int, v *capture.Interval) {
	for _, s := range p.Stalls {
		isOlder := v.Conn.Number != s.Conn && v.Conn.First.Before(s.From) && v.Conn.First.Before(s.Heard)
		isMeanwhile := s.Way == way && v.From.Sub(s.From) > firstRepeat
		if isOlder && isMeanwhile && s.passed.IsZero() {
			s.passed = v.To
		}
	}
}

func (p *Path) use(c *model.Client) {
	if len(p.Clients) < maxClients && !slices.Contains(p.Clients, c) {
		p.Clients = append(p.Clients, c)
	}
}

// IsOpen reports whether a connection that has got a response has not ended.
func (p *Path) IsOpen() bool { return p.open > 0 }

// RoundTrip returns the shortest one; ok is false if it is unknown.
func (p *Path) RoundTrip() (d time.Duration, ok bool) {
	return p.Ways[FromClient].fastest + p.Ways[FromBroker].fastest, p.Ways[FromClient].known
}

// Loss returns the time with the most lost packets.
func (p *Path) Loss() *Loss {
	if p.loss.Count > p.worstLoss.Count || p.loss.Last.Sub(p.worstLoss.Last) > spellLife {
		return &p.loss
	}
	return &p.worstLoss
}

// LargestSince returns the size of the largest segment that was acknowledged after a time, or 0.
func (w *Way) LargestSince(t time.Time) int {
	return lists.Find(w.passed, func(p passed) bool { return p.at.After(t) }).size
}

// leastBlocked is the time in an interval from which a closed window is more than the brake on a burst.
const leastBlocked = 200 * time.Millisecond

// Observed adds what TCP shows about a connection.
func (a *Account) Observed(v *capture.Interval) {
	c := a.conn(v.Conn)
	p, at := c.path, model.Seen{At: v.To}
	p.Timed = v.Timed
	if n := v.Sent[FromBroker].Delivered; n > 0 {
		c.received, c.arrived, c.trickles = c.received+n, v.To, c.trickles+1
	}
	for i := range v.Sent {
		s, w := &v.Sent[i], &p.Ways[i]
		a.Segments += int64(s.Segments)
		a.Retransmitted += int64(s.Retransmitted)
		w.add(s, v)
		p.loses(i, v)
		if s.Delivered > 0 {
			p.passes(i, v)
		}
		if s.Blocked >= leastBlocked && !c.isThrottled(v.To) { // a broker does not read from a throttled client
			blocked := p.own().blocked[i].add(s.Blocked, v.To)
			w.Blocked.add(Sum{N: 1, Total: blocked, Max: s.Full.Length()}, 1, model.Seen{At: s.Full.To})
			w.BlockedClient = cmp.Or(c.client, w.BlockedClient)
		}
		if !s.Stall.From.IsZero() {
			c.stall(i, v)
		}
	}
	if v.Opening > 0 {
		p.own().Openings.Sum.sample(v.Opening)
		p.Openings.Evidence.Add(model.Seen{At: v.Conn.First}, 0)
		p.Openings.Evidence.Add(at, 1)
	}
}

// firstRepeat is the time after which TCP repeats a SYN.
const firstRepeat = time.Second

// Refused adds an attempt to connect that has failed. One without a response is reported some seconds later.
func (a *Account) Refused(attempt capture.Attempt) {
	if p := a.paths.Peek(pathKey{attempt.Client.Addr(), attempt.Server}); p != nil {
		p.own().Failed.Add(model.Seen{At: attempt.Time}, 1)
	}
	b := a.brokers.Peek(attempt.Server)
	if attempt.Reset || b == nil {
		return
	}
	switch at := (model.Seen{At: attempt.Time}); {
	case attempt.ICMP.Reason != "" && b.responded.After(at.At):
		p := a.path(attempt.Client.Addr(), attempt.Server).own()
		p.Rejected.Add(at, 1)
		p.ICMP = attempt.ICMP
	case b.responded.Sub(at.At) > firstRepeat:
		a.path(attempt.Client.Addr(), attempt.Server).own().Ignored.Add(at, 1)
	}
}

func (w *Way) add(s *capture.Sending, v *capture.Interval) {
	if s.Fastest >= 0 && (!w.known || s.Fastest < w.fastest) {
		w.fastest, w.known = s.Fastest, true
	}
	if s.Acks > 0 {
		w.risen = 0
		w.Acks.add(Sum{int64(s.Acks), s.Delay, s.Longest, s.Delivered, s.Busy}, int64(s.Late), model.Seen{At: v.To})
	}
	if s.Late > 0 && s.Longest >= w.fastest+LeastDelay {
		w.Spikes.add(one(s.Longest), 1, model.Seen{At: v.To})
	}
	if s.Delivered >= leastTransfer {
		w.Window = max(w.Window, s.Window)
	}
	if 2*s.Late > s.Acks {
		w.queues(s)
	}
	if s.Largest == 0 {
		return
	}
	n := len(w.passed)
	for n > 0 && w.passed[n-1].size <= s.Largest {
		n--
	}
	w.passed = append(w.passed[:min(n, maxSizes-1)], passed{s.Largest, v.From})
}

// peakTime evens out the acknowledgements that TCP holds back for a lost segment.
const peakTime = 4 * time.Second

// queues adds an interval in which most acknowledgements were late.
func (w *Way) queues(s *capture.Sending) {
	w.Flight, w.risen = max(w.Flight, s.Flight), s.Delay/time.Duration(s.Acks)-w.fastest
	w.queued.Add(Sum{Bytes: s.Delivered, Busy: s.Busy})
	if w.queued.Busy >= peakTime {
		w.Peak, w.queued = max(w.Peak, w.queued.Throughput()), Sum{}
	}
}

func (p *Path) loses(way int, v *capture.Interval) {
	s := &v.Sent[way]
	p.unharmed += int64(s.Segments)
	if s.Lost == 0 {
		return
	}
	p.own()
	if v.To.Sub(p.loss.Last) > spellGap {
		p.worstLoss, p.loss, p.unharmed = *p.Loss(), Loss{}, int64(s.Segments)
	}
	p.loss.Add(model.Seen{At: v.To}, int64(s.Lost))
	p.loss.Segments += p.unharmed
	if way == FromClient {
		p.loss.AtStart += int64(s.LostFirst)
	}
	p.loss.Recovery += s.Recovery
	p.loss.Held += p.recovery.add(s.Recovery, v.To)
	p.unharmed = 0
}

// stall adds the stall of a way in an interval, or its continuation.
func (c *conn) stall(way int, v *capture.Interval) {
	now, p := &v.Sent[way].Stall, c.path
	if s := c.stalls[way]; s == nil || !s.From.Equal(now.From) {
		c.stalls[way] = &Stall{Path: p, Way: way, Conn: v.Conn.Number, conn: c}
		if v.Conn.Complete {
			c.stalls[way].Opened = v.Conn.First
		}
		p.own().Stalls = append(p.Stalls[max(len(p.Stalls)-maxStalls+1, 0):], c.stalls[way])
	}
	c.stalls[way].Stall = *now
}

const (
	// leastTransfer is the size of a message from which its transfer shows the rate of a path.
	leastTransfer = 4 << 10
	// A transfer is slow if it takes slowTransfer beyond the round trips in which TCP gathers speed.
	slowTransfer = 200 * time.Millisecond
	startTrips   = 3
	// crawl is the time in which a message of any size is slow.
	crawl = 3 * time.Second
)

// transfers adds the long messages of an exchange.
func (p *Path) transfers(x *exchange) {
	if !x.transit.Known {
		return
	}
	moving := x.Transfer - x.transit.Halted // which shows a fast path, and outweighs the halts that were not recognized
	crawls := moving >= crawl && x.transit.Retransmissions == 0
	if max(x.Sent, x.Received) < leastTransfer && !crawls || x.transit.Network < moving {
		return // they are short, or their receiver did not read
	}
	for i, size := range [...]int{x.Sent, x.Received} {
		d := x.Exchange.Request.Transfer()
		if i == FromBroker {
			d = moving - d
		}
		if size >= leastTransfer || crawls && d >= crawl {
			slow := int64(0)
			if d >= slowTransfer+startTrips*x.transit.RoundTrip {
				slow = 1
			}
			p.Ways[i].Transfers.add(Sum{1, d, d, int64(size), d}, slow, x.end)
		}
	}
}
