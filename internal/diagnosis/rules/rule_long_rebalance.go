package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	longRebalanceTime  = 15 * time.Second
	leastRebalanceTime = time.Second / 2 // however briefly doctor has watched
)

var longRebalance = &rule{
	name:     "long-rebalance",
	title:    "A rebalance does not end",
	severity: warning,
	cause:    "rebalance",
	needs:    traffic.Messages,
	asked:    aboutClients,
	doc: doc("The coordinator reports a group with members as not stable for %v. It is a notice if that is so for most of a "+
		"shorter time in which doctor has watched.", longRebalanceTime),
	find: findLongRebalance,
}

func findLongRebalance(q *inquiry) {
	least := max(q.atMost(longRebalanceTime), leastRebalanceTime)
	for _, g := range q.Groups() {
		s := &g.Status
		length := s.Rebalancing.Length(s.At)
		if !isOngoing(s.Rebalancing) || length < least {
			continue // the group is stable, or may soon be
		}
		if s.State == notReadyState {
			continue // it waits for its topics, not for its members
		}
		v := seenAt(model.Seen{At: s.Rebalancing.From}, s.Seen)
		f := q.add(v, nil, "%s has been rebalancing for %s", groupName(g), duration(length)).in(g)
		f.say("The group is not stable: its state is %s, and its members are %s", s.State, memberNames(g.Members()))
		if length < longRebalanceTime {
			f.Severity = notice
		}
	}
}

// isOngoing reports whether a period has begun and not ended.
func isOngoing(p model.Period) bool { return !p.From.IsZero() && p.To.IsZero() }
