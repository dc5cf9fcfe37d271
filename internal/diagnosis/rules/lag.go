package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// markers is the lag that a consumer at the end can have: transactions end with a control record.
const markers = 2

// LagTimeText returns for how long the oldest record of a cursor has waited, or "" if none does.
func LagTimeText(u *model.Cursor, now time.Time) string {
	switch age, exact := u.LagTime(now); {
	case age < 100*time.Millisecond:
		return ""
	case exact:
		return duration(age)
	default:
		return "at least " + duration(age)
	}
}

// active returns the last sign that somebody reads with a cursor.
func active(u *model.Cursor) time.Time {
	if m := u.Owner; m != nil && m.Heard.Known() && m.Left.Known() {
		return m.Left.At
	}
	return u.Group.Heard.At
}

// progress returns the committed offset of a group, or its position if it has never committed, and
// since when it is there. The offset is negative if it is unknown.
func progress(u *model.Cursor) (offset int64, since time.Time) {
	switch {
	case !u.Committed.Known():
		return -1, since
	case u.Committed.V < 0 && u.Position.Known():
		return u.Position.V, u.Position.At
	}
	return u.Committed.V, u.Moved
}

// backlog returns the records that wait for a group, also if it has never committed.
func backlog(u *model.Cursor) int64 {
	if from, _ := progress(u); from >= 0 && u.Committed.V < 0 {
		return u.Partition.End.V - from
	}
	return waiting(u)
}

// stalledFor returns for how long a group has had a member without moving its offset, while records
// waited. It is 0 if that is normal for the group.
func (q *inquiry) stalledFor(u *model.Cursor) time.Duration {
	from, moved := progress(u)
	if backlog(u) <= markers || u.Group == nil || len(q.IDs) > 1 {
		return 0
	}
	if u.Owner == nil && u.Commits.Count == 0 && !u.Position.Known() && u.Client == nil {
		return 0 // the group may no longer read the topic
	}
	until := active(u)
	age, _ := u.Partition.Age(from, until)
	length, least := min(until.Sub(moved), age), 15*time.Second
	switch {
	case u.Group.OnlyDescribed():
		length, least = min(length, u.Committed.At.Sub(u.Moved)), q.atMost(least)
		if u.Commits.Count > 1 {
			least = max(least, 3*u.Commits.Span()/time.Duration(u.Commits.Count-1))
		}
	case u.Commits.Count > 1:
		least = max(least, 4*u.Commits.Span()/time.Duration(u.Commits.Count-1))
	case until.Sub(u.Delivered.At) < least: // it still reads, and may commit once a minute
		least = 150 * time.Second
	}
	if length < least {
		return 0
	}
	return length
}
