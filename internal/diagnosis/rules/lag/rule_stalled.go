package lag

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

const leastAnnotations = 2 // changes of the metadata of an offset

var Stalled = &check.Rule{
	Name:     "stalled",
	Title:    "A group makes no progress",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "consumer-stalled",
	Needs:    check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A group has members and unread records, but its committed offset has not moved for %v and for "+
		"%v of its usual commit intervals. Records that it has fetched but not committed count as unread. If the "+
		"group still fetches, kscope waits %v for a second commit. A partition that is fetched but not committed "+
		"for that long is reported too. Unless doctor has seen how often the group commits, the first unread record "+
		"must be %v old.",
		signs.StallTime, signs.StallGaps, signs.FirstCommitTime, signs.RareCommitTime),
	Cases: []*check.Case{
		caseAnnotated, caseMayCommit, caseOnlyMarkers, caseUnsubscribed, caseReaderGone, caseCommitsFail, caseOtherGroup,
		caseOwnerClosed, caseStaticOwner, caseReceiving, caseUnknownTopics, caseOddRecord,
	},
	Find: findStalled,
}

var (
	caseAnnotated = &check.Case{
		Severity: check.Notice, Cause: "progress-in-metadata",
		When: check.Doc("The metadata of the offset keeps changing."),
	}
	caseMayCommit = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group may still commit in its usual interval."),
	}
	caseOnlyMarkers = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The lag may be only markers and aborted records."),
	}
	caseReaderGone = &check.Case{
		Cause: "member-died",
		When:  check.Doc("The connection of the consumer has ended, and no member has taken over."),
	}
	caseReceiving = &check.Case{
		Name: "receiving",
		When: check.Doc("A member still receives the newest records, and has stayed long enough for a commit."),
	}
)

func findStalled(q *check.Pass) {
	stoppedFetching(q)
	leftOutOfCommits(q)
	onlyHeartbeats(q)
	isExplained := func(u *model.Cursor) bool {
		return signs.IsStuck(u) || signs.UnseenBy(q, u).Records > 0 || signs.IsWithheld(q.Book.ReadingOf(u))
	}
	for _, all := range signs.ByReader(q, func(u *model.Cursor) bool {
		return signs.StalledFor(q, u) > 0 && !isExplained(u)
	}) {
		addStall(q, all)
	}
}

// addStall adds the stalled cursors of a group in one topic.
func addStall(q *check.Pass, all []*model.Cursor) {
	putClearestFirst(q, all)
	u, lag := all[0], words.Number(lists.Total(all, signs.LagOf))
	offset, _ := signs.Progress(u)
	at, length := signs.Record{Place: u.Partition.Place, Offset: offset}, signs.StalledFor(q, u)
	v := check.SeenAt(u.Committed.Seen, u.Partition.End.Seen)
	v.First, v.Last = signs.Active(u).Add(-length), signs.Active(u)
	scope, there := "at "+at.String(), "there"
	if len(all) > 1 {
		scope, there = "on "+signs.ReadPlaces(all), "at "+at.String()
	}
	f := signs.Reads(q, v, all, "%s makes no progress %s (lag %s)", signs.Reader(u), scope, lag)
	onlyAnnotates := len(lists.Where(all, isAnnotated)) == len(all)
	switch {
	case onlyAnnotates:
		f.Is(caseAnnotated)
		f.Say("The metadata of that offset has changed %s, so the consumer still commits", words.Times(u.Annotated.Count))
	case signs.MayStillCommit(q, u, length) && !signs.IsAtOddRecord(q, u):
		f.Is(caseMayCommit)
		awaitCommit(q, f, u.Group)
	case !slices.ContainsFunc(all, signs.HasRecords):
		f.Is(caseOnlyMarkers)
		f.Remedy = "Watch the group while records arrive, or capture its traffic."
		f.Say("The partition has transactions, and got no new record. The lag may be only markers and aborted records, " +
			"which consumers need not commit")
	default:
		f.Say("The group has been stuck %s for %s", there, stoodText(q, u, length))
		doubtCommits(q, f, u)
	}
	if onlyAnnotates || f.Holds(caseMayCommit) || f.Holds(caseOnlyMarkers) {
		f.Text = fmt.Sprintf("%s has stayed at %s for %s (lag %s)",
			words.Capital(signs.Reader(u)), at, stoodText(q, u, length), lag)
	}
	sayAge(q, f, all)
	r := q.Book.ReadingOf(u)
	if r != nil && isDropped(r) {
		sayDropped(f, r.Group)
	} else if u.Owner == nil && hasGone(q, r) {
		f.Is(caseReaderGone)
		f.Say("%s read that partition until %s. Its connection has ended, and no member has taken over, "+
			"as during a long session timeout",
			words.Capital(words.ClientName(r.Client)), words.Clock(r.Fetched()))
	} else if r == nil || !explainCommits(q, f, r) {
		sayOwner(f, u.Owner)
		sayUnfetched(q, f, u, r)
	} else if 2*(u.Delivered.V-offset) > signs.LagOf(u) {
		f.Say("It has received %s beyond that offset, which the group reads again after a restart",
			words.Count(u.Delivered.V-offset, "record"))
	}
	blameCommits(f, u, r)
	deleted(f, all)
	blocker(q, f, all)
	blameRecord(q, f, all)
	if u.Delivered.V > offset { // so the traffic can have the record
		signs.SeeRecord(q, f, at)
	}
	signs.SeeLag(q, f, u.Group)
}

// putClearestFirst orders stalled cursors by how certain the stall is.
func putClearestFirst(q *check.Pass, all []*model.Cursor) {
	doubt := func(u *model.Cursor) int {
		switch {
		case signs.IsAtOddRecord(q, u):
			return 0
		case !signs.MayStillCommit(q, u, signs.StalledFor(q, u)):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(all, func(a, b *model.Cursor) int { return doubt(a) - doubt(b) })
}

// isAnnotated reports whether a consumer keeps changing the metadata of an offset that stands still.
func isAnnotated(u *model.Cursor) bool {
	v := &u.Annotated
	if v.Count < leastAnnotations {
		return false // some libraries store the id of the member there
	}
	return signs.Active(u).Sub(v.Last) < max(signs.StallTime, signs.StallGaps*v.Span()/time.Duration(v.Count-1))
}

// doubtCommits adds that the offset of a group need not be its progress, if nothing else about it is known.
func doubtCommits(q *check.Pass, f *check.Draft, u *model.Cursor) {
	hasMoved := func(o *model.Cursor) bool { return o.Commits.Count > 0 }
	switch {
	case !u.Group.OnlyDescribed():
	case u.MayListOffsets():
		f.Has("annotated-commit")
	case signs.StillMovesOthers(q, u):
		f.Has("others-move")
		f.Say("Its member goes on committing other partitions")
	case u.Rhythm.Past > 0: // it has committed before
	case !slices.ContainsFunc(signs.GroupCursors.Of(q)[u.Group], hasMoved):
		f.Has("no-commit-seen")
	}
}

// blameCommits adds that a stalled consumer still gets the newest records. The reading may be nil.
func blameCommits(f *check.Draft, u *model.Cursor, r *audit.Reading) {
	keepsUp := r != nil && r.Received.At.After(f.Last.Add(-audit.LateAfter)) &&
		r.Reached() >= u.Partition.EndAt(f.Last.Add(-audit.LateAfter))
	if !keepsUp || !r.IsConnected() || !f.HasUsualCause() {
		return
	}
	f.Say("It still receives the newest records. So it does not commit what it has processed, or its library only fetches ahead")
	if m := u.Owner; m != nil && m.Heard.At.Sub(m.Joined.At) >= signs.BriefStay { // long enough for a commit
		f.Is(caseReceiving)
	}
}

// hasGone reports whether the consumer of a reading, which may be nil, has closed its connection and long been silent.
func hasGone(q *check.Pass, r *audit.Reading) bool {
	return r != nil && !r.IsConnected() && q.Now.Sub(r.Client.Work.Last) >= signs.StallTime
}

// sayUnfetched adds that the member of a cursor no longer asks for its partition. The reading may be nil.
func sayUnfetched(q *check.Pass, f *check.Draft, u *model.Cursor, r *audit.Reading) {
	if m := u.Owner; m != nil && sendsOnlyHeartbeats(q, m) && signs.SeesLeader(q, u.Partition.Place) {
		f.Say("It sends heartbeats, but the traffic has no Fetch of it, so it is blocked or paused")
	}
	if r == nil || u.Owner == nil || !r.IsAttached() {
		return // it can fetch from a broker that the traffic lacks
	}
	if since := (model.Period{From: r.Fetched(), To: u.Owner.Heard.At}); since.To.Sub(since.From) >= signs.StallTime &&
		r.IsComplete(since) {
		f.Say("It still sends heartbeats, but the last Fetch for that partition was at %s, so it is blocked or has paused it",
			words.Clock(since.From))
	}
}

// stoppedFetching adds the stalled groups of which the traffic shows no lag. Consumers keep fetching
// while they wait for records, so this needs no producers in the traffic.
func stoppedFetching(q *check.Pass) {
	for _, all := range signs.ByGroup(q) {
		if slices.ContainsFunc(all, func(u *model.Cursor) bool { return signs.StalledFor(q, u) > 0 }) {
			continue // the finding with the lag says more
		}
		latest := map[*model.Client]*model.Member{}
		for _, m := range all[0].Group.Members() {
			if other := latest[m.Client]; other == nil || m.Heard.At.After(other.Heard.At) {
				latest[m.Client] = m
			}
		}
		hasStopped := func(u *model.Cursor) bool { return hasStopped(q, latest[u.Client], u) }
		for _, same := range lists.GroupBy(lists.Where(all, hasStopped), signs.CursorClient) {
			u, m := same[0], latest[same[0].Client]
			last := lastFetch(q, u)
			f := signs.Reads(q, check.SeenAt(model.Seen{At: last, Exchange: u.Position.Exchange}, m.Heard), same,
				"%s makes no progress on %s: no Fetch for %s",
				signs.Reader(u), signs.ReadPlaces(same), words.Duration(m.Heard.At.Sub(last)))
			f.Say("Consumer %s got their records until then, and still sends heartbeats, so it is blocked or paused, "+
				"or cannot reach the leader",
				words.MemberName(m))
			f.Say("The group is stuck at offset %d of %s", u.Committed.V, u.Partition.Place)
			signs.SeeLag(q, f, u.Group)
		}
	}
}

// lastFetch returns when the client of a cursor last asked for its partition. It can go on with others.
// The result is zero if its last Fetch has failed.
func lastFetch(q *check.Pass, u *model.Cursor) time.Time {
	if r := q.Book.ReadingOf(u); r != nil && r.Client == u.Client && r.IsAttached() {
		return r.Fetched()
	}
	return u.Client.LastFetch.At
}

// hasStopped reports whether the member that read with a cursor has stayed in its group without a Fetch.
func hasStopped(q *check.Pass, m *model.Member, u *model.Cursor) bool {
	if m == nil || u.Commits.Count < 2 {
		return false // it has left, or its usual pace is unknown
	}
	if u.Client == nil || lastFetch(q, u).IsZero() || u.MayReadElsewhere() {
		return false // it may fetch from a broker that the traffic lacks
	}
	last, least := lastFetch(q, u), max(signs.StallTime, signs.StallGaps*signs.CommitGap(u))
	if u.Partition.Leader.At.After(last) && newLeaders.Of(q)[u.Partition.Place] {
		return false // the traffic may lack the new leader
	}
	if last.Sub(u.Delivered.At) > least {
		return false // the partition had no records anyway
	}
	if changed := model.Later(m.Rejoined, m.Assigned.At); changed.After(u.Delivered.At) || changed.After(last) {
		return false // it may have lost the partition, even while its last Fetch was open
	}
	return m.Heard.At.Sub(last) >= least && m.Heard.At.Sub(u.Moved) >= least
}

// leftOutOfCommits adds the partitions that a consumer reads, but never commits, unlike others of their topic. Some
// libraries commit only what has changed, so a capture that begins late does not show the group of a stuck partition.
func leftOutOfCommits(q *check.Pass) {
	for topic, use := range signs.Uses.Of(q) {
		for _, same := range lists.GroupBy(use.Readings, func(r *audit.Reading) *model.Client { return r.Client }) {
			best := slices.MaxFunc(same, func(a, b *audit.Reading) int { return cmp.Compare(a.Commits.All, b.Commits.All) })
			all := lists.Where(same, func(r *audit.Reading) bool { return isLeftOut(r, best) })
			if len(all) == 0 {
				continue
			}
			list, first := lists.Each(all, signs.ReadingPlace), all[0].FirstReceived
			f := q.Report(check.SeenAt(first, best.Commits.Offset.Seen), best.Client,
				"%s makes no progress on %s: it commits only other partitions of %s",
				signs.ReaderOf(best), words.FewPlaces(list), words.Quoted(topic))
			f.In(best.Group).Among(list).Say("It has received %s of them in %s, but committed none, so it seems to be stuck there",
				words.Count(lists.Total(all, func(r *audit.Reading) int64 { return r.Delivered }), "record"),
				words.Duration(best.Commits.Offset.At.Sub(first.At)))
			signs.SeeLag(q, f, best.Group)
		}
	}
}

// isLeftOut reports whether a consumer has long had records of a partition without a commit, unlike those of another one.
func isLeftOut(r, other *audit.Reading) bool {
	if r.Group != nil || r.Delivered <= signs.Markers || other.Commits.All < signs.StallGaps {
		return false // its offset is known, or nothing shows that a commit is due
	}
	if slices.ContainsFunc(r.Log.Readings(), func(o *audit.Reading) bool { return o.Group == other.Group }) {
		return false // the group has the partition through another consumer
	}
	waited := model.Period{From: r.FirstReceived.At, To: other.Commits.Offset.At}
	gap := waited.To.Sub(other.FirstReceived.At) / time.Duration(other.Commits.All-1)
	if waited.To.Sub(waited.From) < max(signs.StallTime, signs.StallGaps*gap) {
		return false // the next commit may still have it
	}
	return r.IsComplete(waited) && r.Fetched().Sub(waited.From) >= signs.StallTime // otherwise it can have lost the partition
}

// newLeaders has the partitions whose leader has changed.
var newLeaders = check.NewSign(func(q *check.Pass) map[model.Place]bool {
	all := map[model.Place]bool{}
	for _, c := range q.LeaderChanges {
		all[c.Place] = true
	}
	return all
})
