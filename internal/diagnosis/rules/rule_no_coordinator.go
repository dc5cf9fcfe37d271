package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var noCoordinator = &rule{
	name:     "no-coordinator",
	severity: failure,
	cause:    "no-coordinator",
	needs:    traffic.Bodies,
	follows:  []*rule{nodeDown, noLeader},
	errors:   []string{"COORDINATOR_NOT_AVAILABLE"},
	doc:      doc("A client gets COORDINATOR_NOT_AVAILABLE three times, and for 8 s or without a success afterwards."),
	find:     findNoCoordinator,
}

func findNoCoordinator(q *inquiry) {
	for _, x := range q.failures() {
		if !q.persists(x) && (x.Recovered || x.Count < 5 || !slices.Contains(x.APIs, "FindCoordinator")) {
			continue
		}
		f := q.failed(x, "%s finds no coordinator for %s (%s)", describe(x.Client), cmp.Or(target(x), "its group"), x.Error)
		if n := len(where(q.Nodes(), (*model.Node).Present)); n > 0 && n < 3 && !x.Recovered {
			f.say("The cluster has %s, but the internal topics of coordinators have a replication factor of 3 by default", count(n, "broker"))
		}
		if x.Recovered && x.Longest < starting {
			f.Severity = notice
		} else if x.Recovered {
			f.Severity = warning
		}
	}
}
