package rules

import (
	"fmt"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// changeText returns what a member did, as a clause.
func changeText(c model.Change) string {
	m := c.Member
	text := "a member"
	if m.Name() != "" {
		text = memberName(m)
	}
	switch c.Kind {
	case model.Joined:
		text += " joined"
	case model.Left:
		text += " left"
	case model.Rejoined:
		text += " asked for a rebalance"
	default:
		if pollsSlowly(m) {
			return text + " did not join in time"
		}
		text += " stopped sending heartbeats"
	}
	if c.Reason != "" {
		text += " (" + c.Reason + ")"
	}
	return text
}

// reasons returns the changes that caused a rebalance. Members that only join again follow the others.
func reasons(r *model.Rebalance) []model.Change {
	if all := where(r.Changes, func(c model.Change) bool { return c.Kind != model.Rejoined }); len(all) > 0 {
		return all
	}
	return r.Changes
}

// RebalanceText returns a sentence about a rebalance of a group: who caused it, how long it took,
// and which partitions moved.
func RebalanceText(g *model.Group, r *model.Rebalance) string {
	const mostMoves = 3
	unit := "epoch"
	if g.Protocol == model.ClassicProtocol {
		unit = "generation"
	}
	text := fmt.Sprintf("Group %s rebalanced to %s %d", quoted(g.Name), unit, r.Generation)
	if all := reasons(r); len(all) > 0 {
		text += ", because " + some(each(all, changeText))
	}
	parts := []string{"it took " + duration(r.Pause.To.Sub(r.Pause.From))}
	for _, same := range groupBy(r.Moved, func(m model.Move) [2]*model.Member { return [2]*model.Member{m.From, m.To} }) {
		if len(parts) > mostMoves {
			parts = append(parts, count(r.MovedCount, "partition")+" moved in all")
			break
		}
		moved := places(each(same, func(m model.Move) model.Place { return m.Place }))
		parts = append(parts, fmt.Sprintf("%s moved from %s to %s", moved, memberName(same[0].From), memberName(same[0].To)))
	}
	return text + "; " + strings.Join(parts, "; ")
}

// sayRebalance adds the reasons for the rebalance that has ended with the evidence of a finding.
func (f *entry) sayRebalance(g *model.Group) {
	for _, r := range g.Rebalances {
		if all := reasons(r); len(all) > 0 && r.At.Sub(f.Last).Abs() < sameMoment {
			f.say("The group rebalanced because %s", some(each(all, changeText)))
		}
	}
}
