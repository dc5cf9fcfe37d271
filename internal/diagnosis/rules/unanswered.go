package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// wasDropped returns a function that reports whether a request went into a connection that
// something between client and broker had forgotten. That either discards it or sends a reset.
func (q *inquiry) wasDropped(e *model.Endpoint) func(model.Unanswered) bool {
	return func(u model.Unanswered) bool {
		discarded := u.Waited >= time.Second && u.ClosedBy != capture.Broker
		reset := u.ClosedBy == capture.Broker && u.Waited < time.Second
		paused := slices.ContainsFunc(e.Pauses, func(p *model.Pause) bool { return p.From.Before(u.At.Add(time.Second)) && p.To.After(u.At) })
		if u.Quiet < 5*time.Second || paused || !reset && !discarded || u.ClosedBy == "" && u.Waited < 3*time.Second {
			return false
		}
		later, n := u.At.Add(min(u.Waited, 3*time.Second)), q.NodeAt(e)
		return e.Responses.Last.After(later) || discarded && n != nil && n.Fetched.At.After(later) // some clients never open another connection
	}
}
