package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var staleLeader = &rule{
	name:     "stale-leader",
	severity: warning,
	cause:    "leader-moved",
	needs:    traffic.Bodies,
	follows:  []*rule{sharedAddress, nodeDown},
	errors:   []string{"NOT_LEADER_OR_FOLLOWER", "FENCED_LEADER_EPOCH"},
	doc:      doc("A client gets NOT_LEADER_OR_FOLLOWER three times, and for 8 s or without a success afterwards."),
	find:     findStaleLeader,
}

func findStaleLeader(q *inquiry) {
	for _, x := range q.failures() {
		if !q.persists(x) {
			continue
		}
		f := q.failed(x, "%s keeps sending requests for %s to %s, which is not the leader (%s)", describe(x.Client), target(x), some(x.Brokers), x.Error)
		f.Remedy = "Make the client refresh its metadata after this error, or restart it. If it does, check that each broker has an address of its own in advertised.listeners, " +
			"and that no load balancer is in front of them."
		if len(x.Partitions) > 0 {
			if p := q.Partition(model.Place{Topic: x.Topic, Index: x.Partitions[0]}); p != nil && p.Leader.Known() && p.Leader.V != model.NoLeader {
				f.say("Metadata named broker %d as the leader of %s %s", p.Leader.V, p.Place, moment(p.Leader.Seen))
			}
		}
	}
}
