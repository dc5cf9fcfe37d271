package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var idleMembers = &rule{
	name:     "idle-members",
	severity: warning,
	cause:    "idle-members",
	needs:    traffic.Messages,
	asked:    aboutClients,
	doc:      doc("A member has no partition for 10 s while its group has more members than partitions. It is a notice from 4 s on."),
	find:     findIdleMembers,
}

func findIdleMembers(q *inquiry) {
	for _, g := range q.Groups() {
		all := where(members(g), func(m *model.Member) bool {
			return m.Idle.To.Sub(m.Idle.From) >= q.atMost(4*time.Second) && m.Among > 1
		})
		if len(all) == 0 || g.Protocol == model.ShareProtocol {
			continue
		}
		m := slices.MaxFunc(all, func(a, b *model.Member) int { return cmp.Compare(a.Idle.Length(q.Now), b.Idle.Length(q.Now)) })
		partitions := 0
		for _, name := range m.Topics {
			if t := q.Topic(name); t != nil {
				partitions += t.Partitions.V
			}
		}
		if partitions == 0 || partitions >= m.Among && m.Idle.Length(q.Now) < q.atMost(30*time.Second) {
			continue // its topics are missing, or it waits for the next rebalance
		}
		v := seenAt(m.Assigned.Seen, model.Seen{At: m.Idle.From}, model.Seen{At: m.Idle.To})
		v.Count = 1
		f := q.add(v, m.Client, "group %s has members with no partition: %s", g.Name, memberNames(all)).in(g)
		f.say("It has %s for the %s of %s. %s had none for %s", count(m.Among, "member"), count(partitions, "partition"), some(m.Topics), m.Name(), duration(m.Idle.Length(q.Now)))
		if m.Idle.Length(q.Now) < q.atMost(10*time.Second) {
			f.Severity = notice
		}
	}
}
