package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// changeText returns what a member did, as a clause.
func changeText(c model.Change) string {
	m := c.Member
	text := cmp.Or(m.Name(), "a member")
	switch c.Kind {
	case model.Joined:
		text += " joined"
	case model.Left:
		text += " left"
	case model.Rejoined:
		text += " asked for it"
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
	unit := "epoch"
	if g.Protocol == model.ClassicProtocol {
		unit = "generation"
	}
	text := fmt.Sprintf("Group %s rebalanced to %s %d", g.Name, unit, r.Generation)
	if all := reasons(r); len(all) > 0 {
		text += ", because " + some(each(all, changeText))
	}
	parts := []string{"it took " + duration(r.Pause.To.Sub(r.Pause.From))}
	for _, same := range groupBy(r.Moved, func(m model.Move) [2]*model.Member { return [2]*model.Member{m.From, m.To} }) {
		if len(parts) > 3 {
			parts = append(parts, count(r.MovedCount, "partition")+" moved in all")
			break
		}
		moved := places(each(same, func(m model.Move) model.Place { return m.Place }))
		parts = append(parts, fmt.Sprintf("%s moved from %s to %s", moved, same[0].From.Name(), same[0].To.Name()))
	}
	return text + "; " + strings.Join(parts, "; ")
}

// unexplained returns the rebalances in which no member came or went. The second round of a
// cooperative rebalance does not count.
func unexplained(g *model.Group) (all []*model.Rebalance) {
	var last *model.Rebalance // with such a member
	for _, r := range g.Rebalances {
		switch changes := reasons(r); {
		case len(changes) > 0 && changes[0].Kind != model.Rejoined:
			last = r
		case last == nil || r.Generation > last.Generation+2 || r.At.Sub(last.At) > 15*time.Second:
			all = append(all, r)
		}
	}
	return all
}

func rebalances(q *inquiry) {
	for _, g := range q.Groups() {
		if g.RebalanceCount < 3 || g.Protocol == model.ShareProtocol { // its members go on reading
			continue
		}
		v := seenAt(each(g.Rebalances, func(r *model.Rebalance) model.Seen { return r.Seen })...)
		v.Count = int64(g.RebalanceCount)
		var changes []model.Change
		odd := unexplained(g)
		if g.Obscured { // the reasons can be in the requests that were not read
			odd = nil
		}
		for _, r := range g.Rebalances {
			// The second round of a cooperative rebalance has no reason of its own.
			changes = append(changes, where(reasons(r), func(c model.Change) bool { return c.Kind != model.Rejoined || slices.Contains(odd, r) })...)
		}
		var client *model.Client
		if len(changes) > 0 {
			client = changes[0].Member.Client
		}
		f := q.add(v, client, "group %s rebalanced %s: %s", g.Name, count(v.Count, "time"), cmp.Or(some(each(changes, changeText)), "the capture does not show why"))
		f.Subject = finding.Subject{Group: g.Name}
		f.say("They took %s in all, within %s", duration(paused(g.Rebalances)), duration(v.Span()))
		// Without the list of the leader, members on other hosts cause rebalances unseen.
		if n := len(where(odd, func(r *model.Rebalance) bool { return len(r.Changes) > 0 })); n >= 3 && v.Rate() > 1.0/300 {
			f.say("In %d of them, no member came or went", n)
			f.Severity = warning
		} else if len(odd) >= 10 && v.Rate() > 1.0/60 {
			f.Severity = warning
		}
	}
}

func classicProtocol(q *inquiry) {
	const consumerGroupHeartbeat = 68
	offers := func(e *model.Endpoint) bool { return e.Versions.V[consumerGroupHeartbeat] >= 1 }
	for _, g := range q.Groups() {
		isEager := g.Type == "consumer" && g.Assignor.Known() && !strings.HasPrefix(g.Assignor.V, "cooperative") && g.Assignor.V != "stream"
		if pause := paused(g.Rebalances); isEager && g.RebalanceCount >= 3 && pause >= 5*time.Second && slices.ContainsFunc(q.responding(), offers) {
			v := seenAt(each(g.Rebalances, func(r *model.Rebalance) model.Seen { return r.Seen })...)
			q.add(v, members(g)[0].Client, "all members of group %s stop reading for each rebalance, %s so far", g.Name, duration(pause)).in(g)
		}
	}
}
