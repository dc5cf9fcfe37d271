package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	longRoundTrip          = 50 * time.Millisecond
	roundTripShare percent = 50
)

var longPath = &rule{
	name:     "long-path",
	severity: warning,
	cause:    "long-path",
	needs:    traffic.Messages,
	follows:  []*rule{slowLink, packetLoss},
	doc: doc("A round trip of %v or more is %v of the time of requests that bound a client: it sends %v of its writes and commits "+
		"one after the other, or its records get older, or it fetches a backlog. It is a notice if the backlog shrinks.",
		longRoundTrip, roundTripShare, boundShare),
	find: findLongPath,
}

func findLongPath(q *inquiry) {
	for _, w := range allFlows.of(q) {
		switch {
		case isGated(w) && isFar(&w.Work):
			q.addFarWork(w, &w.Work).say("The client waits for each response before it sends the next request")
		case sendsLate(w) && isFar(&w.Backlog):
			q.addFarWork(w, &w.Backlog)
		}
		if l := &w.Behind; isFar(l) {
			f := q.addFar(w, l, recordRate(l)+" records/s")
			f.Cause = "fetch-limited"
			f.sayReadBound(l)
			if !fallsBehind(w) {
				f.harmless()
			}
		}
	}
}

// isFar reports whether round trips take most of the time of a load.
func isFar(l *timing.Load) bool {
	isLong := l.Count >= boundRequests && meanOf(l, l.RoundTrips) >= longRoundTrip
	return isLong && roundTripShare.reached(int64(l.RoundTrips), int64(l.Latency+l.InClient))
}

func (q *inquiry) addFarWork(w *timing.Flow, l *timing.Load) *entry {
	if l.Records == 0 {
		f := q.addFar(w, l, perSecond(l.Rate())+" commits/s")
		f.Cause = "commit-per-record"
		f.sayParts("commit", l)
		return f
	}
	f := q.addFar(w, l, recordRate(l)+" records/s")
	f.sayWriteBound(l)
	return f
}

func (q *inquiry) addFar(w *timing.Flow, l *timing.Load, rate string) *entry {
	roundTrip := duration(meanOf(l, l.RoundTrips))
	f := q.add(&l.Evidence, w.Client, "a round trip of %s limits %s to %s", roundTrip, clientName(w.Client), rate)
	f.say("That is the network latency to %s, as TCP shows it", q.brokerAt(l.Path.Broker))
	return f
}
