package lag

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

func hasBacklog(u *model.Cursor) bool { return signs.Waiting(u) > consumerlag.Markers }

var caseUnsubscribed = &check.Case{
	Cause: "subscription-changed", Because: "no member {subscribes|subscribed} to the topic",
	When: check.Doc("No member subscribes to the topic any more."),
}

// isDropped reports whether the traffic shows all members of the group of a reading, and none subscribes to its topic.
func isDropped(r *guarantees.Reading) bool {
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
	f.Show("No member subscribes to the topic any more; the group reads %s",
		words.Some(lists.Map(signs.SubscribedBy(g), words.Quoted)))
}

var (
	caseOwnerClosed = &check.Case{
		Cause: "member-died", Because: "its consumer died without leaving",
		When: check.Doc("The member has closed its connection without leaving the group."),
	}
	caseStaticOwner = &check.Case{
		Cause: "static-member-gone", Because: "its static member {is|was} gone",
		When: check.Doc("That member has an instance id."),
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
	f.Say("That partition {is|was} assigned to %s", words.MemberName(m))
	if m.Closed.IsZero() {
		return // it is still running, as far as the traffic shows
	}
	f.Is(caseOwnerClosed)
	f.Show("That consumer closed its connection at %s without leaving the group, so it keeps its partitions until its session ends",
		words.Clock(m.Closed))
	if m.Instance != "" {
		f.Is(caseStaticOwner)
		f.Say("It is a static member, with the instance id %s", words.Quoted(m.Instance))
	}
}

// sayReservation adds the static member that has shut down, and for which a stalled partition is reserved.
func sayReservation(f *check.Draft, u *model.Cursor) {
	if u.Group == nil {
		return
	}
	if m := u.Group.ReservedFor(u.Partition.Place); m != nil {
		f.Is(caseStaticOwner)
		f.Show("That partition {is|was} reserved for the static member %s, which has shut down", words.Quoted(m.Instance))
	}
}

// showOnlyMember names the one member of several that has all the partitions of some cursors, if no other member shares them.
func showOnlyMember(f *check.Draft, all []*model.Cursor) {
	members := all[0].Group.Members()
	places := lists.Set(lists.Map(all, func(u *model.Cursor) model.Place { return u.Partition.Place }))
	ownPlaces := func(m *model.Member) int {
		return len(lists.Where(m.Assigned.V, func(p model.Place) bool { return places[p] }))
	}
	owners := lists.Where(members, func(m *model.Member) bool { return !m.Assigned.Known() || ownPlaces(m) > 0 })
	haveOwnNames := len(members) > 1 && len(lists.GroupBy(members, words.MemberName)) == len(members)
	if haveOwnNames && len(owners) == 1 && ownPlaces(owners[0]) == len(places) && f.HasUsualCause() {
		// The past tense is empty, because the partitions can have had other owners before.
		f.Show("%s", finding.Phrase{Now: "Only " + words.MemberName(owners[0]) + " has that backlog"})
	}
}

// formerHolder returns the consumer that had the partition of a stalled cursor until late in the stall, if the present owner
// is another one and has not stood still for long itself. Otherwise it returns nil.
func formerHolder(q *check.Pass, u *model.Cursor) *model.Member {
	h := u.Handover
	if h == nil || u.Owner == nil || signs.IsShared(u.Group) || words.MemberName(h.From) == words.MemberName(u.Owner) {
		return nil
	}
	isRecent := q.Now.Sub(h.At) < signs.StandingOf(q, u).Limit
	wasLate := 2*q.Now.Sub(h.Until()) < signs.StalledFor(q, u)
	if isRecent && wasLate {
		return h.From
	}
	return nil
}
