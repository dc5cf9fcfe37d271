package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var rebalances = &rule{
	name:     "rebalances",
	severity: notice,
	cause:    "rebalance",
	needs:    traffic.Messages,
	follows:  []*rule{slowPoll, sessionExpired, duplicateInstanceID, rebalanceLoop, stuck, nodeDown, memberDied},
	doc:      doc("A group of any protocol rebalances three times. It is a warning if no member came or went in three of them."),
	find:     findRebalances,
}

func findRebalances(q *inquiry) {
	for _, g := range q.Groups() {
		if g.RebalanceCount < 3 || g.Protocol == model.ShareProtocol { // its members go on reading
			continue
		}
		v := seenAt(each(g.Rebalances, func(r *model.Rebalance) model.Seen { return r.Seen })...)
		v.Count, v.First = int64(g.RebalanceCount), g.FirstRebalance.At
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
		f.say("They took %s in all, within %s", duration(g.Paused), duration(v.Span()))
		// Without the list of the leader, members on other hosts cause rebalances unseen.
		if n := len(where(odd, func(r *model.Rebalance) bool { return len(r.Changes) > 0 })); n >= 3 && v.Rate() > 1.0/300 {
			f.say("In %d of them, no member came or went", n)
			f.Severity = warning
		} else if len(odd) >= 10 && v.Rate() > 1.0/60 {
			f.Severity = warning
		}
	}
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
