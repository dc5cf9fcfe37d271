package rules

import (
	"fmt"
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

func stalled(q *inquiry) {
	stoppedFetching(q)
	for _, all := range q.byReader(func(u *model.Cursor) bool { return q.stalledFor(u) > 0 && !q.isStuck(u) }) {
		u, sum := all[0], int64(0)
		for _, o := range all {
			lag, _ := o.Lag()
			if o.Committed.V < 0 {
				lag = backlog(o)
			}
			sum += lag
		}
		from, _ := progress(u)
		length := q.stalledFor(u)
		v := seenAt(u.Committed.Seen, u.Partition.End.Seen)
		v.First, v.Last = active(u).Add(-length), active(u)
		f := q.reads(v, all, "%s makes no progress: it is stuck at offset %d of %s for %s, with a lag of %s",
			reader(u), from, u.Partition.Place, duration(length), count(sum, "record"))
		if len(all) > 1 {
			f.say("That is the lag of %s together", places(each(all, cursorPlace)))
		}
		if u.Owner != nil {
			f.say("The partition is assigned to %s, which stayed in the group", u.Owner.Name())
		}
		f.deleted(all)
		if usual, who := commitInterval(u.Group); mayStillCommit(u, length) {
			f.Severity, f.Remedy = notice, "Watch it for longer."
			f.Text = fmt.Sprintf("Group %s has stayed at offset %d of %s for %s, with a lag of %s", u.Group.Name, u.Committed.V, u.Partition.Place, duration(length), count(sum, "record"))
			f.say("It may be stuck, or only between two commits. %s commit every %.0f s by default", who, usual.Seconds())
		}
	}
}
