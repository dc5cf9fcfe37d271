package records

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var RecordsDeleted = &check.Rule{
	Name:     "records-deleted",
	Title:    "Records are deleted unread",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     "deleted",
	Cause:    "deleted-early",
	Needs:    check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("Records are deleted from the log before any consumer has received them. In traffic, that must "+
		"happen within %v of their acknowledgement. Or compaction removes acknowledged records before a group reads "+
		"them; that is a notice unless cleanup.policy has changed, or it misses the deletion of a key. For doctor, "+
		"the log of a topic that is not only compacted starts after the offset of a group: by more than %v offsets, "+
		"or past a record that doctor has seen. If the group was away, the finding stays after its return. A "+
		"history shows a commit that passes deleted offsets after an absence, such as one that exceeds the retention, or "+
		"far faster than the group reads.",
		guarantees.Fresh, consumerlag.Markers),
	Cases: []*check.Case{caseUnwanted, caseCompaction, caseUsualCompaction},
	Find:  findRecordsDeleted,
}

var (
	caseUnwanted = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("Their timestamps are right, and the traffic has no consumer of the partition."),
	}
	caseCompaction = &check.Case{
		Cause: "compacted-unread",
		When:  check.Doc("Compaction has removed the records."),
	}
	caseUsualCompaction = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The cleanup.policy has not changed, and the group misses no deletion of a key."),
	}
)

func findRecordsDeleted(q *check.Pass) {
	if q.Asked {
		commitsBeforeStart(q)
		addLosses(q)
		return
	}
	compactedUnread(q)
	deleted := func(l *guarantees.Log) guarantees.Damage {
		// Kafka Streams deletes what it has processed, and records-skipped counts what a group has passed.
		hasSkipped := func(r *guarantees.Reading) bool { return r.Skipped()[guarantees.Deleted].Records > 0 }
		if strings.HasSuffix(l.Partition.Topic, "-repartition") || slices.ContainsFunc(l.Readings(), hasSkipped) {
			return guarantees.Damage{}
		}
		return l.Deleted
	}
	for _, all := range signs.DamagedLogs(q, deleted) {
		f := signs.Damage(q, all, "%s deleted from %s soon after being written",
			words.RecordsWere(lists.Total(all, signs.Damaged.Size)), signs.DamagedPlaces(all))
		f.Say("The start of the log has passed them, and no consumer in the traffic had received them")
		isWanted := func(d signs.Damaged) bool {
			return d.Log.Ancient.Records > 0 || slices.ContainsFunc(d.Log.Readings(), isBehindStart)
		}
		if !slices.ContainsFunc(all, isWanted) {
			f.Is(caseUnwanted)
		}
	}
}

// compactedUnread adds the records that compaction has removed before a group got to them.
func compactedUnread(q *check.Pass) {
	for _, same := range signs.Readings.Of(q) {
		all := signs.DamagedReadings(same, func(r *guarantees.Reading) guarantees.Damage { return r.Compacted })
		all = lists.Where(all, func(d signs.Damaged) bool {
			isFollowing := d.Reading.Group != nil || d.Reading.WasPrompt // a capture at one broker can lack the group
			return isFollowing && !loadsTable(d.Reading)
		})
		if len(all) == 0 {
			continue // nothing was removed, or the consumer loads a table
		}
		f := signs.Damage(q, all, "compaction removed %s of %s before %s read them",
			words.Count(lists.Total(all, signs.Damaged.Size), "record"),
			signs.DamagedPlaces(all), signs.ReaderOf(same[0]))
		f.Is(caseCompaction)
		f.Say("They were acknowledged, but the responses to the consumer skip their offsets")
		i := slices.IndexFunc(q.Shifts, func(s model.Shift) bool {
			return strings.HasPrefix(s.To, f.Subject.Topic+", ") && strings.Contains(s.To, "cleanup.policy=")
		})
		if n := lists.Total(same, (*guarantees.Reading).MissedDeletions); n > 0 {
			f.Say("Among them, the traffic shows %s with no later record for the key, so the consumer keeps data that was deleted",
				words.Count(n, "tombstone"))
		} else if i < 0 {
			f.Is(caseUsualCompaction) // it is the purpose of such a topic
		}
		if i >= 0 {
			f.Say("%s changed the cleanup.policy of the topic %s",
				words.Capital(words.ClientName(q.Shifts[i].Client)), words.Moment(q.Shifts[i].Seen))
		}
	}
}

// loadsTable reports whether a new group reads what another group of its client has got before.
func loadsTable(r *guarantees.Reading) bool { return signs.FormerReading(r) != nil }

// commitsBeforeStart adds the groups whose committed offsets the start of the log has passed. A watch leaves out the groups that its last
// poll has missed, because they can have gone on for any time.
func commitsBeforeStart(q *check.Pass) {
	isBefore := func(u *model.Cursor) bool { return u.Lost() > 0 && (q.Window == 0 || !u.Group.Polled.IsOld(q.Round)) }
	for _, all := range signs.ByReader(q, isBefore) {
		u, p := all[0], all[0].Partition
		f := signs.Reads(q, check.SeenAt(u.Committed.Seen, p.Start.Seen), all,
			"%s {is|was} behind the start of the log on %s: up to %s deleted before it got that far",
			signs.Reader(u), signs.ReadPlaces(all), words.RecordsWere(lists.Total(all, (*model.Cursor).Lost)))
		headLoss(f, u, lists.Total(all, (*model.Cursor).Lost))
		f.Story = openLosses(all)
		f.Say("The committed offset in %s is %d, but the log starts at offset %d", p.Place, u.Committed.V, p.Start.V)
		f.Note("Deleted offsets cannot be read, so the count can include markers and aborted records")
		signs.SeeLag(q, f, u.Group)
	}
}

// isBehindStart reports whether a group has not reached the records that are left.
func isBehindStart(r *guarantees.Reading) bool {
	c := r.Commits.Offset
	return c.Known() && c.V >= 0 && c.V < r.Log.Partition.Start.V
}
