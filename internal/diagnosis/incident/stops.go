package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

// joinStops makes one incident of the groups that have stopped at the same time without a known cause. Something that
// they share is more likely than a fault of each.
func joinStops(q *check.Pass, heads []*item) []*item {
	stops := lists.Where(heads, isUnexplainedStop)
	slices.SortStableFunc(stops, func(a, b *item) int { return stopOf(a).Compare(stopOf(b)) })
	for len(stops) > 0 {
		var groups []string
		n := 0
		for ; n < len(stops) && stopOf(stops[n]).Sub(stopOf(stops[0])) <= stopTime; n++ {
			groups = lists.AppendNew(groups, stops[n].Subject.Group)
		}
		if len(groups) < leastTogether {
			stops = stops[1:]
			continue
		}
		stops[0].lead(q, stops[1:n], groups)
		stops = stops[n:]
	}
	return lists.Where(heads, func(f *item) bool { return f.parent == nil })
}

// isUnexplainedStop reports whether a finding is about a whole flow that has stopped at a known time.
func isUnexplainedStop(f *item) bool {
	if s := f.Standing; s != nil {
		isTimed := s.IsWhole && !s.AtLeast
		return s.State == flow.Stopped && isTimed && f.HasUsualCause()
	}
	return sharedStalls.selects(f) && f.Silence > 0 && f.Severity > finding.Notice // it has ended
}

func stopOf(f *item) time.Time {
	if f.Standing != nil {
		return f.Standing.Since
	}
	return f.First
}

// lead makes the first of some stops the head of their incident.
func (f *item) lead(q *check.Pass, others []*item, groups []string) {
	c, _ := q.Causes.ByID("shared-outage")
	f.isShared, f.Cause, f.Remedy, f.Risky = true, c.ID, c.Remedy(cause.Unknown), nil
	f.Say("%s stopped within %s of each other, so they probably wait for the same thing",
		words.Some(lists.Each(groups, words.Quoted)), words.Duration(stopOf(others[len(others)-1]).Sub(stopOf(f))))
	for _, other := range others {
		effects := other.effects
		other.effects, other.Remedy, other.Risky = nil, f.Remedy, nil
		f.adopt(other)
		f.effects = append(f.effects, effects...)
	}
}
