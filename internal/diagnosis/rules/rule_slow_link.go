package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	lateAcks      = 8
	slowTransfers = 3
	queueTime     = 3 * time.Second // for which either lasts
	// longTransfer is the time in which fewer messages are enough.
	longTransfer = 10 * time.Second
	// harmfulDelay is the mean delay that stalls a client, however it sends.
	harmfulDelay = time.Second
	// fullFlight is the number of waiting bytes from which the traffic itself can fill a link.
	fullFlight = 8 << 10
	// farAway is the round trip from which the buffers of sockets can limit a transfer.
	farAway = 20 * time.Millisecond
)

var slowLink = &rule{
	name:     "slow-link",
	title:    "The network is congested",
	severity: warning,
	cause:    "slow-link",
	needs:    traffic.Messages,
	follows:  []*rule{mtuBlackHole, deadPath},
	doc: doc("For %v, most acknowledgements of TCP (at least %v) take much longer than the fastest one, or most long messages "+
		"(at least %v) arrive slowly. It is a notice unless that takes %v on average, requests time out, or it limits a client.",
		queueTime, lateAcks, slowTransfers, harmfulDelay),
	find: findSlowLink,
}

// isQueued reports whether packets have waited on a way.
func isQueued(w *timing.Way) bool {
	s := w.Acks.Worst()
	return s.Count >= lateAcks && s.Span() >= queueTime
}

// isTrickling reports whether messages have arrived slowly on a way.
func isTrickling(w *timing.Way) bool {
	s := w.Transfers.Worst()
	return s.Count >= slowTransfers && s.Span() >= queueTime || s.Total >= longTransfer
}

func findSlowLink(q *inquiry) {
	for _, r := range routes(where(allPaths.of(q), func(p *timing.Path) bool { s, _ := slowestWay(p); return s != nil })) {
		p := slices.MaxFunc(r, func(a, b *timing.Path) int {
			x, _ := slowestWay(a)
			y, _ := slowestWay(b)
			return cmp.Compare(x.Total, y.Total)
		})
		s, way := slowestWay(p)
		f := q.addSlowLink(r, p, s, way)
		if p.Cut > 0 {
			f.say("The client gave up %s while a response was still arriving", times(p.Cut))
		}
		if l := p.Loss(); isLossy(p) {
			f.say("TCP also had to retransmit %s of %s, as a full queue drops packets", number(l.Count), count(l.Segments, "segment"))
		}
		q.listParties(f, r)
		f.see("stats", "--by=host,broker", "--network")
		if s.Mean() < harmfulDelay && q.timeouts(r, &s.Evidence) == nil && !q.isLimited(r) {
			f.harmless()
		}
	}
}

// slowestWay returns the spell that shows a slow link, or nil.
func slowestWay(p *timing.Path) (found *timing.Spell, way int) {
	for i := range p.Ways {
		var s *timing.Spell
		switch w := &p.Ways[i]; {
		case isQueued(w):
			s = w.Acks.Worst()
		case isTrickling(w) && !isLossy(p): // otherwise packet-loss has it
			s = w.Transfers.Worst()
		default:
			continue // this way is fast
		}
		if found == nil || s.Bytes > found.Bytes {
			found, way = s, i
		}
	}
	return found, way
}

func (q *inquiry) addSlowLink(r route, p *timing.Path, s *timing.Spell, way int) *entry {
	w := &p.Ways[way]
	usual, _ := p.RoundTrip()
	if w.Flight < fullFlight && !isTrickling(w) {
		f := q.onRoute(r, &s.Evidence, "the network delay %s rose to %s", q.between(r), duration(s.Mean()))
		f.say("From %s on, for %s, the round trip of TCP took %s on average and up to %s, instead of %s",
			clock(s.First), duration(s.Span()), duration(s.Mean()), duration(s.Max), duration(usual))
		f.say("Packets wait in a congested link, or the route has changed. The time is not the broker's")
		f.Cause = "network-delay"
		return f
	}
	f := q.onRoute(r, &s.Evidence, "the network %s carries only %s", q.along(r, way), bitRate(capacity(r, s, way)))
	if isQueued(w) {
		f.say("The link is saturated: for %s, up to %s queued in it, and the round trip rose from %s to %s on average",
			duration(s.Span()), row.SizeText(int64(w.Flight)), duration(usual), duration(s.Mean()))
		return f
	}
	f.say("%s of %s on average took %s each from the first to the last byte, so the bandwidth limits them",
		count(s.N, [...]string{"request", "response"}[way]), row.SizeText(s.Bytes/s.N), duration(s.Mean()))
	if usual >= farAway {
		f.say("That is %s in each round trip of %s. If the link is faster, the TCP window (the socket buffer) is too small for this path",
			row.SizeText(int64(s.Throughput()*usual.Seconds())), duration(usual))
	}
	return f
}

// capacity returns the bytes in a second that a way of a route has carried in a spell. Its connections share the link.
func capacity(r route, s *timing.Spell, way int) float64 {
	together, peak := 0.0, s.Throughput()
	for _, p := range r {
		peak = max(peak, p.Ways[way].Peak)
		if own, i := slowestWay(p); i == way {
			together += float64(own.Bytes) / max(own.Span(), s.Span()).Seconds()
		}
	}
	return max(together, peak)
}
