package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/framework"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	askedInterval = 5 * time.Minute // between rebalances that members ask for
	// Without the list of the leader, members on other hosts cause rebalances unseen, so these limits are higher.
	unseenRebalances = 10
	unseenInterval   = time.Minute
	secondRoundTime  = 15 * time.Second
)

var Rebalances = &check.Rule{
	Name:     "rebalances",
	Title:    "A group rebalances often",
	Severity: check.Notice,
	Cause:    "rebalance",
	Needs:    check.Members,
	Doc:      check.Doc("A group of any protocol rebalances %v times.", signs.ManyRebalances),
	Cases:    []*check.Case{caseRequested, caseNoReason, caseSameMembers},
	Find:     findRebalances,
}

var (
	caseRequested = &check.Case{
		Severity: check.Warning,
		When: check.Doc("Members ask for %v without coming or going, more often than once in %v.",
			signs.ManyRebalances, askedInterval),
	}
	caseSameMembers = &check.Case{
		Severity: check.Warning,
		When: check.Doc("The coordinator lists the same consumers after %v, more often than once in %v.",
			signs.ManyRebalances, unseenInterval),
	}
	caseNoReason = &check.Case{
		Severity: check.Warning,
		When:     check.Doc("%v have no visible reason, more often than once in %v.", unseenRebalances, unseenInterval),
	}
)

func findRebalances(q *check.Pass) {
	for _, g := range q.Groups() {
		if g.RebalanceCount < signs.ManyRebalances || g.Protocol == model.ShareProtocol {
			continue // a deployment causes a few, and the members of a share group go on reading
		}
		series, v := signs.RebalanceSeries(g)
		changes, odd := rebalanceReasons(g, series, signs.Roles.Of(q).Group(g))
		if g.OnlyDescribed() && len(odd) < signs.ManyRebalances && !hasVisitors(g) || signs.KeepsStarting(q, g) {
			continue // deployments, jobs and restarts explain them
		}
		var client *model.Client
		if len(changes) > 0 {
			client = changes[0].Member.Client
		}
		f := q.Report(v, client, "%s rebalanced %s", words.GroupName(g), words.HowOften(v))
		f.Subject = finding.Subject{Group: g.Name}
		signs.SeeMembers(f, g)
		if len(changes) > 0 {
			f.Say("The reason was that %s", words.Some(lists.Map(changes, signs.ChangeText)))
		} else if !g.OnlyDescribed() {
			f.Say("The traffic does not show why")
		}
		if g.OnlyDescribed() {
			sayUnexplained(f, g, odd)
			continue
		}
		paused := g.Paused
		if len(series) < len(g.Rebalances) {
			paused = lists.Total(series, func(r *model.Rebalance) time.Duration { return r.Pause.Length(q.Now) })
		}
		f.Say("The rebalances took %s in all", words.Duration(paused))
		asked := len(lists.Where(odd, func(r *model.Rebalance) bool { return len(r.Changes) > 0 }))
		if asked >= signs.ManyRebalances && v.Rate()*askedInterval.Seconds() > 1 {
			f.Say("In %d of them, no member came or went", asked)
			f.Is(caseRequested)
		} else if len(odd) >= unseenRebalances && v.Rate()*unseenInterval.Seconds() > 1 {
			f.Is(caseNoReason)
		}
	}
}

// rebalanceReasons returns the changes that caused some rebalances of a group, and the rebalances in
// which no member came or went, and that its framework has not planned.
func rebalanceReasons(g *model.Group, series []*model.Rebalance, role framework.Role) (changes []model.Change, odd []*model.Rebalance) {
	last := &model.Rebalance{} // in which a member came or went
	for _, r := range series {
		all := signs.Reasons(r)
		switch {
		case slices.ContainsFunc(all, func(c model.Change) bool { return c.Kind != model.Rejoined || role.Plans(c.Reason) }):
			last, changes = r, append(changes, all...)
		case r.IsEmpty: // a member has come and gone between two polls
		case r.Generation <= last.Generation+2 && r.At.Sub(last.At) <= secondRoundTime: // of a cooperative rebalance
		case !g.Obscured: // otherwise, the reason can be in a request that was not read
			odd, changes = append(odd, r), append(changes, all...)
		}
	}
	return changes, odd
}

// hasVisitors reports whether several members came and went while another one stayed.
func hasVisitors(g *model.Group) bool {
	all := lists.Where(g.Former, isFleeting)
	hasStayed := func(m *model.Member) bool { return m.Joined.At.Before(all[0].Joined.At) }
	return len(all) > 1 && slices.ContainsFunc(g.Members(), hasStayed)
}

// sayUnexplained adds the rebalances after which the coordinator has listed the same members.
func sayUnexplained(f *check.Draft, g *model.Group, odd []*model.Rebalance) {
	if len(odd) < signs.ManyRebalances {
		return
	}
	f.Has("same-members")
	f.Say("After %d of them, the coordinator listed the same members as before", len(odd))
	isFrequent := odd[len(odd)-1].At.Sub(odd[0].At) < time.Duration(len(odd))*unseenInterval
	if isFrequent && g.Type != model.ConnectType { // workers rebalance for each new connector
		f.Is(caseSameMembers)
	}
}
