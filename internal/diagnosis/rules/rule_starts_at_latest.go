package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var startsAtLatest = &rule{
	name:     "starts-at-latest",
	severity: notice,
	cause:    "starts-at-latest",
	needs:    traffic.Messages,
	doc:      doc("A group has no offset for a partition with records, and begins at its end."),
	find:     findStartsAtLatest,
}

func findStartsAtLatest(q *inquiry) {
	skipped := func(u *model.Cursor) int64 { return u.StartedAtEnd.V - u.Partition.Start.V }
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.StartedAtEnd.Known() && skipped(u) > 0 }) {
		v, sum := &model.Evidence{}, int64(0)
		for _, u := range all {
			v.Merge(seenAt(u.Committed.Seen, u.StartedAtEnd.Seen))
			sum += skipped(u)
		}
		v.Count = int64(len(v.Exchanges))
		f := q.reads(v, all, "%s had no committed offset, and started at the end of %s", reader(all[0]), places(each(all, cursorPlace)))
		f.say("It will not get the %s that were there already", count(sum, "record"))
	}
}
