package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// HasOffset reports whether the group of a cursor is known to have committed an offset.
func HasOffset(u *model.Cursor) bool {
	_, ok := u.Offset()
	return ok
}

// Progress returns the committed offset of a group, or its position if it has never committed.
func Progress(u *model.Cursor) int64 {
	if u.HasOnlyPosition() {
		return u.Position.V
	}
	return u.Committed.V
}

// LagOf returns the lag of a cursor, which counts from its position if the group has never committed.
// It is 0 if it is unknown.
func LagOf(u *model.Cursor) int64 { return u.Reached().Lag }

// Waiting returns the part of the lag that has not been deleted, and is not known to be markers or aborted records.
func Waiting(u *model.Cursor) int64 { return u.Reached().Waiting.Most }

// CommitInterval returns how often the programs of a group commit by default, with the beginning of a sentence about that.
func CommitInterval(q *check.Pass, g *model.Group) (time.Duration, string) {
	const usual = 5 * time.Second
	if f := Roles.Of(q).Group(g).Framework; f != nil && f.Commits > 0 {
		return f.Commits, f.Name + " commits"
	}
	return usual, "Consumers commit"
}

// IsWithinInterval reports whether a group that has not moved for some time can be between two of its default commits.
func IsWithinInterval(q *check.Pass, u *model.Cursor, length time.Duration) bool {
	usual, _ := CommitInterval(q, u.Group)
	return u.Group.OnlyDescribed() && length < usual*3/2
}

// uncommitted has the cursors of each group for the selected partitions in which it lacks an offset.
var uncommitted = check.NewSign(func(q *check.Pass) map[*model.Group][]*model.Cursor {
	covered := lists.Where(q.Uncommitted(), func(u *model.Cursor) bool { return q.Covers(u.Partition.Topic) })
	return lists.IndexBy(covered, func(u *model.Cursor) *model.Group { return u.Group })
})

// WithUncommitted returns the cursors of a group in the order of their partitions, with those at the start of the log
// in place of missing offsets.
func WithUncommitted(q *check.Pass, g *model.Group, all []*model.Cursor) []*model.Cursor {
	if len(uncommitted.Of(q)[g]) == 0 {
		return all
	}
	all = append(lists.Where(all, HasOffset), uncommitted.Of(q)[g]...)
	slices.SortStableFunc(all, CompareCursors)
	return slices.CompactFunc(all, func(a, b *model.Cursor) bool { return a.Partition == b.Partition })
}
