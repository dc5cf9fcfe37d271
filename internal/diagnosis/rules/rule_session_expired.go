package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var sessionExpired = &rule{
	name:     "session-expired",
	severity: warning,
	cause:    "session-timeout",
	needs:    traffic.Messages,
	follows:  []*rule{slowPoll, nodeDown, noCoordinator},
	doc:      doc("The coordinator has removed a member whose process still runs. It is an error from the third time on."),
	find:     findSessionExpired,
}

func findSessionExpired(q *inquiry) {
	for _, g := range q.Groups() {
		all := where(g.Former, func(m *model.Member) bool { return m.Left.How == model.Expired && !pollsSlowly(m) })
		if len(all) == 0 {
			continue
		}
		v, m := seenAt(each(all, leftSeen)...), all[len(all)-1]
		f := q.add(v, m.Client, "the coordinator removed %s from group %s %s, although its process ran", memberNames(all), g.Name, howOften(v)).in(g)
		switch silence := m.Left.Silence; {
		case m.Session > 0 && silence >= m.Session*9/10:
			f.say("It sent no heartbeat for %s, and its session timeout is %s", duration(silence), duration(m.Session))
		case m.Session == 0 && silence >= 5*time.Second:
			f.say("It sent no heartbeat for %s", duration(silence))
		default:
			f.Cause = "member-removed"
			f.say("The capture shows no pause in its heartbeats that explains it")
		}
		if len(all) > 2 {
			f.Severity = failure
		}
	}
}
