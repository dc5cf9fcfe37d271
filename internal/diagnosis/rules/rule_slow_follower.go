package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var slowFollower = &rule{
	name:     "slow-follower",
	severity: warning,
	cause:    "slow-follower",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown},
	doc:      doc("Produce with acks=all takes 3 s, or 1 s while a follower does not fetch or drops out of the replicas in sync."),
	find:     findSlowFollower,
}

func findSlowFollower(q *inquiry) {
	delayed := q.partitions(func(p *model.Partition) bool { return p.Delayed.Count > 0 && len(p.Replicas.V) != 1 })
	named := where(delayed, func(p *model.Partition) bool { return len(q.suspects(p)) > 0 })
	var stalled []int32
	for _, same := range groupBy(named, func(p *model.Partition) string { return ids(q.suspects(p)) }) {
		suspects := q.suspects(same[0])
		f := q.delays(same, "the stalled follower on broker "+ids(suspects), func(p *model.Partition) time.Duration { return p.Delay }).on(ids(suspects))
		if n := q.Node(suspects[0]); n != nil && len(suspects) == 1 {
			f.outage = &outage{Period: model.Period{From: f.First, To: f.Last}, node: n}
		}
		if led := where(delayed, func(p *model.Partition) bool { return slices.Contains(suspects, q.delayer(p)) }); len(led) > 0 {
			f.say("That broker was also slow as the leader of %s", places(each(led, placeOf)))
		}
		stalled = append(stalled, suspects...)
	}
	// A request without a response may not even have reached the leader.
	others := where(delayed, func(p *model.Partition) bool {
		return p.AckDelay >= 3*time.Second && p.Replicas.Known() && !slices.Contains(stalled, q.delayer(p)) && len(q.suspects(p)) == 0
	})
	if len(others) > 0 {
		f := q.delays(others, "its followers", func(p *model.Partition) time.Duration { return p.AckDelay })
		f.say("The capture does not show which replica was slow; %s has broker %s", others[0].Place, ids(others[0].Replicas.V))
	}
}

// delays adds a finding about partitions whose producers have waited for somebody.
func (q *inquiry) delays(all []*model.Partition, who string, delay func(*model.Partition) time.Duration) *entry {
	v, longest := &model.Evidence{}, time.Duration(0)
	for _, p := range all {
		v.Merge(&p.Delayed)
		longest = max(longest, delay(p))
	}
	f := q.add(v, nil, "writes with acks=all to %s waited up to %s for %s", places(each(all, placeOf)), duration(longest), who)
	f.about(each(all, placeOf)).say("%s took a second or more. The leader responds when all replicas in sync have the records", count(v.Count, "request"))
	return f
}
