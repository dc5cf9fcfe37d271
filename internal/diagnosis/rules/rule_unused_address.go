package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var unusedAddress = &rule{
	name:     "unused-address",
	severity: warning,
	cause:    "advertised-listener",
	needs:    traffic.Messages,
	follows:  []*rule{localAddress, unreachableAddress},
	doc:      doc("A producer or consumer keeps asking for metadata for 5 s, but no request reaches a leader or coordinator. Names that do not resolve show only in this way."),
	find:     findUnusedAddress,
}

func findUnusedAddress(q *inquiry) {
	const least, long = 4, 5 * time.Second
	leaderless := slices.ContainsFunc(q.Partitions(), func(p *model.Partition) bool { return p.Leader.V == model.NoLeader })
	failing := map[*model.Client]bool{}
	for _, f := range q.Failures() {
		failing[f.Client] = true
	}
	for _, c := range q.Clients() {
		asked := lookups(c)
		if c.IsNode || c.Work.Count > 0 || failing[c] || !needsLeaders(c) || asked.Count < least || asked.Span() < long || asked.Rate() < 0.2 {
			continue
		}
		// The leader that it waits for may be down, and then it has no use for the other brokers.
		if slices.ContainsFunc(downtimes.of(q), func(o *outage) bool { return o.explains(asked.Last, q.Now) }) || leaderless && c.Coordinators.Count == 0 {
			continue
		}
		// Its own address can be among them, because several names can have the same port.
		unused := where(c.Learned, func(addr string) bool {
			return !slices.ContainsFunc(responding.of(q), func(e *model.Endpoint) bool { return e.Addr.String() == addr || e.HasWorked && e.Matches(addr) })
		})
		if len(unused) == 0 {
			continue
		}
		f := q.add(&asked, c, "%s sends nothing to %s, which brokers advertise", describe(c), some(unused)).on(unused[0])
		f.say("It asked for metadata and coordinators %s. Either the address does not work from there, or the capture lacks it", howOften(&asked))
		if c.ProducerIDs.Count == 0 && c.Coordinators.Count == 0 || len(unused) < len(c.Learned) {
			f.Severity = notice // it may only watch the cluster
		}
	}
}
