package apps

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// fatalTime is the time from a record to the end of the instance that fails on it.
const fatalTime = 2 * time.Second

var StreamsDied = &check.Rule{
	Name:     "streams-died",
	Title:    "Kafka Streams has crashed",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "streams-record-failed",
	Role:     check.RoleDependent,
	Needs:    check.Requests,
	Doc: check.Doc("The last instance of a Streams application ends within %v after it has taken records, and does not "+
		"commit them. Records arrive for %v more, or it has left older ones uncommitted too.",
		fatalTime, signs.AbandonedTime),
	Cases: []*check.Case{casePartCommitted},
	Find:  findStreamsDied,
}

var casePartCommitted = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("The instance has committed a part of the records."),
}

func findStreamsDied(q *check.Pass) {
	for _, g := range applications.Of(q) {
		m, ended := lastToEnd(g)
		if m == nil {
			continue // an instance still runs
		}
		own := lists.Where(signs.GroupCursors.Of(q)[g], func(u *model.Cursor) bool {
			return u.Owner == m && u.Delivered.Known()
		})
		all := lists.Where(own, func(u *model.Cursor) bool { return ended.Sub(u.Delivered.At) < fatalTime && isTaken(u) })
		if len(all) == 0 {
			continue // it has committed its last records
		}
		u := slices.MaxFunc(all, func(a, b *model.Cursor) int { return a.Delivered.At.Compare(b.Delivered.At) })
		hasCommitted := slices.ContainsFunc(own, func(o *model.Cursor) bool { return o.Commits.Last.After(u.Delivered.At) })
		first := firstUncommitted(u)
		age, _ := u.Partition.Age(first, ended)
		newest, _ := u.Partition.Age(u.Partition.End.V-1, q.Now)
		isAbandoned := q.Now.Sub(ended)-newest >= signs.AbandonedTime
		isDirty := min(age, ended.Sub(u.Moved)) >= fatalTime && failedLeader(g) == nil
		if !isAbandoned && (!isDirty || hasCommitted) {
			continue // a stop in order can have crossed the record, or left it in its buffer
		}
		f := addDeath(q, m, u, first, ended)
		if hasCommitted {
			f.Is(casePartCommitted)
			f.Say("It committed earlier ones shortly before, so it has failed on one of these, or was stopped in order")
		} else {
			f.Say("A stop in order commits first, so the instance has probably failed on one of them, or was killed")
		}
		f.Note("The traffic has no other instance in the %s since", words.Duration(q.Now.Sub(ended)))
	}
}

func addDeath(q *check.Pass, m *model.Member, u *model.Cursor, first int64, ended time.Time) *check.Draft {
	last := signs.Record{Place: u.Partition.Place, Offset: u.Delivered.V - 1}
	f := signs.Reads(q, check.SeenAt(u.Delivered.Seen, model.Seen{At: ended}), []*model.Cursor{u},
		"%s stopped at %s (lag %s)",
		applicationName(u.Group), signs.Record{Place: last.Place, Offset: first}, words.Number(u.Partition.End.V-first))
	f.Say("Its thread %s got the records up to offset %d, and ended %s later without committing them",
		words.MemberName(m), last.Offset, words.Duration(ended.Sub(u.Delivered.At)))
	signs.SeeRecord(f, last)
	signs.SeeLag(q, f, u.Group)
	return f
}

// isTaken reports whether an application has taken records after its committed offset. Only then does the Java client ask for more.
func isTaken(u *model.Cursor) bool {
	return u.Position.V >= u.Delivered.V && u.Unread(firstUncommitted(u)) < u.Delivered.V
}

// lastToEnd returns the member of a group that has ended last, or nil if one still runs.
func lastToEnd(g *model.Group) (last *model.Member, ended time.Time) {
	for _, m := range signs.Members(g) {
		at := m.Closed
		if m.Left.How == model.Left {
			at = m.Left.At
		}
		if at.IsZero() && !m.Left.Known() {
			return nil, time.Time{}
		}
		if at.After(ended) {
			last, ended = m, at
		}
	}
	return last, ended
}
