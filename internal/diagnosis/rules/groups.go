package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

const (
	// shortestSession stands in for a session timeout that the traffic does not show.
	shortestSession = 5 * time.Second
	// autoCommit is the time after its last poll in which a library still commits in the background, with a margin.
	autoCommit = 6 * time.Second
	// nearly is the share of a timeout that counts as all of it, because timers start before the requests that show them.
	nearly percent = 90
)

// members returns the former and the current members of a group.
func members(g *model.Group) []*model.Member { return slices.Concat(g.Former, g.Members()) }

func leftSeen(m *model.Member) model.Seen { return m.Left.Seen }

// departed adds a finding about members that have left a group in the same way, and returns the last of them.
func (q *inquiry) departed(g *model.Group, all []*model.Member, format string, args ...any) (*entry, *model.Member) {
	v, last := seenAt(each(all, leftSeen)...), all[len(all)-1]
	f := q.add(v, last.Client, "%s%s", fmt.Sprintf(format, args...), repeatedly(v.Count)).in(g)
	f.silence = last.Left.Silence
	f.listConsumers(all)
	f.seeMembers(g)
	return f, last
}

// missedSession reports whether a former member had been silent for its session timeout.
func missedSession(m *model.Member) bool {
	if m.Session == 0 {
		return m.Left.Silence >= shortestSession
	}
	return nearly.reached(int64(m.Left.Silence), int64(m.Session))
}

// pollsSlowly reports whether a member lost its place because its application did not poll in time.
func pollsSlowly(m *model.Member) bool {
	d := &m.Left
	switch {
	case d.How == model.Expired: // it learned of a rebalance, and was removed although its session had not ended
		return d.Delay > 0 && !missedSession(m)
	case d.How != model.Left:
		return false
	case d.Reason != "": // only the Java client sends one
		return d.NamesPoll()
	case !d.Returned && !d.Refused: // its process has ended
		return false
	case m.Rejoined.IsZero(): // it joined before the traffic
		return d.Refused || !m.Progressed.After(d.At.Add(autoCommit-m.Poll)) || m.Poll == 0
	}
	return m.Poll > 0 && nearly.reached(int64(d.At.Sub(m.Rejoined)), int64(m.Poll))
}

// wasSentFor reports whether a tool has changed a group, which may be nil, with one of some APIs since a time.
func (q *inquiry) wasSentFor(g *model.Group, since time.Time, apis ...string) bool {
	return g != nil && slices.ContainsFunc(q.Shifts, func(s model.Shift) bool {
		return s.Group == g.Name && slices.Contains(apis, s.From) && !s.At.Before(since)
	})
}

// identity is what the memberships of one program have in common.
func identity(m *model.Member) string {
	if m.Client != nil {
		return m.Name() + " " + m.Client.Host
	}
	return m.Name()
}
