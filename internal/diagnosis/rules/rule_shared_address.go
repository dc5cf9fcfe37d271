package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var sharedAddress = &rule{
	name:     "shared-address",
	severity: failure,
	cause:    "shared-address",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	doc:      doc("Two brokers have the same address in a Metadata response."),
	find:     findSharedAddress,
}

func findSharedAddress(q *inquiry) {
	for _, n := range q.Nodes() {
		if other := n.SharesWith; other.V != nil && len(q.IDs) < 2 {
			shared := where(n.Addrs, func(addr string) bool { return slices.Contains(other.V.Addrs, addr) })
			f := q.add(seenAt(other.Seen), nil, "brokers %d and %d advertise the same address, %s", other.V.ID, n.ID, some(shared)).on(some(shared))
			f.say("The requests for one of them reach the other")
			f.outage = &outage{Period: model.Period{From: q.Start}, node: n}
		}
	}
}
