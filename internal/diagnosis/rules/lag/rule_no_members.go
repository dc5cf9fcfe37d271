package lag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

const lastCommitTime = time.Second // that can follow this departure

var NoMembers = &check.Rule{
	Name:     "no-members",
	Title:    "A group has stopped",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "no-members",
	Needs:    check.Members | check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A group has no members, and its offsets do not move although records wait. That must last for "+
		"%v, or for all the time in which doctor has watched.",
		emptyTime),
	Cases: []*check.Case{caseSeenOnce, caseLagStays, caseStoresOffsets, caseLastLeft},
	Find:  findNoMembers,
}

var (
	caseSeenOnce = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group was seen only once."),
	}
	caseLagStays = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The lag does not grow, or is no larger than at first."),
	}
	caseStoresOffsets = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group is only used to store offsets."),
	}
	caseLastLeft = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("Traffic only shows that records arrive %v after the last member has left.", signs.AbandonedTime),
	}
)

func findNoMembers(q *check.Pass) {
	if signs.HasSeveralClusters(q) {
		return // the offsets of several clusters cannot be told apart
	}
	for _, all := range signs.ByGroup(q) {
		if g := all[0].Group; g.OnlyDescribed() {
			describedEmpty(q, g, all)
		} else if last := g.Deserted(); last != nil && movedTo(q, g) == "" &&
			!signs.WasSentFor(q, g, last.Left.At, "DeleteGroups") {
			abandoned(q, last, all)
		}
	}
}

// unread adds a finding about the cursors of a group without members.
func unread(q *check.Pass, v *model.Evidence, c *model.Client, all []*model.Cursor) *check.Draft {
	g := all[0].Group
	f := q.Report(v, c, "%s has no members, but a lag of %s on %s",
		words.GroupName(g), words.Count(lists.Total(all, signs.LagOf), "record"), signs.ReadPlaces(all))
	f.In(g).Among(lists.Each(all, signs.CursorPlace))
	signs.SeeLag(q, f, g)
	return f
}

// describedEmpty adds a group if its coordinator reports it without members.
func describedEmpty(q *check.Pass, g *model.Group, all []*model.Cursor) {
	if !isDeserted(q, g, all) {
		return // something reads for it
	}
	s := &g.Status
	length := s.Empty.Length(s.At)
	all = lists.Where(signs.WithUncommitted(q, g, all), hasBacklog)
	if len(all) == 0 {
		return // it has read everything
	}
	f := unread(q, check.SeenAt(model.Seen{At: s.Empty.From}, s.Seen), nil, all)
	lasted := signs.Lasted(q, g, s.Empty.From, length)
	if grown := lists.Total(all, growthWhileEmpty); grown > 0 && length > 0 {
		f.Say("The lag grew by %s, and the group committed nothing for %s", words.Number(grown), lasted)
		if lists.Total(all, lagChange) <= 0 {
			f.Is(caseLagStays)
			f.Say("The group is no further behind than when it was first seen")
		}
	} else if length == 0 {
		f.Is(caseSeenOnce)
		f.Say("The group was only seen once, which does not show whether its lag grows")
	} else {
		f.Is(caseLagStays)
		f.Say("The lag did not grow, and the group committed nothing for %s", lasted)
	}
	if !s.Emptied.IsZero() && s.Emptied.Before(s.First) {
		f.Say("Its last member left at %s, %s ago", words.ClockBefore(s.Emptied, q.Now), words.Duration(q.Now.Sub(s.Emptied)))
	}
	sayAge(q, f, all)
	deleted(f, all)
	fromStart(f, all)
	if onlyStoresOffsets(g) {
		f.Is(caseStoresOffsets)
		f.Remedy = "Watch the group for longer than the interval of its checkpoints."
		f.Say("The group is only used to store offsets, as by Flink, which can commit minutes apart")
	}
}

// abandoned adds a group if records keep arriving after its last member has left.
func abandoned(q *check.Pass, last *model.Member, all []*model.Cursor) {
	left := last.Left.At
	all = lists.Where(all, func(u *model.Cursor) bool { return hasBacklog(u) && u.Moved.Sub(left) < lastCommitTime })
	keepsGrowing := func(u *model.Cursor) bool {
		age, _ := u.Partition.Age(u.Partition.End.V-1, q.Now)
		return q.Now.Sub(left)-age >= signs.AbandonedTime
	}
	if !slices.ContainsFunc(all, keepsGrowing) {
		return // nothing new waits, or a consumer that the traffic lacks reads it
	}
	f := unread(q, check.SeenAt(last.Left.Seen, all[0].Partition.End.Seen), all[0].Client, all)
	f.Is(caseLastLeft)
	f.Say("The last member, %s, left %s. The traffic has no other one in the %s since",
		words.MemberName(last), words.Moment(last.Left.Seen), words.Duration(q.Now.Sub(left)))
}
