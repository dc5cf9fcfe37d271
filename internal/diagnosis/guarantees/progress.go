package guarantees

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// advance notes a write that has succeeded, unless all its records are retries. It must precede store.
func (l *Log) advance(records []summary, x *exchange) {
	if len(l.writes.open) == 0 || records == nil || slices.ContainsFunc(records, l.book.contents.isFresh) {
		l.Topic.Advanced = x.At
	}
}

// isFresh reports whether a record is no retry of a write that has failed.
func (c *contents) isFresh(e summary) bool {
	known := c.current[e.hash]
	if known == nil {
		known = c.last[e.hash]
	}
	return known == nil || known.sent == 0 || known.isRecurring()
}

func (c *content) isRecurring() bool { return c.acked || c.common }

// Pending returns the number of records whose last attempt has failed, and that are not known to be stored.
func (l *Log) Pending() (n int64) {
	for _, a := range l.writes.open {
		if a.Fate != Unconfirmed {
			n += int64(a.open)
		}
	}
	return n
}

// OwnCommit returns the committed offset if a consumer in the traffic has committed it. Otherwise it is unknown.
func (r *Reading) OwnCommit() model.Value[int64] {
	if r.Commits.setBy != OwnCommit {
		return model.Value[int64]{}
	}
	return r.Commits.Offset
}

// HasUncommitted reports whether the traffic has had a record after the committed offset. The record at that offset
// does not count if the consumer commits the offsets of its last records instead of the next ones.
func (r *Reading) HasUncommitted() bool {
	from := max(r.Commits.Offset.V, r.Began.V)
	if r.Commits.isShort && r.Commits.Level == 0 {
		from++
	}
	return len(r.Log.stored.Within(Range{from, beyond}).without(r.Log.aborted)) > 0
}

// WaitedAtEnd returns the last time at which the consumer has asked for records, if the log had none for it.
func (r *Reading) WaitedAtEnd() time.Time {
	if !r.IsAttached() || r.Position.V < r.Log.visible.last {
		return time.Time{}
	}
	return r.Fetched()
}
