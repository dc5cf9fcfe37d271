package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const reassignmentTime = 15 * time.Second

var reassignmentSlow = &rule{
	name:     "reassignment-slow",
	severity: warning,
	cause:    "reassignment-slow",
	needs:    traffic.Messages,
	doc: doc("ListPartitionReassignments has reported a partition for %v, up to its last response. It is a notice unless the new "+
		"replica falls behind.", reassignmentTime),
	find: findReassignmentSlow,
}

func findReassignmentSlow(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		return p.Reassignment.Span() >= reassignmentTime && p.Reassignment.Last.Equal(q.ReassignmentsListed.At)
	})
	for _, same := range groupBy(all, func(p *model.Partition) string { return ids(p.Reassignment.Adding) }) {
		r, list := &same[0].Reassignment, each(same, placeOf)
		i := slices.IndexFunc(trailingFollowers.of(q), func(t trailing) bool { return slices.Contains(r.Adding, t.ID) })
		if i < 0 {
			f := q.add(&r.Evidence, nil, "the reassignment of %s has been running for %s", fewPlaces(list), duration(r.Span())).among(list)
			f.Severity = notice
			f.say("It adds broker %s. The traffic does not show whether that makes progress", ids(r.Adding))
			continue
		}
		t := trailingFollowers.of(q)[i]
		f := q.add(&r.Evidence, nil, "the reassignment of %s makes no progress: broker %d falls behind", fewPlaces(list), t.ID).among(list)
		f.say("It has been running for %s, and only ends when the new replica has caught up", duration(r.Span()))
		f.describeTrailing(t)
		f.outage = &outage{Period: model.Period{From: q.Start}, node: q.Node(t.ID), only: []*model.Client{nil}}
	}
}
