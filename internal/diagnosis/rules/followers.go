package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// suspects returns the followers of a partition that were silent, or dropped out, while it delayed
// its producers.
func (q *inquiry) suspects(p *model.Partition) []int32 {
	from, to, leader := p.Delayed.First, p.Delayed.Last, q.delayer(p)
	return where(slices.Sorted(slices.Values(p.Replicas.V)), func(id int32) bool {
		if id == leader {
			return false
		}
		if slices.Contains(p.Dropped, id) && p.Shrunk.From.After(from) && p.Shrunk.From.Sub(to) < nearby {
			return true
		}
		n := q.Node(id)
		if n == nil {
			return false
		}
		overlaps := func(s model.Period) bool {
			return s.From.Before(from.Add(time.Second)) && s.To.Sub(from) > time.Second/2 || s.From.After(from) && s.From.Before(to.Add(-time.Second))
		}
		isAbsent := func(a *model.Absence) bool { return a.From.After(from) && a.From.Sub(to) < fencing }
		return slices.ContainsFunc(n.Silences, overlaps) || slices.ContainsFunc(n.Absences, isAbsent) || n.Fetched.Known() && to.Sub(n.Fetched.At) > time.Second
	})
}

// delayer returns the broker that a partition had as its leader while it delayed its producers.
func (q *inquiry) delayer(p *model.Partition) int32 {
	if n := q.NodeAt(p.DelayedAt); n != nil {
		return n.ID
	}
	return p.Leader.V
}
