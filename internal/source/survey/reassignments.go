package survey

import (
	"context"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

// controllerRest is the time without requests for a controller that has not responded. Brokers hold such
// requests until the timeout if the quorum has no leader, and that must not delay each round.
const controllerRest = time.Minute

// moves is the state that the search for reassignments needs.
type moves struct {
	controller int32    // with ZooKeeper, no other broker lists reassignments
	shrunk     []string // the topic of each partition with a replica that is not in sync
	timeout    obstacle
	timedOut   time.Time
}

// reassignments asks whether the replicas that are not in sync are new ones.
func (s *survey) reassignments(ctx context.Context) {
	m := &s.moves
	if !slices.ContainsFunc(m.shrunk, s.isSelected) {
		return
	}
	if time.Since(m.timedOut) < controllerRest {
		s.skip(ctx, moving, m.timeout)
		return
	}
	n := s.nodes[m.controller]
	if n == nil || !n.isReady() {
		n = s.any()
	}
	r, x, why := s.call(n, "ListPartitionReassignments", object{"topics": nil, "timeoutMs": 5000})
	if code := s.errorIn(r); code != "" {
		why = new(refusal(moving, n, code))
	}
	if why == nil {
		s.out.exchange(x)
		return
	}
	o := *why
	if o.kind == traffic.TimedOut || o.code == "REQUEST_TIMED_OUT" {
		o = obstacle{kind: traffic.Unreachable, node: -1, reason: "the controller did not respond to ListPartitionReassignments"}
		m.timeout = o
		m.timedOut = time.Now()
	}
	s.skip(ctx, moving, o)
}
