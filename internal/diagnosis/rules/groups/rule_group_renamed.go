package groups

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var GroupRenamed = &check.Rule{
	Name:     "group-renamed",
	Title:    "A consumer has changed its group, and lost its position",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     "skipped or read again",
	Cause:    "group-renamed",
	Needs:    check.Requests,
	OrNeeds:  check.Members | check.Commits | check.Backlogs,
	Doc: check.Doc("A client continues to read a partition under a new group id, and so repeats or skips at least "+
		"%v records. Another client counts if the names of the groups differ only in a suffix such as `-v2`.",
		signs.ManyReread),
	Role:  check.RoleDelays,
	Cases: []*check.Case{caseCommitsElsewhere, caseCompacted, caseGeneratedID, caseDefaultID, caseSucceeded},
	Find:  findGroupRenamed,
}

var (
	caseCommitsElsewhere = &check.Case{
		Cause: "commits-other-group",
		When:  check.Doc("The consumer is a member of one group, and commits for the other."),
	}
	caseSucceeded = &check.Case{
		Name: "succeeded", Severity: check.Notice, Kind: new(finding.Problem),
		When: check.Doc("Only the names and the offsets suggest that a group has replaced one that stopped within %v.", signs.DormantTime),
	}
	caseCompacted = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The topic is compacted."),
	}
	caseGeneratedID = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group id is generated."),
	}
	caseDefaultID = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The client id is the default of its library."),
	}
)

func findGroupRenamed(q *check.Pass) {
	for _, same := range lists.GroupBy(q.Groups(), signs.Unversioned) {
		succeeded(q, same)
	}
	for _, same := range signs.Readings.Of(q) {
		var again, skipped []signs.Damaged
		for _, r := range same {
			if old := signs.FormerReading(r); old != nil {
				again = appendRange(again, r,
					guarantees.Range{From: r.Began.V, To: min(old.Commits.Offset.V, old.Reached(), r.Position.V)})
				skipped = appendRange(skipped, r, guarantees.Range{From: old.Frontier(), To: r.Began.V})
			}
		}
		renamed(q, again, "read %s of %s again (duplicates)")
		renamed(q, skipped, "skipped %s of %s")
	}
}

// appendRange adds the offsets between two readings, unless there are none.
func appendRange(all []signs.Damaged, r *guarantees.Reading, offsets guarantees.Range) []signs.Damaged {
	if offsets.From >= offsets.To {
		return all
	}
	d := guarantees.Damage{
		Evidence: *check.SeenAt(r.Began.Seen), Records: offsets.Len(), Offsets: guarantees.Ranges{offsets}, Client: r.Client,
	}
	return append(all, signs.Damaged{Damage: d, Log: r.Log, Reading: r})
}

// renamed adds one kind of damage of a new group.
func renamed(q *check.Pass, all []signs.Damaged, format string) {
	n := lists.Total(all, signs.Damaged.Size)
	if n < signs.ManyReread {
		return
	}
	r := all[0].Reading
	report := func(change string) *check.Draft {
		return signs.Damage(q, all, "%s %s, and "+format, words.ClientName(r.Client), change, words.Count(n, "record"), signs.DamagedPlaces(all))
	}
	var f *check.Draft
	switch old := signs.FormerReading(r); {
	case old.Commits.Offset.At.After(r.FirstReceived.At) && r.Commits.Offset.V < 0:
		f = report("commits for another group").Is(caseCommitsElsewhere)
		f.Say("It is a member of %s, which has no committed offsets, and its commits go to %s",
			signs.ReaderOf(r), signs.ReaderOf(old))
	case old.Client != r.Client:
		f = report("took over from another group")
		f.Say("%s read until %s. Its successor, %s, had no committed offsets",
			words.Capital(signs.ReaderOf(old)), words.Clock(old.Fetched()), signs.ReaderOf(r))
	default:
		f = report("changed its group")
		f.Say("It read for %s until %s. Its new %s had no committed offsets",
			signs.ReaderOf(old), words.Clock(old.Fetched()), signs.ReaderOf(r))
	}
	if slices.ContainsFunc(all, func(d signs.Damaged) bool { return d.Log.Transactional }) {
		f.Say("The topic has transactions, so some of these offsets are markers")
	}
	if slices.ContainsFunc(all, func(d signs.Damaged) bool { return d.Reading.Compacted.Records > 0 }) {
		f.Is(caseCompacted)
		f.Say("Compaction has removed some of these. A program that keeps such a topic in memory reads it at each start")
	}
	if signs.HasOwnGroup(r) {
		f.Is(caseGeneratedID)
		f.Say("The group id seems to be generated, as by a program that is meant to start from scratch")
	}
	if signs.HasDefaultID(q, r.Client) {
		f.Is(caseDefaultID)
		f.Say("Its client id is a default, so these can also be two programs")
	}
}

// succeeded adds the versions of a group that have lately lost their members, while another one reads their partitions.
func succeeded(q *check.Pass, versions []*model.Group) {
	running := lists.Where(versions, func(g *model.Group) bool { return len(g.Members()) > 0 })
	if len(running) != 1 {
		return
	}
	g := running[0]
	for _, old := range lists.Where(versions, func(g *model.Group) bool { return g.Status.Empty.IsOngoing() }) {
		stopped := map[*model.Partition]int64{}
		for _, u := range lists.Where(signs.GroupCursors.Of(q)[old], lists.With(q, signs.WasJustLeft)) {
			stopped[u.Partition] = u.Committed.V
		}
		all := lists.Where(signs.GroupCursors.Of(q)[g], func(u *model.Cursor) bool {
			return stopped[u.Partition] > 0 && signs.HasOffset(u)
		})
		if all == nil {
			continue
		}
		f := q.Report(check.SeenAt(model.Seen{At: old.Status.Empty.From}, old.Status.Seen), all[0].Client,
			"%s seems to have replaced %s on %s", words.GroupName(g), words.GroupName(old), signs.ReadPlaces(all))
		f.In(old).Is(caseSucceeded)
		f.Input = old
		again := lists.Total(all, func(u *model.Cursor) int64 { return max(stopped[u.Partition]-u.Committed.V, 0) })
		if again > 0 {
			f.Say("It is %s behind the old group, so it reads these again (duplicates)", words.Count(again, "record"))
		} else {
			f.Say("Unless it got the offsets of the old group, it has skipped or repeated records at its start")
		}
	}
}
