package signs

import (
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
