package lag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	unassignedTime = 8 * time.Second
	unfetchedTime  = 10 * time.Second
)

var UnreadPartitions = &check.Rule{
	Name:     "unread-partitions",
	Title:    "A group leaves out partitions",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "partitions-unread",
	Role:     check.RoleDependent,
	Needs:    check.Members | check.Offsets,
	Doc: check.Doc("A partition of a topic that a group reads has records for %v, but is assigned to none of its members. In a history, "+
		"they must have waited for as long as a stop takes. It is a notice if the traffic does not show all members, and the partition is only not "+
		"fetched for %v, unless it was added after the last rebalance, or the capture has several hosts at one broker.",
		unassignedTime, unfetchedTime),
	Cases: []*check.Case{
		caseAssignorOmits, caseManualAssignment, caseUnconfirmed, caseUnseenReader, caseTopicLeft,
	},
	Find: findUnreadPartitions,
}

var (
	caseAssignorOmits = &check.Case{
		Cause: "assignor-omits",
		When:  check.Doc("The group has read the partition before."),
	}
	caseManualAssignment = &check.Case{
		Cause: "single-partition",
		When:  check.Doc("The consumer chooses its partitions itself."),
	}
	caseUnconfirmed = &check.Case{
		Cause: "dropped-without-acks",
		When:  check.Doc("The records are sent with acks=0, and may not be in the log."),
	}
	caseTopicLeft = &check.Case{
		Severity: check.Notice, Cause: "subscription-changed",
		When: check.Doc("No member subscribes to a topic that gets records, and that the group has read within %v.", signs.DormantTime),
	}
	caseUnseenReader = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The traffic does not show all members, and can lack the consumer of the partition."),
	}
)

func findUnreadPartitions(q *check.Pass) {
	proven := map[string]bool{}
	for _, g := range q.Groups() {
		ownerless(q, g)
		unassigned(q, g)
		assigned, ok := assignedIn(g)
		if !ok {
			continue
		}
		for _, topic := range signs.SubscribedBy(g) {
			all := lists.Where(signs.TopicLogs.Of(q)[topic], func(l *guarantees.Log) bool {
				return !assigned[l.Partition.Place] && waitsFor(l, g, g.Heard.At) >= unassignedTime
			})
			if len(all) > 0 {
				proven[topic] = true
				f := addUnread(q, all, g.Members()[0].Client, "no member of %s {reads|read} %s", words.GroupName(g)).In(g)
				f.Say("The group {subscribes|subscribed} to the topic, but its last assignment {lacks|lacked} these partitions")
				blameAssignor(f, g, all)
				signs.SeeLag(q, f, g)
			}
		}
	}
	for topic, u := range signs.Uses.Of(q) {
		if len(u.Readings) == 0 || proven[topic] {
			continue
		}
		until := slices.MaxFunc(lists.Map(u.Readings, (*guarantees.Reading).Fetched), time.Time.Compare)
		isFetched := func(r *guarantees.Reading) bool { return r.Position.Known() }
		all := lists.Where(signs.TopicLogs.Of(q)[topic], func(l *guarantees.Log) bool {
			isRead := slices.ContainsFunc(l.Readings(), isFetched) || unnamedIndexes.Of(q)[l.Partition.Index]
			return !isRead && waitsFor(l, nil, until) >= unfetchedTime
		})
		if len(all) > 0 {
			f := addUnread(q, all, u.Readings[0].Client, "%s {does|did} not read %s",
				signs.ReaderOf(u.Readings[0])).In(u.Readings[0].Group)
			if hasMissedGrowth(q, u.Readings[0].Group, all) {
				f.Say("The topic has got more partitions, and the group has not rebalanced since, so no member has the new ones")
				continue
			}
			if r := u.Readings[0]; !r.Client.Polled.IsZero() && !slices.ContainsFunc(all, isConfirmed) {
				suspectUnconfirmed(q, f, r)
				continue
			}
			if r := u.Readings[0]; !r.Client.IsMember() && (r.Group == nil || r.Commits.Unmanaged) {
				f.Is(caseManualAssignment)
			}
			if seesAllReaders(q, u.Readings[0], all) {
				f.Say("It fetches other partitions of the topic. The capture has the traffic of several hosts, " +
					"and none of them fetches these")
				continue
			}
			f.Is(caseUnseenReader)
			f.Say("It fetches other partitions of the topic. Nobody in the traffic fetches these, but a consumer elsewhere may")
		}
	}
}

// ownerless adds the partitions with a lag that the coordinator of a group lists for none of its members.
func ownerless(q *check.Pass, g *model.Group) {
	if !signs.IsSettled(q, g, unassignedTime) || len(signs.SubscribedBy(g)) == 0 {
		return // they can be on their way to a member
	}
	since, subscribed := g.StableSince(), signs.SubscribedBy(g)
	least := signs.AtMost(q, unassignedTime)
	if q.IsReplay { // a wait that is over only matters if it was long
		least = signs.Tolerance(q, g.Name).Wait
	}
	left := lists.Where(signs.WithUncommitted(q, g, signs.GroupCursors.Of(q)[g]), func(u *model.Cursor) bool {
		if u.Owner != nil || u.Commits.Last.After(since) {
			return false
		}
		if !slices.Contains(subscribed, u.Partition.Topic) {
			return !u.FromStart && signs.WasJustLeft(q, u)
		}
		isNew := q.IsReplay && !u.FromStart && q.Now.Sub(u.Moved) < least // its records can have older timestamps
		return signs.Waiting(u) > 0 && signs.WaitOf(q, u).Duration >= least && !isNew
	})
	for _, all := range lists.GroupBy(left, func(u *model.Cursor) string { return u.Partition.Topic }) {
		f := q.Report(check.SeenAt(model.Seen{At: model.Later(since, firstArrival(q, all))}, g.Status.Seen), g.Members()[0].Client,
			"no member of %s {reads|read} %s (lag %s)",
			words.GroupName(g), signs.ReadPlaces(all), words.Number(lists.Total(all, signs.LagOf)))
		f.In(g).Among(lists.Map(all, signs.CursorPlace))
		if last := g.LastCommit(all[0].Partition.Place); q.Now.Sub(last) < q.Longest {
			q.Await(words.GroupName(g), q.Left) // a consumer outside of the group can commit it again
		}
		switch u := all[0]; {
		case !slices.Contains(subscribed, u.Partition.Topic):
			f.Is(caseTopicLeft)
			f.Say("The group has offsets for the topic, but subscribes only to %s", words.Some(lists.Map(subscribed, words.Quoted)))
		case u.FromStart:
			f.Say("The group {subscribes|subscribed} to the topic, but its assignment {lacks|lacked} these partitions")
			f.Say("It has no offset for %s, as if that was added after its last rebalance", u.Partition.Place)
		default:
			f.Is(caseAssignorOmits)
			f.Say("The group subscribes to the topic and has an offset for %s, but its assignment lacks it", u.Partition.Place)
		}
		sayAge(q, f, all)
	}
}

// firstArrival returns when the oldest unread record of some cursors has arrived, or zero if that is unknown.
func firstArrival(q *check.Pass, all []*model.Cursor) (first time.Time) {
	for _, u := range all {
		wait := signs.WaitOf(q, u)
		if wait.AtLeast {
			return time.Time{}
		}
		first = model.Earlier(first, q.Now.Add(-wait.Duration))
	}
	return first
}

// unassigned explains the flows without members that go on in only some partitions.
func unassigned(q *check.Pass, g *model.Group) {
	for _, s := range signs.StandingsOf(q, g) {
		if signs.HasMembers(g) || !s.SkipsPartitions() {
			continue
		}
		all := s.Concerned()
		f := signs.Reads(q, check.SeenAt(model.Seen{At: s.Since.Time}, g.Polled), all, "%s {does|did} not read %s (lag %s)",
			words.GroupName(g), signs.ReadPlaces(all), words.Number(lagOf(all)))
		f.Is(caseManualAssignment)
		f.Say("It commits the other partitions without being a member, so it chooses them itself, and has no offset for these")
		sayAge(q, f, all)
		attach(f, s)
	}
}

// blameAssignor adds that a group has read the first of some logs before, so that it is not waiting to learn of it.
func blameAssignor(f *check.Draft, g *model.Group, all []*guarantees.Log) {
	hasRead := func(r *guarantees.Reading) bool { return r.Group == g && r.Delivered > 0 }
	if f.Client.Assignor == "" || !slices.ContainsFunc(all[0].Readings(), hasRead) {
		return
	}
	f.Is(caseAssignorOmits)
	f.Say("It has read %s before, so that partition is not new, and its assignor %s seems to leave it out",
		all[0].Partition.Place, words.Quoted(f.Client.Assignor))
}

func isConfirmed(l *guarantees.Log) bool { return l.IsAcknowledged() || l.Unverified() == 0 }

// suspectUnconfirmed adds that unread partitions can be empty. A fetch session from before the capture does not show those.
func suspectUnconfirmed(q *check.Pass, f *check.Draft, r *guarantees.Reading) {
	f.Retitle("%s {gets|got} none of the records that {are|were} sent with acks=0 to %s",
		signs.ReaderOf(r), words.FewPlaces(f.Places))
	f.Is(caseUnconfirmed)
	f.Say("Either they are lost on the way to the log, or its fetch session lacks these partitions")
	if !signs.SeesAllHosts.Of(q) {
		f.Is(caseUnseenReader)
	}
}

// seesAllReaders reports whether the capture would show another instance of a consumer that reads one of some logs.
func seesAllReaders(q *check.Pass, consumer *guarantees.Reading, all []*guarantees.Log) bool {
	g := consumer.Group
	if g == nil &&
		(signs.HasDefaultID(q, consumer.Client) || consumer.Fetched().Sub(consumer.Began.At) < signs.WaitingWarningTime) {
		return false // tools look at single partitions
	}
	isSeen := func(l *guarantees.Log) bool {
		hasGroup := func(r *guarantees.Reading) bool { return r.Group == g && r.Commits.Offset.Known() }
		return l.IsAcknowledged() && signs.SeesAllHosts.Of(q) && !slices.ContainsFunc(l.Readings(), hasGroup)
	}
	return !q.Book.Partial && !slices.ContainsFunc(all, func(l *guarantees.Log) bool { return !isSeen(l) })
}

// hasMissedGrowth reports whether a group, which may be nil, has gone on in its generation since some partitions were added.
func hasMissedGrowth(q *check.Pass, g *model.Group, all []*guarantees.Log) bool {
	if g == nil || g.Protocol != model.ClassicProtocol {
		return false // only in that protocol does each member see each rebalance
	}
	return slices.ContainsFunc(q.Shifts, func(s model.Shift) bool {
		isCalm := len(g.Rebalances) == 0 || g.Rebalances[len(g.Rebalances)-1].At.Before(s.At)
		// Metadata shows new partitions late, so any earlier rebalance can have assigned them.
		isGrowth := s.From == "CreatePartitions" || s.Kind == model.MorePartitions && len(g.Rebalances) == 0
		if s.Topic != all[0].Partition.Topic {
			return false
		}
		if slices.ContainsFunc(all, func(l *guarantees.Log) bool { return l.Writes.First.Before(s.At) }) {
			return false // members elsewhere can have the old ones
		}
		return isGrowth && isCalm && g.Heard.At.Sub(s.At) >= unfetchedTime
	})
}

// unnamedIndexes has the numbers of the partitions that are fetched with only the id of their topic, which can be any.
var unnamedIndexes = check.NewSign(func(q *check.Pass) map[int32]bool {
	all := map[int32]bool{}
	for name, u := range signs.Uses.Of(q) {
		for _, r := range lists.Where(u.Readings, func(*guarantees.Reading) bool { return model.MayBeID(name) }) {
			all[r.Log.Partition.Index] = true
		}
	}
	return all
})

// addUnread adds a finding about logs. The format has the reader and the partitions.
func addUnread(q *check.Pass, all []*guarantees.Log, c *model.Client, format, who string) *check.Draft {
	list := lists.Map(all, func(l *guarantees.Log) model.Place { return l.Partition.Place })
	v := check.Merged(all, func(l *guarantees.Log) *model.Evidence { return &l.Writes })
	f := q.Report(v, c, format, who, words.FewPlaces(list)).Among(list)
	f.Say("%s written to them in %s",
		words.RecordsWere(lists.Total(all, func(l *guarantees.Log) int64 { return l.Partition.Written })),
		words.Duration(v.Span()))
	return f
}

// assignedIn returns the partitions of all members of a group. If the traffic does not show them, or shows
// a rebalance, ok is false.
func assignedIn(g *model.Group) (assigned map[model.Place]bool, ok bool) {
	if !g.HasAllMembers() || g.Obscured {
		return nil, false
	}
	isUnsettled := func(m *model.Member) bool {
		return !m.Assigned.Known() || m.Assigned.At.Before(m.Rejoined) || g.Heard.At.Sub(m.Assigned.At) < unassignedTime
	}
	if slices.ContainsFunc(g.Members(), isUnsettled) {
		return nil, false
	}
	return lists.Set(lists.Flat(g.Members(), func(m *model.Member) []model.Place { return m.Assigned.V })), true
}

// waitsFor returns how long before a time the traffic shows the first write to a log, unless a group has fetched it since.
func waitsFor(l *guarantees.Log, g *model.Group, until time.Time) time.Duration {
	isRecent := func(r *guarantees.Reading) bool { return r.Group == g && until.Sub(r.Fetched()) < unassignedTime }
	if l.Partition.Written == 0 || l.Writes.Count == 0 || slices.ContainsFunc(l.Readings(), isRecent) {
		return 0
	}
	return until.Sub(l.Writes.First)
}
