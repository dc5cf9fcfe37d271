package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// LeastRestarts are more than a deployment.
const LeastRestarts = 3

// RunsSince returns the members of a group, which may be nil, that have come and gone since a time.
func RunsSince(g *model.Group, since time.Time) []*model.Member {
	if g == nil {
		return nil
	}
	return lists.Where(g.Former, func(m *model.Member) bool { return m.Joined.At.After(since) })
}

// KeepsStarting reports whether a described group has stopped, and all of its members have started since then. Its
// rebalances are then evidence in that stop, and no problem of their own.
func KeepsStarting(q *check.Pass, g *model.Group) bool {
	return g.OnlyDescribed() && slices.ContainsFunc(StandingsOf(q, g), func(s *Standing) bool {
		// Polls miss a member that ends at once, but not the epoch that it leaves.
		wasMissed := !HasMembers(g) && RebalancesOf(g).Last.Sub(model.Later(s.Since.Time, g.Status.Empty.From)) > consumerlag.Strict
		return s.State == consumerlag.Stopped && (RunsSince(g, s.Since.Time) != nil || wasMissed) && !hasMemberFrom(g, s.Since.Time)
	})
}

// hasMemberFrom reports whether a member of a group has joined before a time.
func hasMemberFrom(g *model.Group, at time.Time) bool {
	return slices.ContainsFunc(g.Members(), func(m *model.Member) bool { return m.Joined.At.Before(at) })
}

// retriedSince returns consumerlag.Head.Retried. One start is enough at an odd record, and none is while a member stays.
func retriedSince(u *model.Cursor) (at time.Time) {
	tries := LeastRestarts
	if IsAtSuspect(u) {
		tries = 1
	}
	if u.Group == nil || len(u.Group.Former) < tries {
		return at
	}
	at = u.Group.Former[len(u.Group.Former)-tries].Joined.At
	if hasMemberFrom(u.Group, at) {
		return time.Time{}
	}
	return at
}
