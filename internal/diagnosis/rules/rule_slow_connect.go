package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	slowOpenings = 3
	// harmfulOpening is the time of a handshake that comes close to the timeouts of clients.
	harmfulOpening = 3 * time.Second
	// heavyLoss is the share of lost packets from which all attempts of a handshake can be lost.
	heavyLoss percent = 10
)

var slowConnect = &rule{
	name:     "slow-connect",
	title:    "Connections open slowly",
	severity: warning,
	cause:    "syn-dropped",
	needs:    traffic.Messages,
	follows:  []*rule{deadPath, slowLink, packetLoss, nodeDown},
	doc: doc("%v connections are only accepted after their SYN was sent again, or never, although the broker responds on others. "+
		"It is a notice if none took %v.", slowOpenings, harmfulOpening),
	find: findSlowConnect,
}

func findSlowConnect(q *inquiry) {
	for _, r := range routes(where(allPaths.of(q), func(p *timing.Path) bool { return p.Openings.N+p.Ignored.Count > 0 })) {
		var all timing.Sum
		for _, p := range r {
			all.Add(p.Openings.Sum)
		}
		ignored := merged(r, func(p *timing.Path) *model.Evidence { return &p.Ignored })
		if ignored.Count >= slowOpenings {
			f := q.onRoute(r, ignored, "new connections %s do not open", q.along(r, timing.FromClient))
			f.say("%s to connect got no response for seconds, while open connections were served", count(ignored.Count, "attempt"))
			q.listParties(f, r)
			f.apart = !slices.ContainsFunc(r, q.dropsMuch)
			continue
		}
		if all.N < slowOpenings {
			continue // any network loses a packet
		}
		v := merged(r, func(p *timing.Path) *model.Evidence { return &p.Openings.Evidence })
		f := q.onRoute(r, v, "connections %s took up to %s to open", q.along(r, timing.FromClient), duration(all.Max))
		f.say("The first SYN of %s got no response, and TCP had to retransmit it", count(all.N, "connection"))
		q.listParties(f, r)
		if all.Max < harmfulOpening {
			f.harmless()
		}
	}
}

// dropsMuch reports whether a path has a fault that also keeps connections from opening.
func (q *inquiry) dropsMuch(p *timing.Path) bool {
	queue, _ := slowestWay(p)
	isHeavy := isLossy(p) && heavyLoss.reached(p.Loss().Count, p.Loss().Segments)
	return isHeavy || queue != nil || q.outagesOn(p) != nil
}
