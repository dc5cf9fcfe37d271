package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var startsAtLatest = &rule{
	name:     "starts-at-latest",
	title:    "A new group ignores earlier records",
	severity: notice,
	kind:     finding.Harm,
	cause:    "starts-at-latest",
	needs:    traffic.Messages,
	follows:  []*rule{changingGroup},
	doc:      doc("A group has no offset for a partition with records, and begins at its end."),
	find:     findStartsAtLatest,
}

func findStartsAtLatest(q *inquiry) {
	older := func(u *model.Cursor) int64 { return u.StartedAtEnd.V - u.Partition.Start.V }
	for _, all := range q.byReader(func(u *model.Cursor) bool { return older(u) > 0 }) {
		v := merged(all, func(u *model.Cursor) *model.Evidence { return seenAt(u.Committed.Seen, u.StartedAtEnd.Seen) })
		v.Count = int64(len(v.Exchanges))
		missed := count(total(all, older), "older record")
		if slices.ContainsFunc(all, func(u *model.Cursor) bool { return !u.Partition.Start.Known() }) {
			missed = "up to " + missed
		}
		f := q.reads(v, all, "%s started at the end, and misses %s", reader(all[0]), missed)
		f.say("The group had no committed offset for %s, so the consumer asked for the latest one", readPlaces(all))
		q.moveOffsets(f, all, "--to-earliest", "reads the older records, and all later ones again")
	}
}
