package finding

import (
	"cmp"
	"time"
)

// settled is the time after which a group has left a stop for a backlog, or a backlog for a stop. A crash loop does so more often.
const settled = 45 * time.Second

// phase is what a watch has last told about a flow: whether it stands still or falls behind.
type phase struct {
	isStanding bool
	left       time.Time // since when the flow has been in the other state, or zero
}

// phaseOf returns the phase that an event about a finding tells.
func phaseOf(f *Finding) phase { return phase{isStanding: f.Flow.IsStanding} }

// follow notes the form of a round, and reports whether the last event has been wrong for long.
func (p *phase) follow(f *Finding, now time.Time) (isOutdated bool) {
	if !f.Flow.IsState || f.Severity == Notice || f.Flow.IsStanding == p.isStanding {
		p.left = time.Time{}
		return false
	}
	p.left = cmp.Or(p.left, now)
	return now.Sub(p.left) >= settled
}
