package lag

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

var NoMembers = &check.Rule{
	Name:     "no-members",
	Title:    "A group has stopped",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "no-members",
	Needs:    check.Members | check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc:      check.Doc("A group has no members, and its offsets have stopped although records wait."),
	Cases:    []*check.Case{caseTooEarly, caseUnknownRhythm, caseReplaced, caseRetired, caseOddRecord, casePaused},
	Find:     findNoMembers,
}

func findNoMembers(q *check.Pass) {
	addEndedAbsences(q)

	isTold := findDeserted(q, false)
	for _, all := range signs.ByGroup.Of(q) {
		if g := all[0].Group; !isTold[g] && !q.IsReplay && g.OnlyDescribed() && !signs.HasMembers(g) {
			neverCommitted(q, g, signs.WithUncommitted(q, g, all))
		}
	}
}

// neverCommitted adds the partitions with records for which a group without members has no offset.
func neverCommitted(q *check.Pass, g *model.Group, all []*model.Cursor) {
	hasMoved := func(u *model.Cursor) bool { return u.Commits.Last.After(g.Status.Empty.From) }
	left := lists.Where(all, func(u *model.Cursor) bool { return u.FromStart && hasBacklog(u) })
	if len(left) == 0 || slices.ContainsFunc(all, hasMoved) {
		return // programs that assign partitions themselves can leave some out
	}
	f := unread(q, check.SeenAt(model.Seen{At: g.Status.Empty.From}, g.Status.Seen), nil, left)
	f.Is(caseUnknownRhythm)
	sayAge(q, f, left)
	fromStart(f, left)
}
