package inventory

import (
	"context"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/node/obstacle"
	"github.com/kscope/kscope/internal/source/survey/brokers"
	"github.com/kscope/kscope/internal/source/survey/gaps"
	"github.com/kscope/kscope/internal/traffic"
)

// controllerRest is the time without requests for a controller that has not responded. Brokers hold such
// requests until the timeout if the quorum has no leader, and that must not delay each poll.
const controllerRest = time.Minute

// moves is the state that the search for reassignments needs.
type moves struct {
	timeout  *obstacle.Obstacle
	timedOut time.Time
}

// askReassignments asks whether the replicas that are not in sync are new ones.
func (s *Stage) askReassignments(ctx context.Context, scope Scope) {
	m := &s.moves
	if !slices.ContainsFunc(scope.Shrunk, scope.IsSelected) {
		return
	}
	if time.Since(m.timedOut) < controllerRest {
		s.pool.Gaps.Skip(ctx, gaps.Reassignments, m.timeout)
		return
	}
	n := s.pool.Broker(scope.Controller) // with ZooKeeper, no other broker lists reassignments
	if n == nil || !n.IsReady() {
		n = s.pool.Any()
	}
	r, x, why := s.pool.Call(n, "ListPartitionReassignments", map[string]any{"topics": nil, "timeoutMs": 5000})
	if code := s.pool.ErrorIn(r); code != "" {
		why = brokers.Refusal(gaps.Reassignments, n, code)
	}
	if why == nil {
		s.pool.Pass(x)
		return
	}

	if why.Kind == traffic.TimedOut || why.Code == "REQUEST_TIMED_OUT" {
		why = obstacle.Unreachable("the controller did not respond to ListPartitionReassignments")
		m.timeout = why
		m.timedOut = time.Now()
	}
	s.pool.Gaps.Skip(ctx, gaps.Reassignments, why)
}
