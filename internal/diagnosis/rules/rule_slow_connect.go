package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	slowOpenings = 3
	// harmfulOpening is the time of a handshake that comes close to the timeouts of clients.
	harmfulOpening = 3 * time.Second
)

var slowConnect = &rule{
	name:     "slow-connect",
	title:    "Connections open slowly",
	severity: warning,
	cause:    "syn-dropped",
	needs:    traffic.Messages,
	follows:  []*rule{deadPath, slowLink, packetLoss, nodeDown},
	doc:      doc("%v connections are only accepted after their SYN was sent again. It is a notice if none took %v.", slowOpenings, harmfulOpening),
	find:     findSlowConnect,
}

func findSlowConnect(q *inquiry) {
	for _, r := range routes(where(allPaths.of(q), func(p *timing.Path) bool { return p.Openings.N > 0 })) {
		var all timing.Sum
		for _, p := range r {
			all.Add(p.Openings.Sum)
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
