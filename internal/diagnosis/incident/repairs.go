package incident

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// isStop reports whether a finding is a serious stop of a group.
func isStop(f *finding.Finding) bool {
	return slices.Contains(standstills, f.Rule) && f.Severity > finding.Notice && !f.Flow.IsAftermath
}

// linkRepairs gives each move of offsets to the stop at which its group had stood. Unless the round still has that stop, the
// move has ended the stop. The stop then stays in that form, and what is left of it is no new finding.
func linkRepairs(before, shown []*episode, r *Round) {
	isLinked := func(e *episode) bool { return e.hasRepaired } // a replay has a move in only one round
	for _, move := range slices.Concat(shown, lists.Where(before, isLinked)) {
		isItsStop := func(e *episode) bool { return move.hasRepaired && e.Finding == move.Parent && e.stop.Finding != nil }
		stop := cmp.Or(lists.Find(before, isItsStop), lists.Find(before, move.repairs))
		if stop == nil {
			continue
		}
		move.Parent = stop.Finding
		move.Steps = finding.Steps{}
		move.IsRepair = true
		move.hasRepaired = true
		isGone := !slices.Contains(shown, stop) && r.sightOf(stop.Finding) == Checked // some rounds only look for damage
		if isGone || !stop.isStopped {
			if !stop.isReplayed && stop.repairedAt.IsZero() {
				form := *stop.stop.Finding
				form.ID = stop.ID
				form.Parent = stop.Parent
				form.Flow.Peaks = stop.Flow.Peaks
				*stop.Finding = form
				stop.triage = stop.stop.triage
			}
			stop.repairedAt = move.Last
			stop.hasEnded = true
			stop.IsOver = true
		}
	}
}

// repairs reports whether a finding is a move of the offsets at which a group had stopped.
func (e *episode) repairs(o *episode) bool {
	if !slices.Contains(moves, "*/"+e.Cause) || o.stop.Finding == nil || o.Root() == e.Finding {
		return false
	}
	a, b := o.stop.Subject, e.Subject
	isThere := a.Group == b.Group && (a.Topic == b.Topic || slices.Contains(o.stop.Topics(), b.Topic))
	isThen := o.stop.First.Before(e.First) && (o.isOpen && o.repairedAt.IsZero() || e.First.Sub(o.seen) <= recoveryTime)
	return isThere && isThen
}

// linkDeliveries makes one incident of a stop of a share group that is over, and the deliveries that have failed during the
// stop.
func linkDeliveries(all []*episode) {
	for _, stop := range all {
		if stop.Parent != nil || !slices.Contains(standstills, stop.Rule) || !stop.isOver() {
			continue
		}
		e := lists.Find(all, stop.hasFailedIn)
		if e == nil {
			continue
		}
		isItsEnd := e.Kind == finding.Damage && e.Parent == nil && e.Last.Sub(stop.Last) <= recoveryTime
		if isItsEnd {
			e.Parent = stop.Finding
			e.Steps = finding.Steps{}
		} else {
			stop.Parent = e.Finding
			stop.Steps = e.Steps
		}
	}
}

// hasFailedIn reports whether another finding is about deliveries that have failed during a stop.
func (e *episode) hasFailedIn(o *episode) bool {
	isOfGroup := slices.Contains(failedDeliveries, "*/"+o.Cause) && o.Subject.Group == e.Subject.Group
	isThen := o.First.Sub(e.Last) <= recoveryTime && o.Last.After(e.First)
	return isOfGroup && isThen && o.Root() != e.Finding
}
