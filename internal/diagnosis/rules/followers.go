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

func slowFollower(q *inquiry) {
	delayed := q.partitions(func(p *model.Partition) bool { return p.Delayed.Count > 0 && len(p.Replicas.V) != 1 })
	named := where(delayed, func(p *model.Partition) bool { return len(q.suspects(p)) > 0 })
	var stalled []int32
	for _, same := range groupBy(named, func(p *model.Partition) string { return ids(q.suspects(p)) }) {
		suspects := q.suspects(same[0])
		f := q.delays(same, "the stalled follower on broker "+ids(suspects), func(p *model.Partition) time.Duration { return p.Delay }).on(ids(suspects))
		if n := q.Node(suspects[0]); n != nil && len(suspects) == 1 {
			f.outage = &outage{Period: model.Period{From: f.First, To: f.Last}, node: n}
		}
		if led := where(delayed, func(p *model.Partition) bool { return slices.Contains(suspects, q.delayer(p)) }); len(led) > 0 {
			f.say("That broker was also slow as the leader of %s", places(each(led, placeOf)))
		}
		stalled = append(stalled, suspects...)
	}
	// A request without a response may not even have reached the leader.
	others := where(delayed, func(p *model.Partition) bool {
		return p.AckDelay >= 3*time.Second && p.Replicas.Known() && !slices.Contains(stalled, q.delayer(p)) && len(q.suspects(p)) == 0
	})
	if len(others) > 0 {
		f := q.delays(others, "its followers", func(p *model.Partition) time.Duration { return p.AckDelay })
		f.say("The capture does not show which replica was slow; %s has broker %s", others[0].Place, ids(others[0].Replicas.V))
	}
}

// delays adds a finding about partitions whose producers have waited for somebody.
func (q *inquiry) delays(all []*model.Partition, who string, delay func(*model.Partition) time.Duration) *entry {
	v, longest := &model.Evidence{}, time.Duration(0)
	for _, p := range all {
		v.Merge(&p.Delayed)
		longest = max(longest, delay(p))
	}
	f := q.add(v, nil, "writes with acks=all to %s waited up to %s for %s", places(each(all, placeOf)), duration(longest), who)
	f.about(each(all, placeOf)).say("%s took a second or more. The leader responds when all replicas in sync have the records", count(v.Count, "request"))
	return f
}
