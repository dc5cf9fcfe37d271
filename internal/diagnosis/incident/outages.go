package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
)

// This file lets the offset of a group set the time of its stops, whatever its members do before, between and after them.

// isOutage reports whether a finding is a serious stop that the judge has dated.
func (e *episode) isOutage() bool { return isStop(e.Finding) && e.Flow.IsState }

func (e *episode) isRejoining() bool { return slices.Contains(rejoinings, e.Rule) }

// isBesideStop reports whether a finding is the rejoining of a group that has a stop among the findings of an incident.
func (e *episode) isBesideStop(in []*episode) bool {
	isItsStop := func(o *episode) bool { return o.isOutage() && o.Subject.Group == e.Subject.Group }
	return e.isRejoining() && slices.ContainsFunc(in, isItsStop)
}

// separateOutages removes the links between the stops of a history and the rejoining that is more than a part of one.
// Link then adds the rejoining to the stop in which it lies, if there is one.
func separateOutages(all []*episode) {
	stops := lists.Where(all, func(e *episode) bool { return e.isOutage() && e.isReplayed })
	for _, loop := range lists.Where(all, (*episode).isRejoining) {
		effects := lists.Where(stops, func(stop *episode) bool { return stop.Parent == loop.Finding })
		for _, stop := range effects {
			isOther := func(o *episode) bool { return o.Last.Before(stop.First) || o.First.After(stop.Last) }
			isOutlasted := stop.isOver() && loop.Last.Sub(stop.Last) > recoveryTime
			// A record at the offset explains the rejoining, and not the other way round.
			if stop.NamesCause || isOutlasted || slices.ContainsFunc(effects, isOther) {
				stop.Parent = nil
			}
		}
		cause := lists.Find(stops, func(stop *episode) bool { return loop.Parent == stop.Finding })
		if cause != nil && !loop.accompanies(cause) {
			loop.Parent = nil
		}
	}
}
