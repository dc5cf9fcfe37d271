package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// notFetching returns the member that has a cursor, and for how long it has stayed in its group
// without a Fetch. Consumers keep fetching while they wait for records, so that needs no lag,
// which traffic without the producers cannot show. The time is 0 if that is normal for the group.
func (q *inquiry) notFetching(u *model.Cursor) (*model.Member, time.Duration) {
	if u.Group == nil || u.Client == nil || u.Commits.Count < 2 || !u.Client.LastFetch.Known() {
		return nil, 0
	}
	last, usual := u.Client.LastFetch.At, u.Commits.Span()/time.Duration(u.Commits.Count-1)
	since, least := last, max(15*time.Second, 4*usual)
	if u.Moved.After(since) {
		since = u.Moved
	}
	// It may have lost its partitions, or read them from a broker that the traffic lacks.
	changed := u.Partition.Leader.At.After(last) && slices.ContainsFunc(q.LeaderChanges, func(c model.LeaderChange) bool { return c.Place == u.Partition.Place })
	if u.Group.Heard.At.Sub(since) < least || last.Sub(u.Delivered.At) > least || changed {
		return nil, 0
	}
	for _, m := range u.Group.Members() {
		if m.Client == u.Client && m.Heard.At.Sub(since) >= least && m.Rejoined.Before(u.Delivered.At) && m.Assigned.At.Before(u.Delivered.At) {
			return m, m.Heard.At.Sub(last)
		}
	}
	return nil, 0
}

// stoppedFetching adds the stalled groups of which the traffic shows no lag.
func stoppedFetching(q *inquiry) {
	lagging := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		lagging[u.Group] = lagging[u.Group] || q.stalledFor(u) > 0
		m, _ := q.notFetching(u)
		return m != nil
	})
	type key struct {
		group  *model.Group
		client *model.Client
	}
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !lagging[u.Group] }), func(u *model.Cursor) key { return key{u.Group, u.Client} }) {
		u := same[0]
		m, length := q.notFetching(u)
		f := q.reads(seenAt(u.Client.LastFetch, m.Heard), same, "%s makes no progress on %s: %s has not fetched for %s",
			reader(u), places(each(same, cursorPlace)), m.Name(), duration(length))
		f.say("It got records until then, and still sends heartbeats, so it is blocked or paused. It is stuck at offset %d of %s", u.Committed.V, u.Partition.Place)
	}
}

// deserted adds the groups whose last member has left while records keep arriving.
func deserted(q *inquiry) {
	const long = 15 * time.Second
	all := q.cursors(func(u *model.Cursor) bool {
		if u.Group == nil || u.Group.Deserted() == nil || u.Group.Status.Known() || waiting(u) <= markers || len(q.IDs) > 1 {
			return false
		}
		left := u.Group.Deserted().Left.At
		age, _ := u.Partition.Age(u.Partition.End.V-1, q.Now)
		return u.Committed.At.Sub(left) < time.Second && q.Now.Add(-age).Sub(left) >= long
	})
	for _, same := range groupBy(all, func(u *model.Cursor) *model.Group { return u.Group }) {
		g, sum := same[0].Group, int64(0)
		for _, u := range same {
			sum += waiting(u)
		}
		m := g.Deserted()
		f := q.reads(seenAt(m.Left.Seen, same[0].Partition.End.Seen), same, "group %s has no members, but a lag of %s on %s", g.Name, count(sum, "record"), places(each(same, cursorPlace)))
		f.Severity = notice
		f.say("Its last member, %s, left %s. The traffic has no other one in the %s since", m.Name(), moment(m.Left.Seen), duration(q.Now.Sub(m.Left.At)))
	}
}

// unwanted returns the partitions of a member whose topics it does not subscribe to.
func unwanted(m *model.Member) []model.Place {
	if len(m.Topics) == 0 || len(m.Topics) == model.MaxListed || m.Assigned.At.Before(m.Rejoined) {
		return nil
	}
	return where(m.Assigned.V, func(p model.Place) bool { return !slices.Contains(m.Topics, p.Topic) })
}

func mixedSubscriptions(q *inquiry) {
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

// died reports whether a member whose requests the traffic has was gone without leaving. Static
// members and Kafka Streams stop in this way on purpose.
func died(g *model.Group, m *model.Member) bool {
	return m.Left.How == model.Vanished && m.Client != nil && m.Heard.Known() && m.Instance == "" && g.Assignor.V != "stream" &&
		g.Protocol != model.StreamsProtocol && m.Left.Silence >= cmp.Or(m.Session*9/10, 5*time.Second)
}

func membersDied(q *inquiry) {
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
