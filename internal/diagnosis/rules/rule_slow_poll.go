package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var slowPoll = &rule{
	name:     "slow-poll",
	severity: warning,
	cause:    "max-poll-exceeded",
	needs:    traffic.Messages,
	doc: doc("A member leaves and names the poll timeout, or leaves after that time and goes on in the same process, or misses a rebalance " +
		"although it sends heartbeats. It is an error from the second time on."),
	find: findSlowPoll,
}

func findSlowPoll(q *inquiry) {
	for _, g := range q.Groups() {
		all := where(g.Former, pollsSlowly)
		if len(all) == 0 {
			continue
		}
		v, m := seenAt(each(all, leftSeen)...), all[len(all)-1]
		how := "left"
		if m.Left.How == model.Expired {
			how = "was removed from"
		}
		f := q.add(v, m.Client, "consumer %s of group %s takes too long between two polls, and %s the group %s", memberNames(all), g.Name, how, howOften(v)).in(g)
		if m.Left.How == model.Expired {
			f.say("It sent heartbeats, but did not join a rebalance in time")
		}
		if m.Poll > 0 {
			f.say("It allows itself %s (max.poll.interval.ms)", duration(m.Poll))
		}
		if m.Left.Reason != "" {
			f.say("Its own reason was: %s", m.Left.Reason)
		} else if m.Left.Returned {
			f.say("The same process joined again afterwards")
		}
		if refused := where(all, func(m *model.Member) bool { return m.Left.Refused }); len(refused) > 0 {
			f.say("Its commit was then refused %s, so those records are processed again", times(len(refused)))
		}
		if len(all) > 1 {
			f.Severity = failure
		}
	}
}
