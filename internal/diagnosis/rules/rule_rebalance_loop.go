package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var rebalanceLoop = &rule{
	name:     "rebalance-loop",
	severity: warning,
	cause:    "rebalance-loop",
	needs:    traffic.Messages,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, stuck, nodeDown},
	doc:      doc("The same program joins a group three times, one after the other, or four members stay for less than 5 s. It is a notice if the group has no other member."),
	find:     findRebalanceLoop,
}

func findRebalanceLoop(q *inquiry) {
	for _, g := range q.Groups() {
		all := returning(g)
		if all == nil || g.Protocol == model.ShareProtocol {
			continue
		}
		v, m := seenAt(each(all, func(m *model.Member) model.Seen { return m.Joined })...), all[0]
		f := q.add(v, m.Client, "%s keeps joining and leaving group %s, which rebalanced %s", "consumer "+memberNames(all), g.Name, times(g.RebalanceCount)).in(g)
		ended := where(all, func(m *model.Member) bool { return m.Left.Known() })
		stay := time.Duration(0)
		for _, m := range ended {
			stay += m.Left.At.Sub(m.Joined.At) / time.Duration(len(ended))
		}
		f.say("It joined %s, and stayed for %s on average", howOften(v), duration(stay))
		others := where(members(g), func(o *model.Member) bool { return !slices.Contains(all, o) })
		if len(others) == 0 {
			f.Severity = notice
			continue
		}
		f.say("The rebalances took %s in all, and affected %s", duration(g.Paused), memberNames(others))
		if topics := others[0].Topics; len(m.Topics) > 0 && len(topics) > 0 && !slices.Equal(m.Topics, topics) {
			f.say("It reads %s, but the others read %s", some(m.Topics), some(topics))
		}
	}
}

// returning returns the memberships of the program that has joined a group most often, one after
// the other. In a rolling restart, each program does so once, or next to others with its name.
func returning(g *model.Group) (most []*model.Member) {
	all := where(members(g), func(m *model.Member) bool { return m.Joined.Known() && m.Instance == "" })
	for _, same := range groupBy(where(all, func(m *model.Member) bool { return !m.Twin }), identity) {
		if len(same) >= 3 && len(same) > len(most) && same[len(same)-1].Joined.At.Sub(same[0].Joined.At) < time.Duration(len(same))*5*time.Minute {
			most = same
		}
	}
	brief := where(all, func(m *model.Member) bool {
		return m.Left.Known() && m.Left.At.Sub(m.Joined.At) < 5*time.Second && g.Heard.At.Sub(m.Left.At) > time.Second
	})
	if most == nil && len(brief) >= 4 {
		return brief
	}
	return most
}
