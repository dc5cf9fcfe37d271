package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// This file tells a loop of described members from the work of an operator, and decides when a loop has ended.

const (
	mostRestarts = 4                // of all members, as for a deployment, a skip and a rewind in a row
	restartTime  = 30 * time.Second // in which an operator stops or starts all members
	missedTurns  = 3                // after which a loop has ended
)

var caseRestarted = &check.Case{
	Severity: check.Notice, Role: check.RoleAside,
	When: check.Doc("For doctor, all members were restarted, at most %v times, and have committed in between. "+
		"Deployments and moves of offsets look like that.", mostRestarts),
}

// areRestarts reports whether some memberships have ended because an operator has restarted the whole group. In a loop,
// other members stay, nothing is committed, or the turns go on.
func areRestarts(q *check.Pass, g *model.Group, all []*model.Member) bool {
	whole := lists.Where(all, cameAndWent)
	if !g.OnlyDescribed() || whole == nil || len(whole) > mostRestarts {
		return false
	}
	// A slow rolling restart outlasts one membership, but not the next one too.
	outlasted := lists.Where(whole, func(m *model.Member) bool { return isOutlasted(g, m) })
	if len(outlasted) >= min(len(whole), 2) {
		return false
	}
	last := whole[len(whole)-1]
	return slices.ContainsFunc(signs.GroupCursors.Of(q)[g], func(u *model.Cursor) bool { return hasMovedSince(u, last.Joined.At) })
}

func hasMovedSince(u *model.Cursor, at time.Time) bool {
	return u.Flow != nil && u.Flow.HasMoved() && u.Flow.LastMove().After(at)
}

// isOutlasted reports whether another member has stayed throughout a membership, and was not started and stopped with it.
func isOutlasted(g *model.Group, m *model.Member) bool {
	return slices.ContainsFunc(signs.Members(g), func(o *model.Member) bool {
		before, after := m.Joined.At.Sub(o.Joined.At), o.Heard.At.Sub(m.Left.At)
		return o != m && min(before, after) >= 0 && max(before, after) > restartTime
	})
}

// LoopCanGoOn reports whether a watch must expect a further turn of the loop in a finding of RebalanceLoop.
func LoopCanGoOn(q *check.Pass, f *finding.Finding) bool {
	g := q.Group(f.Subject.Group)
	if q.Now.Sub(f.Last) >= signs.LoopInterval {
		return false
	}
	if g == nil || !signs.HasMembers(g) {
		return true
	}
	// Polls miss short memberships. These change the epoch of a group, but the classic protocol does not describe that.
	// There, the consumer must have come back and stayed.
	hasReturned := slices.ContainsFunc(g.Members(), func(m *model.Member) bool { return m.Joined.At.After(f.First) })
	if g.Protocol == model.ClassicProtocol && !hasReturned {
		return true
	}
	turn, isKnown := turnOf(g, f.First)
	return !isKnown || q.Now.Sub(model.Later(g.StableSince(), f.Last)) <= max(missedTurns*turn, consumerlag.Strict)
}

// turnOf returns the average time between two joins of the consumer that has come back most often since a time.
func turnOf(g *model.Group, since time.Time) (turn time.Duration, isKnown bool) {
	joined := lists.Where(signs.Members(g), func(m *model.Member) bool { return !m.Joined.At.Before(since) })
	var joins []time.Time
	for _, same := range lists.GroupBy(joined, func(m *model.Member) int { return m.Lineage }) {
		if len(same) > len(joins) {
			joins = lists.Map(same, func(m *model.Member) time.Time { return m.Joined.At })
		}
	}
	if len(joins) < 2 {
		return 0, false
	}
	slices.SortFunc(joins, time.Time.Compare)
	return joins[len(joins)-1].Sub(joins[0]) / time.Duration(len(joins)-1), true
}
