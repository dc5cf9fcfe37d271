package rules

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var classicProtocol = &rule{
	name:     "classic-protocol",
	severity: notice,
	kind:     finding.Advice,
	cause:    "classic-protocol",
	needs:    traffic.Messages,
	follows:  []*rule{rebalances},
	doc:      doc("A group with an eager assignor spends 5 s in rebalances, on brokers that support KIP-848."),
	find:     findClassicProtocol,
}

func findClassicProtocol(q *inquiry) {
	const consumerGroupHeartbeat = 68
	offers := func(e *model.Endpoint) bool { return e.Versions.V[consumerGroupHeartbeat] >= 1 }
	for _, g := range q.Groups() {
		isEager := g.Type == "consumer" && g.Assignor.Known() && !strings.HasPrefix(g.Assignor.V, "cooperative") && g.Assignor.V != "stream"
		if pause := g.Paused; isEager && g.RebalanceCount >= 3 && pause >= 5*time.Second && slices.ContainsFunc(responding.of(q), offers) {
			v := seenAt(each(g.Rebalances, func(r *model.Rebalance) model.Seen { return r.Seen })...)
			q.add(v, members(g)[0].Client, "all members of group %s stop reading for each rebalance, %s so far", g.Name, duration(pause)).in(g)
		}
	}
}
