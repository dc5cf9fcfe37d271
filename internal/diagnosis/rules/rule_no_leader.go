package rules

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var noLeader = &rule{
	name:     "no-leader",
	severity: failure,
	cause:    "no-leader",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	follows:  []*rule{nodeDown},
	doc:      doc("A partition has no leader in Metadata for 3 s, or in the last response."),
	find:     findNoLeader,
}

func findNoLeader(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		isNew := len(p.Dropped) == 0 && p.Leaderless.Length(p.Leader.At) < 3*time.Second && q.hasAll(p.Replicas.V)
		return !p.Leaderless.From.IsZero() && !isNew && (p.Leaderless.To.IsZero() || p.Leaderless.Length(q.Now) >= 3*time.Second)
	})
	for _, same := range groupBy(all, func(p *model.Partition) string { return fmt.Sprint(p.Replicas.V, p.Leaderless.To.IsZero()) }) {
		v := during(same, func(p *model.Partition) (model.Period, model.Seen) { return p.Leaderless, p.Leader.Seen })
		text := "there is no leader for %s, whose replicas are on broker %s"
		if !same[0].Leaderless.To.IsZero() {
			text = "for " + duration(v.Span()) + " there was no leader for %s, whose replicas are on broker %s"
		}
		q.add(v, nil, text, places(each(same, placeOf)), ids(same[0].Replicas.V)).about(each(same, placeOf))
	}
}
