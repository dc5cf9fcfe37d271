package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// ChangeText returns what a member did, as a clause.
func ChangeText(c model.Change) string {
	m := c.Member
	text := "a member"
	if m.Name() != "" {
		text = words.MemberName(m)
	}
	switch c.Kind {
	case model.Joined:
		text += " joined"
	case model.Left:
		text += " left"
	case model.Unlisted:
		text += " left or was removed"
	case model.Rejoined:
		text += " asked for a rebalance"
	default:
		if PollsSlowly(m) {
			return text + " did not join in time"
		}
		text += " stopped sending heartbeats"
	}
	if c.Reason != "" {
		text += " (" + c.Reason + ")"
	}
	return text
}

// Reasons returns the changes that caused a rebalance. Members that only join again follow the others.
func Reasons(r *model.Rebalance) []model.Change {
	return lists.Or(lists.Where(r.Changes, func(c model.Change) bool { return c.Kind != model.Rejoined }), r.Changes)
}

const (
	LongRebalanceTime = 15 * time.Second // for which a group is not stable
	LateJoinTime      = 10 * time.Second // for which members wait for the last one
)

const (
	LoopInterval = 5 * time.Minute // between them, on average
	BriefStay    = 5 * time.Second // of a member in its group
)

const ManyRebalances = 3 // a deployment causes fewer

// RebalancesOf returns the evidence of the rebalances of a group.
func RebalancesOf(g *model.Group) *model.Evidence {
	v := check.SeenAt(lists.Map(g.Rebalances, func(r *model.Rebalance) model.Seen { return r.Seen })...)
	v.Count, v.First = int64(g.RebalanceCount), g.FirstRebalance.At
	return v
}

// A gap between rebalances divides two series if it has this length, and is this many times as long as the usual one.
const (
	seriesGap    = time.Minute
	seriesFactor = 20
)

// RebalanceSeries returns the rebalances of a group that are in dense series, with their evidence. Lone ones far from these are left out, and so
// is the start of the group. Without any such series, it returns all.
func RebalanceSeries(g *model.Group) ([]*model.Rebalance, *model.Evidence) {
	all := []*model.Rebalance(g.Rebalances)
	var dense []*model.Rebalance
	for i, series := range splitSeries(all) {
		isStart := i == 0 && !slices.ContainsFunc(series, hasOtherThanJoins)
		if len(series) >= ManyRebalances && !isStart {
			dense = append(dense, series...)
		}
	}
	if len(dense) == 0 || len(dense) == len(all) {
		return all, RebalancesOf(g)
	}
	v := check.SeenAt(lists.Map(dense, func(r *model.Rebalance) model.Seen { return r.Seen })...)
	v.Count = int64(len(dense))
	if evicted := g.RebalanceCount - len(all); evicted > 0 && dense[0] == all[0] {
		v.Count, v.First = v.Count+int64(evicted), g.FirstRebalance.At
	}
	return dense, v
}

func hasOtherThanJoins(r *model.Rebalance) bool {
	reasons := Reasons(r)
	return len(reasons) == 0 || slices.ContainsFunc(reasons, func(c model.Change) bool { return c.Kind != model.Joined })
}

// splitSeries divides some rebalances at the gaps that are far longer than the median one.
func splitSeries(all []*model.Rebalance) (series [][]*model.Rebalance) {
	var gaps []time.Duration
	for i := 1; i < len(all); i++ {
		gaps = append(gaps, all[i].At.Sub(all[i-1].At))
	}
	if len(gaps) == 0 {
		return nil
	}
	limit := max(seriesGap, seriesFactor*slices.Sorted(slices.Values(gaps))[len(gaps)/2])
	first := 0
	for i, gap := range gaps {
		if gap > limit {
			series = append(series, all[first:i+1])
			first = i + 1
		}
	}
	return append(series, all[first:])
}
