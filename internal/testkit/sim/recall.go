package sim

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// renewal is the number of rounds after which a watch reads the history again.
const renewal = 20

// recall decides which rounds of a watch read the history, as package survey does.
type recall struct {
	flows    []*Flow
	cut      Cut
	rounds   int
	previous time.Duration // the time of the last round
	unsteady []*Flow       // whose members have changed since their history was read
}

// next returns the history of the round at a time, or nil.
func (p *recall) next(at time.Duration) *traffic.History {
	isDue := p.rounds%renewal == 0
	for _, f := range p.flows {
		isSuspect := p.rounds == 0 || f.mayBeMoved(p.previous, at)
		if isSuspect || f.rosterAt(p.previous) != f.rosterAt(at) {
			p.unsteady = lists.AppendNew(p.unsteady, f)
		}
		isDue = isDue || isSuspect
	}
	p.rounds++
	p.previous = at
	if !isDue || p.unsteady == nil {
		return nil
	}
	h := history(p.unsteady, inquiry{Span: Span{max(at-Lead, 0), at}, Cut: p.cut})
	p.unsteady = nil
	return h
}

// mayBeMoved reports whether two polls suggest that a tool has set offsets between them: all members are new, or an offset
// has changed in an empty group, or one has gone back.
func (f *Flow) mayBeMoved(from, to time.Duration) bool {
	before, now := f.rosters[f.rosterAt(from)], f.rosters[f.rosterAt(to)]
	if now.members > 0 && now.joined != before.joined {
		return true
	}
	old, offsets := f.committed.row(f.tickAt(from)), f.committed.row(f.tickAt(to))
	if f.Members > 0 && now.members == 0 && !slices.Equal(old, offsets) {
		return true
	}
	for i, offset := range offsets {
		if offset < old[i] {
			return true
		}
	}
	return false
}
