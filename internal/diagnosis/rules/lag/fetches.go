package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// This file has the stalls that only the requests of a member show.

// stoppedFetching adds the stalled groups of which the traffic shows no lag. Consumers keep fetching
// while they wait for records, so this needs no producers in the traffic.
func stoppedFetching(q *check.Pass) {
	if q.Asked {
		return // polls show no Fetch of a consumer
	}
	for _, all := range signs.ByGroup.Of(q) {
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
				"%s {makes|made} no progress on %s: no Fetch for %s",
				signs.Reader(u), signs.ReadPlaces(same), words.Duration(m.Heard.At.Sub(last)))
			f.Head("%s {is|was} stuck, and {fetches|fetched} nothing", signs.HeadName(u))
			tellNoticedStops(f, lists.Map(same, signs.NextRecord)...)
			f.Say("Consumer %s got their records until then, and still {sends|sent} heartbeats, so it {is|was} blocked or paused, "+
				"or {cannot|could not} reach the leader",
				words.MemberName(m))
			f.Say("The group {is|was} stuck at offset %d of %s", u.Committed.V, u.Partition.Place)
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
	if s := signs.StandingOf(q, u); s != nil && !s.IsStanding() && len(s.Parts) > 0 {
		return false // it works off a backlog, of which it has fetched enough for now
	}
	if u.Client == nil || lastFetch(q, u).IsZero() || u.MayReadElsewhere() {
		return false // it may fetch from a broker that the traffic lacks
	}
	last, least := lastFetch(q, u), max(signs.Tolerance(q, u.Group.Name).Wait, signs.StallGaps*u.Commits.Span()/time.Duration(u.Commits.Count-1))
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
		for _, same := range lists.GroupBy(use.Readings, func(r *guarantees.Reading) *model.Client { return r.Client }) {
			best := slices.MaxFunc(same, func(a, b *guarantees.Reading) int { return cmp.Compare(a.Commits.All, b.Commits.All) })
			all := lists.Where(same, func(r *guarantees.Reading) bool { return isLeftOut(q, r, best) })
			if len(all) == 0 {
				continue
			}
			list, first := lists.Map(all, signs.ReadingPlace), all[0].FirstReceived
			f := q.Report(check.SeenAt(first, best.Commits.Offset.Seen), best.Client,
				"%s {makes|made} no progress on %s: it {commits|committed} only other partitions of %s",
				signs.ReaderOf(best), words.FewPlaces(list), words.Quoted(topic))
			f.In(best.Group).Among(list).Say("It has received %s of them in %s, but committed none, so it seems to be stuck there",
				words.Count(lists.Total(all, func(r *guarantees.Reading) int64 { return r.Delivered }), "record"),
				words.Duration(best.Commits.Offset.At.Sub(first.At)))
			tellNoticedStops(f, lists.Map(all, func(r *guarantees.Reading) signs.Record {
				return signs.Record{Place: signs.ReadingPlace(r), Offset: r.Began.V}
			})...)
			signs.SeeLag(q, f, best.Group)
		}
	}
}

// isLeftOut reports whether a consumer has long had records of a partition without a commit, unlike those of another one.
func isLeftOut(q *check.Pass, r, other *guarantees.Reading) bool {
	if r.Group != nil || r.Delivered <= consumerlag.Markers || other.Commits.All < signs.StallGaps {
		return false // its offset is known, or nothing shows that a commit is due
	}
	if slices.ContainsFunc(r.Log.Readings(), func(o *guarantees.Reading) bool { return o.Group == other.Group }) {
		return false // the group has the partition through another consumer
	}
	waited := model.Period{From: r.FirstReceived.At, To: other.Commits.Offset.At}
	gap := waited.To.Sub(other.FirstReceived.At) / time.Duration(other.Commits.All-1)
	if waited.To.Sub(waited.From) < max(signs.Tolerance(q, "").Wait, signs.StallGaps*gap) {
		return false // the next commit may still have it
	}
	return r.IsComplete(waited) && r.Fetched().Sub(waited.From) >= signs.StallTime // otherwise it can have lost the partition
}

// newLeaders has the partitions whose leader has changed.
var newLeaders = check.NewSign(func(q *check.Pass) map[model.Place]bool {
	return lists.SetOf(q.LeaderChanges, func(c model.LeaderChange) model.Place { return c.Place })
})
