package lag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

const (
	emptyTime         = 8 * time.Second
	checkpointTime    = 2 * time.Minute  // between the commits of a program that only stores offsets in a group
	describedLateness = time.Second / 10 // by which the offsets of a round can follow its description
)

func hasBacklog(u *model.Cursor) bool { return signs.Waiting(u) > signs.Markers }

// isDeserted reports whether the coordinator reports a group without members, and nothing moves its cursors.
func isDeserted(q *check.Pass, g *model.Group, all []*model.Cursor) bool {
	s := &g.Status
	throughout := q.Asked && s.Empty.From.Equal(s.First)
	if !signs.IsOngoing(s.Empty) || s.Empty.Length(s.At) < emptyTime && !throughout {
		return false // it has members, or they are just restarting
	}
	// Programs that assign partitions themselves commit without being members.
	return !slices.ContainsFunc(all, func(u *model.Cursor) bool {
		return u.Commits.Last.Sub(s.Empty.From) > describedLateness
	})
}

// onlyStoresOffsets reports whether a group never had members, and may be between two checkpoints.
func onlyStoresOffsets(g *model.Group) bool {
	return g.Protocol == model.ClassicProtocol && g.Type == "" && g.Status.Empty.Length(g.Status.At) < checkpointTime
}

// lagChange returns by how much the lag of a cursor has grown since it was first seen.
func lagChange(u *model.Cursor) int64 {
	first, samples := u.FirstLag()
	if samples == 0 {
		return 0
	}
	return model.Sample{Committed: u.Committed.V, End: u.Partition.End.V}.Lag() - first
}

// growthWhileEmpty returns by how much the lag of a cursor has grown since its group was seen without members.
func growthWhileEmpty(u *model.Cursor) int64 {
	all := u.History()
	if len(all) == 0 {
		return 0
	}
	// A long history can lack all samples of that time but the last one.
	for len(all) > 2 && all[0].At.Before(u.Group.Status.Empty.From) {
		all = all[1:]
	}
	return u.Partition.End.V - max(all[0].End, u.Committed.V)
}

var caseUnsubscribed = &check.Case{
	Cause: "subscription-changed",
	When:  check.Doc("No member subscribes to the topic any more."),
}

// isDropped reports whether the traffic shows all members of the group of a reading, and none subscribes to its topic.
func isDropped(r *audit.Reading) bool {
	if r.Group == nil || !r.Group.HasAllMembers() {
		return false
	}
	mayRead := func(m *model.Member) bool {
		return len(m.Topics) == 0 || slices.Contains(m.Topics, signs.ReadingPlace(r).Topic)
	}
	return !slices.ContainsFunc(r.Group.Members(), mayRead) && !model.MayBeID(signs.ReadingPlace(r).Topic)
}

func sayDropped(f *check.Draft, g *model.Group) {
	f.Is(caseUnsubscribed)
	f.Say("No member subscribes to the topic any more; the group reads %s",
		words.Some(lists.Each(signs.SubscribedBy(g), words.Quoted)))
}

var (
	caseOwnerClosed = &check.Case{
		Cause: "member-died",
		When:  check.Doc("The member has closed its connection without leaving the group."),
	}
	caseStaticOwner = &check.Case{
		Cause: "static-member-gone",
		When:  check.Doc("That member has an instance id."),
	}
)

// sayOwner adds the member that has a stalled partition, which may be nil.
func sayOwner(f *check.Draft, m *model.Member) {
	if m == nil {
		return
	}
	if m.Left.Known() {
		f.Say("That partition was last assigned to %s, whose membership ended at %s",
			words.MemberName(m), words.Clock(m.Left.At))
		return
	}
	f.Say("That partition is assigned to %s", words.MemberName(m))
	if m.Closed.IsZero() {
		return // it is still running, as far as the traffic shows
	}
	f.Is(caseOwnerClosed)
	f.Say("That consumer closed its connection at %s without leaving the group, so it keeps its partitions until its session ends",
		words.Clock(m.Closed))
	if m.Instance != "" {
		f.Is(caseStaticOwner)
		f.Say("It is a static member, with the instance id %s", words.Quoted(m.Instance))
	}
}
