package model

import (
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

// Backlog has the fields of a [traffic.Backlog] in less memory. The backlogs of the cursors that keep up differ only in three
// fields, so they share all others.
type Backlog struct {
	Offset, Read   int64
	Written        time.Time
	*sharedBacklog // nil if the backlog is unknown
}

// sharedBacklog has the other fields of a Backlog. It never changes.
type sharedBacklog traffic.Backlog

func (b *Backlog) isKnown() bool { return b.sharedBacklog != nil }

// Whole returns a copy that outlasts the round. It returns nil for a nil backlog.
func (b *Backlog) Whole() *traffic.Backlog {
	if b == nil {
		return nil
	}
	v := traffic.Backlog(*b.sharedBacklog)
	v.Offset, v.Read, v.Written = b.Offset, b.Read, b.Written
	return &v
}

// backlogs copies the backlogs of a round.
type backlogs struct {
	*traffic.Round
	shared map[sharedBacklog]*sharedBacklog
	last   *sharedBacklog // neighbors mostly have the same one
}

// after returns the backlog after an offset of a partition, which can be unknown.
func (all *backlogs) after(p *Partition, offset int64) Backlog {
	return all.copyOf(all.Backlog(p.Topic, p.Index, offset))
}

// copyOf returns the copy of a backlog, which may be nil.
func (all *backlogs) copyOf(v *traffic.Backlog) Backlog {
	if v == nil {
		return Backlog{}
	}
	others := sharedBacklog(*v)
	others.Offset, others.Read, others.Written = 0, 0, time.Time{}
	if all.last == nil || *all.last != others {
		all.last = all.shared[others]
	}
	if all.last == nil {
		all.last = new(others)
		all.shared[others] = all.last
	}
	return Backlog{v.Offset, v.Read, v.Written, all.last}
}

func backlogsOf(r *traffic.Round) *backlogs {
	return &backlogs{Round: r, shared: map[sharedBacklog]*sharedBacklog{}}
}

// Backlog returns the backlog after the committed offset, or nil if that is unknown. The next round overwrites it.
func (u *Cursor) Backlog() *Backlog {
	b := &u.backlog
	if b.isKnown() && b.Offset == u.Committed.V && (u.FromStart || u.Committed.Known()) {
		return b
	}
	return nil
}
