package sim

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// While their coordinator responds but cannot write, healthy members give up after some time, and keep joining again. The
// coordinator appends each attempt to its log. These records cannot be read before the partition accepts writes again.
const (
	rejoinAfter    = 74 * time.Second
	rejoinInterval = 3 * tick
)

// rejoin is an attempt of the members to join again.
type rejoin struct {
	at      time.Duration
	visible time.Duration // from when the log shows it
}

// findRejoins returns the attempts of the members, once the rosters are complete.
func (f *Flow) findRejoins() (all []rejoin) {
	refuses := func(s partitionState) bool { return s.serves && !s.accepts }
	for _, s := range f.cluster.spans(offsetsLayout(offsetsPartitionOf(f.group)), refuses) {
		for at := s.From + rejoinAfter; at < min(s.To, f.Length)-tick; at += rejoinInterval {
			if r := f.rosters[f.rosterAt(at)]; r.members > 0 && (r.died == 0 || f.timeOf(r.died) > at) {
				all = append(all, rejoin{at, s.To})
			}
		}
	}
	return all
}

// isRejoining reports whether the members have just tried to join again.
func (f *Flow) isRejoining(at time.Duration) bool {
	return slices.ContainsFunc(f.rejoins, func(r rejoin) bool { return Span{r.at, min(r.at+rejoinInterval, r.visible)}.has(at) })
}

// epochsOfRejoins returns by how much the attempts before a time have raised the generation, as far as that is visible at another time.
func (f *Flow) epochsOfRejoins(before, at time.Duration) int {
	n := len(lists.Where(f.rejoins, func(r rejoin) bool { return r.at < before && r.visible <= at }))
	if f.isClassic() {
		return n
	}
	return 2 * n
}

// pastRejoins returns the records of the attempts in a span. The members of a classic group stay, and the others leave and return.
func (f *Flow) pastRejoins(s Span) (all []traffic.GroupChange) {
	for _, r := range f.rejoins {
		if r.at < s.From || r.visible > s.To {
			continue
		}
		i := f.rosterAt(r.at)
		c := f.change(i, r.at, s.To)
		c.Generation++
		if !f.isClassic() {
			all = append(all, traffic.GroupChange{At: c.At, Protocol: c.Protocol, Generation: c.Generation, Left: f.memberIDs(i)})
			c.At, c.Generation = millis(r.at+tick), c.Generation+1
		}
		all = append(all, c)
	}
	return all
}
