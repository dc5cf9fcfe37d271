package groups

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var StartsAtLatest = &check.Rule{
	Name:     "starts-at-latest",
	Title:    "A new group ignores earlier records",
	Severity: check.Notice,
	Kind:     finding.Harm,
	Cause:    "starts-at-latest",
	Needs:    check.Requests,
	OrNeeds:  check.Members | check.Commits | check.Backlogs,
	Doc: check.Doc("A group has no offset for a partition with records, and begins at its end. " +
		"Doctor infers that if its member commits other partitions, but never the old records of that one."),
	Cases: []*check.Case{caseNewPartition},
	Find:  findStartsAtLatest,
}

var caseNewPartition = &check.Case{
	Severity: check.Warning, Cause: "new-partitions-skipped",
	When: check.Doc("The partition or its first record is newer than the first one that the group has received, or the " +
		"group has long read and committed only lower ones."),
}

func findStartsAtLatest(q *check.Pass) {
	for _, all := range signs.ByGroup.Of(q) {
		waitsAtEnd(q, all[0].Group, all)
	}
	older := func(u *model.Cursor) int64 { return u.StartedAtEnd.V - u.Partition.Start.V }
	for _, all := range signs.ByReader(q, func(u *model.Cursor) bool { return older(u) > 0 && !hasReadBefore(q, u) }) {
		v := check.Merged(all, func(u *model.Cursor) *model.Evidence {
			return check.SeenAt(u.Committed.Seen, u.StartedAtEnd.Seen)
		})
		v.Count = int64(len(v.Exchanges))
		missed := words.Count(lists.Total(all, older), "older record")
		if slices.ContainsFunc(all, func(u *model.Cursor) bool { return !u.Partition.Start.Known() }) {
			missed = "up to " + missed
		}
		f := signs.Reads(q, v, all, "%s started at the end, and {misses|missed} %s", signs.Reader(all[0]), missed)
		f.Say("The group had no committed offset for %s, so the consumer asked for the latest one", signs.ReadPlaces(all))
		if t := q.TopicNamed(all[0].Partition.Topic); wasAdded(q, all[0], t) ||
			slices.ContainsFunc(all, lists.With(q, beganLater)) {
			f.Is(caseNewPartition)
			f.Retitle("%s skipped %s in the new partitions of %s",
				signs.Reader(all[0]), strings.Replace(missed, "older ", "", 1),
				words.Quoted(t.Name))
		}
		signs.MoveToStart(q, f, all, "reads the older records, and all later ones again")
	}
}

// hasReadBefore reports whether a group had been reading the partition at whose end it began. Then records-skipped has the count.
func hasReadBefore(q *check.Pass, u *model.Cursor) bool {
	r := q.Book.ReadingOf(u)
	if r == nil {
		return false
	}
	return r.FirstReceived.Known() && r.FirstReceived.At.Before(u.StartedAtEnd.At) ||
		r.Skipped()[guarantees.CommitLost].Records > 0
}

// wasAdded reports whether a group had received records of a topic before that got the partition of a cursor.
func wasAdded(q *check.Pass, u *model.Cursor, t *model.Topic) bool {
	grown := t.Grown.At
	if !t.Grown.Known() { // a capture that begins late lacks the former number
		grown = u.StartedAtEnd.At.Add(-signs.Settled)
	}
	old := lists.Where(signs.GroupReadings.Of(q)[u.Group], func(r *guarantees.Reading) bool {
		return signs.ReadingPlace(r).Topic == t.Name && r.FirstReceived.Known() && r.FirstReceived.At.Before(grown)
	})
	isUnlike := func(r *guarantees.Reading) bool {
		return r.Commits.All == 0 || signs.ReadingPlace(r).Index > u.Partition.Index
	}
	return len(old) > 0 && (t.Grown.Known() || !slices.ContainsFunc(old, isUnlike))
}

// beganLater reports whether a partition got its very first record while its group was reading others, as that of a new topic does.
func beganLater(q *check.Pass, u *model.Cursor) bool {
	l := q.Book.Log(u.Partition)
	if l == nil || !l.WasAcknowledged(0) {
		return false
	}
	age, _ := u.Partition.Age(0, q.Now)
	isEarlier := func(r *guarantees.Reading) bool {
		return r.FirstReceived.Known() && q.Now.Sub(r.FirstReceived.At) > age
	}
	return slices.ContainsFunc(signs.GroupReadings.Of(q)[u.Group], isEarlier)
}

// waitsAtEnd adds the quiet partitions with old records but no offset, whose members keep up with others.
func waitsAtEnd(q *check.Pass, g *model.Group, all []*model.Cursor) {
	uncommitted := lists.Where(signs.WithUncommitted(q, g, all), func(u *model.Cursor) bool { return u.FromStart })
	if uncommitted == nil {
		return // it has an offset in each partition
	}
	isBehind := func(u *model.Cursor) bool { return signs.WaitOf(q, u).Duration >= signs.RareCommitTime }
	if !signs.IsSettled(q, g, signs.StallTime) || slices.ContainsFunc(all, isBehind) {
		return // their turn may still come
	}
	all = lists.Where(uncommitted, func(u *model.Cursor) bool {
		age, _ := u.TimestampAge(q.Now)
		isOld := age >= signs.RareCommitTime && u.Meant() == 0
		return isOld && signs.MovesOthers(q, u)
	})
	if all == nil {
		return
	}
	f := signs.Reads(q, check.SeenAt(model.Seen{At: g.StableSince()}, g.Polled), all,
		"%s seems to have started at the end of %s, and misses up to %s",
		words.GroupName(g), signs.ReadPlaces(all), words.Count(lists.Total(all, signs.Waiting), "older record"))
	age, _ := all[0].TimestampAge(q.Now)
	f.Say("It commits other partitions, but has no offset there, although the first record is %s old", words.Duration(age))
}
