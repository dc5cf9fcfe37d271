package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var sharedAddress = &rule{
	name:     "shared-address",
	title:    "Brokers share an address",
	severity: failure,
	cause:    "shared-address",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	doc:      doc("Two brokers have the same address in a Metadata response."),
	find:     findSharedAddress,
}

func findSharedAddress(q *inquiry) {
	if q.hasSeveralClusters() {
		return // their brokers have the same ids
	}
	sharing := where(q.Nodes(), func(n *model.Node) bool { return n.SharesWith.Known() })
	addressOf := func(n *model.Node) string {
		return some(where(n.Addrs, func(addr string) bool { return slices.Contains(n.SharesWith.V.Addrs, addr) }))
	}
	for _, same := range groupBy(sharing, addressOf) {
		var all []int32
		for _, n := range same {
			all = append(all, n.ID, n.SharesWith.V.ID)
		}
		n := same[0]
		f := q.add(seenAt(n.SharesWith.Seen), nil, "%s advertise the same address, %s", brokersNamed(all), addressOf(n))
		f.on(addressOf(n)).say("Clients cannot choose among these brokers, so requests reach one that is not the leader")
		f.outage = &outage{Period: model.Period{From: q.Start}, node: n}
	}
}
