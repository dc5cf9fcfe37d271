package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var underReplicated = &rule{
	name:     "under-replicated",
	severity: warning,
	cause:    "replicas-out-of-sync",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	follows:  []*rule{nodeDown, slowFollower},
	doc:      doc("Replicas are not in sync for 10 s, or in the last response."),
	find:     findUnderReplicated,
}

func findUnderReplicated(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		return !p.Shrunk.From.IsZero() && (q.isShrunk(p) || p.Shrunk.Length(p.InSync.At) >= 10*time.Second) && len(p.Dropped) > 0
	})
	for _, same := range groupBy(all, func(p *model.Partition) string { return ids(slices.Sorted(slices.Values(p.Dropped))) }) {
		v := during(same, func(p *model.Partition) (model.Period, model.Seen) { return p.Shrunk, p.InSync.Seen })
		p, verb := same[0], "is"
		if !slices.ContainsFunc(same, q.isShrunk) {
			verb = "was"
		}
		missing := slices.Sorted(slices.Values(p.Dropped))
		f := q.add(v, nil, "broker %s %s missing from the replicas in sync (ISR) of %s", ids(missing), verb, places(each(same, placeOf)))
		f.about(each(same, placeOf)).on(ids(missing)).say("%s has %d of %s in sync", p.Place, len(p.Replicas.V)-len(missing), count(len(p.Replicas.V), "replica"))
		if verb == "is" && !q.hasAll(missing) {
			f.say("Metadata does not name that broker either, so it is down")
		}
	}
}
