package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const noCommitsTime = 8 * time.Second

var noCommits = &rule{
	name:     "no-commits",
	title:    "A group never commits",
	severity: notice,
	cause:    "consumer-stalled",
	needs:    traffic.Messages,
	asked:    aboutClients,
	follows:  []*rule{openTransaction, transactionTimeout},
	doc: doc("For %v, the coordinator reports members that have partitions with records, but no committed offset in their group.",
		noCommitsTime),
	find: findNoCommits,
}

func findNoCommits(q *inquiry) {
	for _, all := range q.byGroup() {
		g := all[0].Group
		if !g.OnlyDescribed() || slices.ContainsFunc(all, hasOffset) {
			continue // the requests of its members show more, or it does commit
		}
		all = where(all, func(u *model.Cursor) bool {
			p := u.Partition
			age, exact := p.Age(p.Start.V, g.Polled.At)
			hasOldRecord := p.End.V > p.Start.V && (!exact || age >= noCommitsTime)
			return u.Owner != nil && hasOldRecord && g.Polled.At.Sub(u.Moved) >= noCommitsTime
		})
		if len(all) == 0 {
			continue // no record has waited for that long
		}
		v := seenAt(model.Seen{At: all[0].Moved}, g.Polled)
		f := q.reads(v, all, "%s has not committed an offset for %s", groupName(g), readPlaces(all))
		if q.mayStillCommit(all[0], v.Span()) {
			q.awaitCommit(f, g)
		} else {
			f.say("The group started at the end of the log, stores its offsets elsewhere, or is stuck at its first records")
		}
		if q.Asked {
			f.say("Its lag counts from the start of the log")
		} else {
			f.Text += ", so its lag is unknown"
		}
	}
}
