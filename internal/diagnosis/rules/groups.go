package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
)

func groupRules() []*rule {
	return []*rule{
		{
			name: "assignor-mismatch", severity: failure, cause: "assignor-mismatch", find: assignorMismatch, rows: true,
			errors: []string{"INCONSISTENT_GROUP_PROTOCOL"}, about: "A client cannot join because it has none of the assignors of the group.",
		},
		{
			name: "duplicate-instance-id", severity: failure, cause: "duplicate-instance-id", find: duplicateInstance, rows: true,
			errors: []string{"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID"}, about: "A static member is fenced, or replaced while it runs, or cannot join because its instance id is in use.",
		},
		{
			name: "mixed-subscriptions", severity: warning, cause: "mixed-subscriptions", find: mixedSubscriptions,
			about: "A member gets partitions of a topic that it does not subscribe to. It is a notice if the member leaves within 30 s.",
		},
		{
			name: "slow-poll", severity: warning, cause: "max-poll-exceeded", find: slowPoll,
			about: "A member leaves and names the poll timeout, or leaves after that time and goes on in the same process, or misses a rebalance " +
				"although it sends heartbeats. It is an error from the second time on.",
		},
		{
			name: "session-expired", severity: warning, cause: "session-timeout", find: sessionExpired, follows: []string{"slow-poll", nodeDown, "no-coordinator"},
			about: "The coordinator has removed a member whose process still runs. It is an error from the third time on.",
		},
	}
}

// members returns the former and the current members of a group.
func members(g *model.Group) []*model.Member { return slices.Concat(g.Former, g.Members()) }

func memberNames(all []*model.Member) string { return some(each(all, (*model.Member).Name)) }

func leftSeen(m *model.Member) model.Seen { return m.Left.Seen }

func assignorMismatch(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s cannot join group %s, because they have no assignor in common (%s)", describe(x.Client), x.Group, x.Error)
		g := q.Group(x.Group)
		if g == nil {
			continue
		}
		if i := slices.IndexFunc(g.Rejected, func(m *model.Member) bool { return m.Client == x.Client }); i >= 0 {
			f.say("It offers %s", cmp.Or(prose.List(g.Rejected[i].Assignors), "none"))
		}
		if g.Assignor.V != "" {
			f.say("The group of %s uses %s", memberNames(members(g)), g.Assignor.V)
		}
	}
}

func duplicateInstance(q *inquiry) {
	for _, all := range groupBy(q.failures(), func(x *model.Failure) string { return x.Group }) {
		v := &model.Evidence{}
		for _, x := range all {
			v.Merge(&x.Evidence)
		}
		x := all[0]
		clients, instance := each(all, func(x *model.Failure) string { return x.Client.Name() }), ""
		if g := q.Group(x.Group); g != nil {
			for _, m := range members(g) {
				if m.Client == x.Client {
					instance = cmp.Or(m.Instance, instance)
				}
			}
			instance = cmp.Or(g.Fenced, instance)
			clients = append(clients, each(where(members(g), func(m *model.Member) bool { return m.Instance == instance && m.Client != nil }), (*model.Member).Name)...)
		}
		f := q.add(v, x.Client, "two consumers of group %s have the same %s", x.Group, strings.TrimSpace("group.instance.id "+instance))
		f.Subject.Group = x.Group
		f.say("The coordinator refused one of them %s with %s. The clients are %s", howOften(v), x.Error, some(clients))
		if x.Error == "UNRELEASED_INSTANCE_ID" && x.Recovered && x.Longest < lasting {
			f.Severity = notice // the last instance had not left yet
		}
	}
	for _, g := range q.Groups() {
		oustedMembers(q, g)
	}
}

// oustedMembers finds static members that replace each other. Requests in versions without the
// instance id only get UNKNOWN_MEMBER_ID, after which the client takes its place back.
func oustedMembers(q *inquiry, g *model.Group) {
	all := where(g.Former, func(m *model.Member) bool { return m.Left.Ousted && m.Left.Returned })
	if len(all) == 0 || slices.ContainsFunc(q.failures(), func(x *model.Failure) bool { return x.Group == g.Name }) {
		return
	}
	v, m := seenAt(each(all, leftSeen)...), all[0]
	f := q.add(v, m.Client, "two consumers of group %s have the same group.instance.id %s", g.Name, m.Instance).in(g)
	same := where(members(g), func(o *model.Member) bool { return o.Instance == m.Instance })
	f.say("One fenced the other %s, which got UNKNOWN_MEMBER_ID and joined again. The clients are %s", howOften(v), memberNames(same))
}

// pollsSlowly reports whether a member lost its place because its application did not poll in time.
// Only the Java client says so. Others leave without a reason, but their process goes on.
func pollsSlowly(m *model.Member) bool {
	d := &m.Left
	switch {
	case d.How == model.Expired:
		// It learned of a rebalance, and was removed although its session had not ended.
		return d.Delay > 0 && d.Silence < cmp.Or(m.Session*9/10, 5*time.Second)
	case d.How != model.Left:
		return false
	case d.Reason != "":
		return strings.Contains(d.Reason, "poll timeout") || strings.Contains(d.Reason, "poll interval")
	}
	return (d.Returned || d.Refused) && (m.Rejoined.IsZero() || m.Poll > 0 && d.At.Sub(m.Rejoined) >= m.Poll*9/10)
}

func slowPoll(q *inquiry) {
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

func sessionExpired(q *inquiry) {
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

// identity is what the memberships of one program have in common.
func identity(m *model.Member) string {
	if m.Client != nil {
		return m.Name() + " " + m.Client.Host
	}
	return m.Name()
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

func rebalanceLoop(q *inquiry) {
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
		f.say("The rebalances took %s in all, and affected %s", duration(paused(g.Rebalances)), memberNames(others))
		if topics := others[0].Topics; len(m.Topics) > 0 && len(topics) > 0 && !slices.Equal(m.Topics, topics) {
			f.say("It reads %s, but the others read %s", some(m.Topics), some(topics))
		}
	}
}

func paused(all []*model.Rebalance) (sum time.Duration) {
	for _, r := range all {
		sum += r.Pause.To.Sub(r.Pause.From)
	}
	return sum
}

func idleMembers(q *inquiry) {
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
