package model

import (
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
)

// Handover is the move of a partition from one member to another.
type Handover struct {
	From *Member
	At   time.Time // when the next member was first seen with the partition
}

// Until returns the latest time at which the former member can have had the partition.
func (h *Handover) Until() time.Time {
	if h.From.Left.Known() {
		return Earlier(h.At, h.From.Left.At)
	}
	return h.At
}

// handOver makes a described member the owner of a cursor.
func (c *Cluster) handOver(u *Cursor, m *Member, at time.Time) {
	former := u.lastOwner
	u.Owner = m
	u.lastOwner = m
	if former == nil || former == m {
		return
	}
	if h := u.Handover; h != nil && !u.Moved.After(h.At) && at.Sub(h.At) < consumerlag.Strict {
		return // the partition has only passed through the former member, which had no time to commit
	}
	u.Handover = &Handover{From: former, At: at}
	c.budget.Charge(bounded.SizeOf[Handover]())
}
