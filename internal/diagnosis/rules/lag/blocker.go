package lag

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseOddRecord = &check.Case{
	Cause: "poison-record", Role: check.RoleRefines,
	When: check.Doc("The first unread record, or one of the same poll, looks like a poison pill: "+
		"it has a rare or a new format, or %v times the usual size.", signs.OddSize),
}

// blameRecord makes a suspect the cause of a certain stall. One that only follows in the same poll counts if all
// stalled partitions have one, because a consumer that hangs has some odd record ahead by chance.
func blameRecord(q *check.Pass, f *check.Draft, all []*model.Cursor) {
	u := all[0]
	isClean := func(u *model.Cursor) bool { return signs.Suspect(u) < 0 }
	if f.Result().Severity == finding.Notice || !signs.IsAtOddRecord(q, u) && slices.ContainsFunc(all, isClean) {
		return
	}
	blamePill(q, f, u)
}

// blameCrashes makes a suspect the cause if the last consumer of a group has ended exactly there, after it was written.
func blameCrashes(q *check.Pass, f *check.Draft, s *signs.Standing, all []*model.Cursor) {
	at := lists.Where(all, signs.IsAtSuspect)
	if s.State == flow.Stopped && at != nil && lastDeparture(s.Group).After(s.Since) {
		blocker(q, f, at)
		blamePill(q, f, at[0])
		f.IsTimed = true
	}
}

func blamePill(q *check.Pass, f *check.Draft, u *model.Cursor) {
	f.Is(caseOddRecord)
	f.Blame("%s {is|was} stuck at a poison pill", signs.HeadName(u))
	// After a stall of the history, that command would move the group back.
	isCertain := signs.IsAtSuspect(u) && signs.IsIn(q, u, flow.Stopped) && !signs.IsSwitch(signs.SampleOf(u))
	if isCertain && !q.IsReplay {
		signs.SkipRecord(q, f, u, signs.Suspect(u))
	}
}

// blocker adds how the record at which some stalled cursors wait differs from its neighbours, and a command that shows it.
// Unless the record is blamed, these are only leads, which give way to another cause.
func blocker(q *check.Pass, f *check.Draft, all []*model.Cursor) {
	all = lists.Where(all, func(u *model.Cursor) bool { return signs.SampleOf(u) != nil })
	if len(all) == 0 {
		return // doctor may not read the topic
	}
	at, text := signs.Record{Place: all[0].Partition.Place, Offset: signs.SampleOf(all[0]).Offset}, ""
	for _, u := range all {
		if odd, difference := signs.Outlier(u.Partition, signs.SampleOf(u)); difference != "" {
			at, text = odd, difference
			break
		}
	}
	if _, total := signs.UsualValue(signs.SampleOf(all[0])); text != "" {
		f.ShowFirst("%s", text)
		f.Evidence[0].IsLead = true
	} else if total >= signs.LeastValues {
		f.Note("The value at %s does not stand out among the %s around it, by format or size", at, words.Count(total, "value"))
	}
	before := len(f.Commands)
	signs.SeeStored(q, f, at)
	for i := before; i < len(f.Commands); i++ {
		f.Commands[i].IsLead = true
	}
}
