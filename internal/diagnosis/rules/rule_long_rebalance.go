package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var longRebalance = &rule{
	name:     "long-rebalance",
	severity: warning,
	cause:    "rebalance",
	needs:    traffic.Messages,
	asked:    aboutClients,
	doc:      doc("The coordinator reports a group with members as not stable for 15 s. It is a notice if that is all the time in which doctor has watched."),
	find:     findLongRebalance,
}

func findLongRebalance(q *inquiry) {
	const long = 15 * time.Second
	for _, g := range q.Groups() {
		s := &g.Status
		length := s.Rebalancing.Length(s.At)
		if s.Rebalancing.From.IsZero() || !s.Rebalancing.To.IsZero() || length < max(q.atMost(long), time.Second/2) {
			continue
		}
		f := q.add(seenAt(model.Seen{At: s.Rebalancing.From}, s.Seen), nil, "group %s has not been stable for %s", g.Name, duration(length)).in(g)
		if f.say("Its state is %s, and its members are %s", s.State, memberNames(g.Members())); length < long {
			f.Severity = notice
		}
	}
}
