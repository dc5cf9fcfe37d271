package records

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// This file has the sentences about the losses that a group has passed.

// addLosses adds the groups that have gone on after deleted offsets.
func addLosses(q *check.Pass) {
	for _, all := range signs.Losses(q) {
		if all[0].Next.Deletion.IsSeen {
			addSeenLoss(q, all)
		} else {
			addLikelyLoss(q, all)
		}
	}
}

func lostOffsets(all []signs.Deletion) int64 {
	return lists.Total(all, func(l signs.Deletion) int64 { return l.Next.Deletion.To - l.Offset })
}

// reportLoss adds a finding that tells some losses, which are in the order of their ends. The format has the group, the count and
// the partitions.
func reportLoss(q *check.Pass, all []signs.Deletion, format, count string) *check.Draft {
	byPartition := slices.Clone(all)
	slices.SortStableFunc(byPartition, func(a, b signs.Deletion) int { return signs.CompareCursors(a.Cursor, b.Cursor) })
	cursors := slices.Compact(lists.Map(byPartition, func(l signs.Deletion) *model.Cursor { return l.Cursor }))
	story := finding.Story{Start: all[0].Start, End: all[len(all)-1].End}

	v := check.SeenAt(model.Seen{At: story.Start.Time()}, model.Seen{At: story.End.Time()})
	f := signs.Reads(q, v, cursors, format, signs.Reader(cursors[0]), count, signs.ReadPlaces(cursors))
	for _, l := range byPartition {
		story.Episodes = append(story.Episodes, l.Episode)
		f.Offsets = append(f.Offsets, finding.Range{Partition: l.Partition, First: l.Offset, Last: l.Next.Deletion.To - 1})
	}
	f.Story = story
	f.Restored = true
	return f
}

// addSeenLoss adds a group that a poll has found behind the start of the log, after a time without members.
func addSeenLoss(q *check.Pass, all []signs.Deletion) {
	first, lost := all[0], lostOffsets(all)
	const format = "%[1]s was behind the start of the log on %[3]s: up to %[2]s deleted before it got that far"
	f := reportLoss(q, all, format, words.RecordsWere(lost))
	headLoss(f, first.Cursor, lost)
	f.Say("At %s, the committed offset in %s was %d, but the log started at offset %d",
		words.Clock(first.Start.Time()), first.Cursor.Partition.Place, first.Offset, first.Next.Deletion.To)
	f.Say("The group had been without members since that commit, and has now gone on after the deleted offsets")
}

// addLikelyLoss adds a group of which only the history shows that the start of the log has passed it.
func addLikelyLoss(q *check.Pass, all []signs.Deletion) {
	first, lost := all[0], lostOffsets(all)
	u, d := first.Cursor, first.Next.Deletion
	var f *check.Draft
	if d.Absence > 0 {
		f = reportLoss(q, all, "%s can have lost up to %s of %s to retention", words.Count(lost, "record"))
		f.Blame("%s can have lost up to %s of %s to retention", signs.HeadName(u), words.Count(lost, "record"), words.FewPlaces(f.Places))
	} else {
		f = reportLoss(q, all, "%s seems to have skipped up to %s of %s", words.Count(lost, "deleted record"))
		f.Head("%s seems to have skipped up to %s", signs.HeadName(u), words.Count(lost, "deleted record"))
	}
	f.Say("Its commit at %s passed the offsets from %d to %d of %s, which the log no longer has",
		words.Clock(first.End.Time()), first.Offset, d.To-1, u.Partition.Place)

	length := words.Duration(first.End.Sub(first.Start))
	switch {
	case d.Absence > 0:
		f.Show("The topic keeps records for %s, and the group had no members for %s", words.Duration(d.Retention), words.Duration(d.Absence))
	case d.WasAway:
		f.Say("The group had no members for most of the %s before", length)
	default:
		f.Say("That took %s, far less than the group needs to read as many. A seek looks the same", length)
	}
	f.Note("The cluster does not store when it has deleted them. The log of the consumer shows whether its offset was out of range")
}

// openLosses returns the story of some cursors that are behind the starts of their logs.
func openLosses(all []*model.Cursor) (story finding.Story) {
	for _, u := range all {
		if e, ok := signs.OpenLoss(u); ok {
			story.Episodes = append(story.Episodes, e)
			story.Start = episode.Later(story.Start, e.Start)
		}
	}
	return story
}

func headLoss(f *check.Draft, u *model.Cursor, n int64) {
	f.Head("up to %s deleted before %s read them", words.RecordsWere(n), signs.HeadName(u))
}
