package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var memberDied = &rule{
	name:     "member-died",
	severity: notice,
	cause:    "member-died",
	needs:    traffic.Messages,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, rebalanceLoop, stuck, nodeDown},
	doc:      doc("A member stops without leaving its group, and is removed after its session timeout. It is a warning if the same program does so again."),
	find:     findMemberDied,
}

func findMemberDied(q *inquiry) {
	for _, g := range q.Groups() {
		all := where(g.Former, func(m *model.Member) bool { return died(g, m) })
		if len(all) == 0 {
			continue
		}
		v, m := seenAt(each(all, leftSeen)...), all[len(all)-1]
		f := q.add(v, m.Client, "consumer %s of group %s stopped without leaving the group, %s", memberNames(all), g.Name, howOften(v)).in(g)
		f.say("It crashed, was killed, or lost its network")
		if len(m.Assigned.V) > 0 {
			f.say("No member read %s for %s, until its session timed out", places(slices.Clone(m.Assigned.V)), duration(m.Left.Silence))
		}
		if len(groupBy(all, identity)) < len(all) && !m.Twin {
			f.Severity = warning
		}
	}
}

// died reports whether a member whose requests the traffic has was gone without leaving. Static
// members and Kafka Streams stop in this way on purpose.
func died(g *model.Group, m *model.Member) bool {
	return m.Left.How == model.Vanished && m.Client != nil && m.Heard.Known() && m.Instance == "" && g.Assignor.V != "stream" &&
		g.Protocol != model.StreamsProtocol && m.Left.Silence >= cmp.Or(m.Session*9/10, 5*time.Second)
}
