package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var noMembers = &rule{
	name:     "no-members",
	severity: warning,
	cause:    "no-members",
	needs:    traffic.Messages,
	asked:    aboutClients,
	follows:  []*rule{mixedFormats, stuck},
	doc: doc("The coordinator reports a group without members, whose offsets do not move although records wait. It is a notice unless the lag grows, " +
		"and if traffic only shows that records arrive 15 s after the last member has left."),
	find: findNoMembers,
}

func findNoMembers(q *inquiry) {
	deserted(q)
	moving := map[*model.Group]bool{}
	all := q.cursors(func(u *model.Cursor) bool {
		g := u.Group
		if g == nil || g.Status.Empty.From.IsZero() || !g.Status.Empty.To.IsZero() || !g.OnlyDescribed() {
			return false
		}
		// Programs that assign partitions themselves commit without being members.
		moving[g] = moving[g] || u.Commits.Last.After(g.Status.Empty.From.Add(time.Second/10))
		throughout := q.Asked && g.Status.Empty.From.Equal(g.Status.First)
		return waiting(u) > markers && len(q.IDs) < 2 && (throughout || g.Status.Empty.Length(g.Status.At) >= lasting)
	})
	for _, same := range groupBy(where(all, func(u *model.Cursor) bool { return !moving[u.Group] }), func(u *model.Cursor) *model.Group { return u.Group }) {
		g, sum, grown := same[0].Group, int64(0), int64(0)
		for _, u := range same {
			lag, _ := u.Lag()
			sum, grown = sum+lag, grown+lagChange(u)
		}
		list, length := each(same, cursorPlace), g.Status.Empty.Length(g.Status.At)
		f := q.add(seenAt(model.Seen{At: g.Status.Empty.From}, g.Status.Seen), nil, "group %s has no members, but a lag of %s on %s",
			g.Name, count(sum, "record"), places(list)).in(g).about(list)
		if grown > 0 {
			f.say("The lag grew by %s, and the group committed nothing for %s", number(grown), duration(length))
		} else {
			f.Severity = notice
			f.say("The lag did not grow, and the group committed nothing for %s", duration(length))
		}
		if f.deleted(same); g.Protocol == model.ClassicProtocol && g.Type == "" && length < 2*time.Minute {
			f.Severity = notice
			f.say("It is only used to store offsets, as by Flink, which can commit minutes apart")
		}
	}
}

// lagChange returns by how much the lag of a cursor has grown since it was first seen.
func lagChange(u *model.Cursor) int64 {
	if len(u.History()) == 0 {
		return 0
	}
	return model.Sample{Committed: u.Committed.V, End: u.Partition.End.V}.Lag() - u.History()[0].Lag()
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
