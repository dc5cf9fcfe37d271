package lag

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/text/prose"
)

// countPills adds how many cursors stand at a poison pill, if there are several. The bound applies to their number.
func countPills(f *check.Draft, blocked []*model.Cursor, bound prose.Bound) {
	if len(blocked) < 2 {
		return
	}
	f.Blame("%s {is|was} stuck at a poison pill in %s", signs.HeadName(blocked[0]), bound.Amount(words.Count(len(blocked), "partition")))
	addresses := lists.Map(blocked, func(u *model.Cursor) string { return signs.OddityOf(u).Address() })
	f.Note("The poison pills are %s", prose.Some(addresses))
}

// skipPills adds the command that moves some cursors past their poison pills, if usual records follow these.
func skipPills(q *check.Pass, f *check.Draft, blocked []*model.Cursor) {
	if q.IsReplay {
		return // after a stop of the history, the command would move the group back
	}
	var pills []signs.Pill
	for _, u := range blocked {
		odd := signs.OddityOf(u)
		if odd.Recurs() {
			return // the producer has changed, so more such records will follow in every partition
		}
		if odd.IsException() {
			pills = append(pills, signs.Pill{Cursor: u, Offset: odd.Offset})
		}
	}
	if len(pills) > 0 {
		signs.SkipPills(q, f, pills...)
	}
}
