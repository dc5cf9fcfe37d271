package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var mixedSubscriptions = &rule{
	name:     "mixed-subscriptions",
	severity: warning,
	cause:    "mixed-subscriptions",
	needs:    traffic.Messages,
	asked:    aboutClients,
	doc:      doc("A member gets partitions of a topic that it does not subscribe to. It is a notice if the member leaves within 30 s."),
	find:     findMixedSubscriptions,
}

func findMixedSubscriptions(q *inquiry) {
	for _, g := range q.Groups() {
		all := where(members(g), func(m *model.Member) bool { return unwanted(m) != nil })
		if len(all) == 0 || g.Protocol != model.ClassicProtocol || g.Assignor.V == "stream" {
			continue
		}
		m := all[len(all)-1]
		f := q.add(seenAt(m.Assigned.Seen, m.Heard), m.Client, "the members of group %s subscribe to different topics, and %s got %s, which it does not read",
			g.Name, m.Name(), places(unwanted(m))).in(g)
		f.say("It subscribes to %s", some(m.Topics))
		if others := where(members(g), func(o *model.Member) bool { return len(o.Topics) > 0 && !slices.Equal(o.Topics, m.Topics) }); len(others) > 0 {
			f.say("%s subscribes to %s", others[0].Name(), some(others[0].Topics))
		}
		if !slices.ContainsFunc(all, func(m *model.Member) bool { return m.Heard.At.Sub(m.Assigned.At) >= 30*time.Second || !m.Left.Known() }) {
			f.Severity = notice // a deployment has changed the topics
		}
	}
}

// unwanted returns the partitions of a member whose topics it does not subscribe to.
func unwanted(m *model.Member) []model.Place {
	if len(m.Topics) == 0 || m.Assigned.At.Before(m.Rejoined) {
		return nil
	}
	return where(m.Assigned.V, func(p model.Place) bool { return !m.Topics.Has(p.Topic) })
}
