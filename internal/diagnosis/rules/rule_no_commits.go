package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var noCommits = &rule{
	name:     "no-commits",
	severity: notice,
	cause:    "consumer-stalled",
	needs:    traffic.Messages,
	asked:    aboutClients,
	doc:      doc("For 8 s, the coordinator reports members that have partitions with records, but no committed offset in their group."),
	find:     findNoCommits,
}

func findNoCommits(q *inquiry) {
	committed := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		committed[u.Group] = committed[u.Group] || u.Committed.Known() && u.Committed.V >= 0
		return u.Owner != nil && u.Group.OnlyDescribed() && u.Group.Polled.Known() && u.Partition.End.V > u.Partition.Start.V && u.Group.Polled.At.Sub(u.Moved) >= lasting
	})
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !committed[u.Group] }), func(u *model.Cursor) *model.Group { return u.Group }) {
		g := same[0].Group
		f := q.reads(seenAt(model.Seen{At: same[0].Moved}, g.Polled), same, "group %s has not committed an offset for %s, so its lag is unknown", g.Name, places(each(same, cursorPlace)))
		f.say("It started at the end of the log, stores its offsets elsewhere, or is stuck at its first records")
	}
}
