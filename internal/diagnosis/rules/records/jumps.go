package records

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var casePurged = &check.Case{
	Cause: "records-purged",
	When:  check.Doc("A client has sent DeleteRecords for the topic."),
}

// blamePurge changes the cause of a finding about deleted records if a client has asked for that.
func blamePurge(q *check.Pass, f *check.Draft, topic string) {
	isPurge := func(s model.Shift) bool { return s.From == "DeleteRecords" && s.Topic == topic && s.At.Before(f.Last) }
	if f.Result().Cause == "offset-out-of-range" && slices.ContainsFunc(q.Shifts, isPurge) {
		f.Is(casePurged)
	}
}

var (
	caseOutOfRange = &check.Case{
		Cause: "offset-out-of-range",
		When:  check.Doc("The offset of the consumer was outside of the log."),
	}
	caseTruncated = &check.Case{
		Cause: "log-truncated",
		When:  check.Doc("The log was truncated."),
	}
	caseRecreated = &check.Case{
		Cause: "topic-deleted",
		When:  check.Doc("The topic was created again."),
	}
	caseNoCommit = &check.Case{
		Cause: "no-committed-offset",
		When:  check.Doc("The group had no committed offset."),
	}
	caseOwnCommit = &check.Case{
		Cause: "wrong-commit",
		When:  check.Doc("A member had committed the new position."),
	}
	caseSetByTool = &check.Case{
		Cause: "offsets-set",
		When:  check.Doc("The offsets were set from outside of the group."),
	}
	caseSeek = &check.Case{
		Cause: "consumer-seeks",
		When:  check.Doc("The consumer has changed its position itself."),
	}
	caseOverstepped = &check.Case{
		Cause: "truncated-batch-skipped",
		When:  check.Doc("The consumer has fetched the offset after a batch that a response had cut off."),
	}
	caseImposed = &check.Case{
		Name: "imposed",
		When: check.Doc("The offsets were set or lost, which no fault of a member explains."),
	}
)

// jump explains a reason for skipping or repeating records.
type jump struct {
	reason  guarantees.Reason
	variant *check.Case
	chosen  bool // a program or a user has asked for it
	explain string
}

func jumps() []jump {
	return []jump{
		{guarantees.Overstepped, caseOverstepped, false, "A response ended inside a batch, and the consumer went on after that truncated batch"},
		{guarantees.Deleted, caseOutOfRange, false, "Retention or DeleteRecords had deleted them before the consumer asked for them"},
		{guarantees.Truncated, caseTruncated, false, "The log was truncated, and other records got offsets that the consumer had passed"},
		{guarantees.Replaced, caseRecreated, false, "The topic was created again, and the consumer kept its position in the old one"},
		{guarantees.OutOfRange, caseOutOfRange, false, "The consumer reset its position after OFFSET_OUT_OF_RANGE (auto.offset.reset)"},
		{guarantees.CommitLost, caseNoCommit, false, "The group had no committed offset, " +
			"so the consumer reset its position (auto.offset.reset)"},
		{guarantees.OwnCommit, caseOwnCommit, false, "A member had committed that offset, and the consumer resumed there"},
		{guarantees.SetByTool, caseSetByTool, true, "The offsets of the group were reset from outside"},
		{guarantees.ToEnd, caseSeek, true, "The consumer looked up the latest offset, and sought to the end"},
		{guarantees.ToStart, caseSeek, true, "The consumer looked up the earliest offset, and sought to the beginning"},
		{guarantees.Sought, caseSeek, true, "The consumer changed its position with a seek"},
	}
}

// explainJumps adds the reasons of a reading's jumps, and takes the cause from the first one.
func explainJumps(f *check.Draft, why []jump, r *guarantees.Reading, records func(jump) int64) {
	f.Is(why[0].variant)
	f.Certain = len(why) == 1 && !f.Holds(caseOutOfRange) // offset-reset has that step
	if reason := why[0].reason; reason == guarantees.SetByTool || reason == guarantees.CommitLost && r.Commits.All > 0 {
		f.Is(caseImposed)
	}
	for _, j := range why {
		if len(why) > 1 {
			f.Say("%s (%s)", j.explain, words.Count(records(j), "record"))
		} else {
			f.Say("%s", j.explain)
		}
		if c := &r.Commits; j.reason == guarantees.SetByTool && c.Setter != nil {
			f.Say("%s committed offset %d of %s %s, without being a member",
				words.Capital(words.ClientName(c.Setter)), c.Set.V, signs.ReadingPlace(r), words.Moment(c.Set.Seen))
		}
	}
}
