package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// members returns the former and the current members of a group.
func members(g *model.Group) []*model.Member { return slices.Concat(g.Former, g.Members()) }

func memberNames(all []*model.Member) string { return some(each(all, (*model.Member).Name)) }

func leftSeen(m *model.Member) model.Seen { return m.Left.Seen }

// pollsSlowly reports whether a member lost its place because its application did not poll in time.
// Only the Java client says so. Others leave without a reason, but their process goes on.
func pollsSlowly(m *model.Member) bool {
	d := &m.Left
	switch {
	case d.How == model.Expired:
		// It learned of a rebalance, and was removed although its session had not ended.
		return d.Delay > 0 && d.Silence < cmp.Or(m.Session*9/10, 5*time.Second)
	case d.How != model.Left:
		return false
	case d.Reason != "":
		return strings.Contains(d.Reason, "poll timeout") || strings.Contains(d.Reason, "poll interval")
	}
	return (d.Returned || d.Refused) && (m.Rejoined.IsZero() || m.Poll > 0 && d.At.Sub(m.Rejoined) >= m.Poll*9/10)
}

// identity is what the memberships of one program have in common.
func identity(m *model.Member) string {
	if m.Client != nil {
		return m.Name() + " " + m.Client.Host
	}
	return m.Name()
}
