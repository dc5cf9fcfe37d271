package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	// ShortestSession stands in for a session timeout that the traffic does not show.
	ShortestSession = 5 * time.Second
	// autoCommit is the time after its last poll in which a library still commits in the background, with a margin.
	autoCommit = 6 * time.Second
	// nearly is the share of a timeout that counts as all of it, because timers start before the requests that show them.
	nearly check.Percent = 90
)

// Members returns the former and the current members of a group.
func Members(g *model.Group) []*model.Member { return slices.Concat(g.Former, g.Members()) }

// MissedSession reports whether a former member had been silent for its session timeout.
func MissedSession(m *model.Member) bool {
	if m.Session == 0 {
		return m.Left.Silence >= ShortestSession
	}
	return nearly.Reached(int64(m.Left.Silence), int64(m.Session))
}

// PollsSlowly reports whether a member lost its place because its application did not poll in time.
func PollsSlowly(m *model.Member) bool {
	d := &m.Left
	switch {
	case d.How == model.Expired: // it learned of a rebalance, and was removed although its session had not ended
		return d.Delay > 0 && !MissedSession(m)
	case d.How != model.Left:
		return d.Overdue
	case d.Reason != "": // only the Java client sends one
		return d.NamesPoll()
	case !d.Returned && !d.Refused: // its process has ended
		return false
	case m.Rejoined.IsZero(): // it joined before the traffic
		return d.Refused || !m.Progressed.After(d.At.Add(autoCommit-m.Poll)) || m.Poll == 0
	}
	return m.Poll > 0 && nearly.Reached(int64(d.At.Sub(m.Rejoined)), int64(m.Poll))
}

// WasSentFor reports whether a tool has changed a group, which may be nil, with one of some APIs since a time.
func WasSentFor(q *check.Pass, g *model.Group, since time.Time, apis ...string) bool {
	return g != nil && slices.ContainsFunc(q.Shifts, func(s model.Shift) bool {
		return s.Group == g.Name && slices.Contains(apis, s.From) && !s.At.Before(since)
	})
}

const (
	IdleNoticeTime  = 4 * time.Second  // without a partition
	IdleWarningTime = 10 * time.Second // the same
)

// Idle returns the time in which a member had no work. One that has long been silent can have left in a hole of the capture.
func Idle(m *model.Member) time.Duration {
	if m.Idle.To.Sub(m.Heard.At) > IdleWarningTime {
		return m.Heard.At.Sub(m.Idle.From)
	}
	return m.Idle.To.Sub(m.Idle.From)
}

// LateRevokers returns the members of a group that have kept partitions for LateJoinTime after they were told to give them up.
func LateRevokers(g *model.Group) []*model.Member {
	if g.Protocol != model.ConsumerProtocol {
		return nil
	}
	return lists.Where(Members(g), func(m *model.Member) bool { return m.Revocation.Length() >= LateJoinTime })
}

// Died reports whether a member was gone without leaving. Static members stop in this way on purpose.
// The silence of a member whose requests the traffic lacks is 0.
func Died(m *model.Member) bool {
	return m.Left.How == model.Vanished && m.Instance == "" && MissedSession(m)
}

// TopicsOf lists the subscription of a member.
func TopicsOf(m *model.Member) string { return words.Some(lists.Map(m.Topics, words.Quoted)) }

const AbandonedTime = 15 * time.Second // from the departure of the last member to the newest record

// SubscribedBy returns the topics that the members of a group subscribe to.
func SubscribedBy(g *model.Group) []string {
	return lists.Distinct(lists.Flat(g.Members(), func(m *model.Member) []string { return m.Topics }))
}
