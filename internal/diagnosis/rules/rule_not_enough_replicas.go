package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var notEnoughReplicas = &rule{
	name:     "not-enough-replicas",
	severity: failure,
	cause:    "not-enough-replicas",
	needs:    traffic.Bodies,
	follows:  []*rule{nodeDown, underReplicated},
	errors:   []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
	doc:      doc("A leader refuses records because of min.insync.replicas."),
	find:     findNotEnoughReplicas,
}

func findNotEnoughReplicas(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s cannot write to %s: fewer replicas are in sync than min.insync.replicas requires (%s)", describe(x.Client), target(x), x.Error)
		if len(x.Partitions) > 0 {
			if p := q.Partition(model.Place{Topic: x.Topic, Index: x.Partitions[0]}); p != nil && p.Replicas.Known() {
				f.say("%s has %s on broker %s, of which %d are in sync", p.Place, count(len(p.Replicas.V), "replica"), ids(p.Replicas.V), len(p.InSync.V))
			}
		}
		if x.Recovered && x.Longest < lasting {
			f.Severity = warning
		}
	}
}
