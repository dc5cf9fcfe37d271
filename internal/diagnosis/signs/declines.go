package signs

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// This file selects the backlogs of groups, and puts them into sets. Their times come from package episode.

// declines returns the sets of the backlogs of a flow. The state of the flow decides whether the last backlog of a partition is over,
// because the commits only show that after half of the recovery.
func (s *Standing) declines(q *check.Pass) []episode.Decline {
	if s.Group == nil {
		return nil
	}
	var all []episode.Episode
	for _, u := range s.Cursors {
		for _, v := range ended(q, u) {
			if v.Kind == episode.Backlog {
				all = append(all, identified(u, v.Episode))
			}
		}
		if e, ok := u.Track.Backlog(); ok {
			all = append(all, identified(u, s.settled(u, e)))
		}
	}
	return episode.Declines(all, s.Limit)
}

// settled returns an open backlog with the end that the state of its flow shows.
func (s *Standing) settled(u *model.Cursor, e episode.Episode) episode.Episode {
	switch {
	case s.State == consumerlag.Stopped && s.Concerns(u), s.IsGone(), s.IsDelayed:
		return e.AtPeak("")
	case s.State == consumerlag.KeepsUp && e.Next.Offset == u.Track.Offset():
		return e // a habit excuses the backlog, but no commit has ended it
	case s.State == consumerlag.CatchesUp, s.State == consumerlag.KeepsUp:
		return e.AtPeak(episode.BacklogDrained)
	}
	return e
}

// OpenDecline returns the backlogs of a flow that falls behind. It is nil if nothing dates their records, or their wait has hardly
// risen yet.
func (s *Standing) OpenDecline(q *check.Pass) episode.Decline {
	return lists.FindLast(s.declines(q), func(d episode.Decline) bool { return d.Closing().IsOpen() })
}

// EndedDeclines returns the backlogs of a flow that are over, deserve attention, and belong to the view.
func (s *Standing) EndedDeclines(q *check.Pass) []episode.Decline {
	all := s.declines(q)
	if all == nil {
		return nil
	}
	limit := s.Cursors[0].Flow.BacklogLimit(pastTolerance(q, s.Group))
	isTold := func(e episode.Episode) bool {
		// Between sparse lookups, any group seems late now and then.
		isSerious := e.Wait > limit && 2*e.CertainWait > limit
		isSerious = isSerious && !MayBeFailover(q, model.Period{From: e.Start.Time(), To: e.End.Time()}, e.Wait)
		return q.View.HasWarnedOf(&e) || isSerious && q.View.Includes(&e)
	}
	return lists.Where(all, func(d episode.Decline) bool {
		goesOn := d.Closing().IsOpen() || s.State == consumerlag.FallsBehind && s.Since.Before(d.Closing().End.Time())
		// After a restart, a watch waits for the next commits to show whether the group is still too slow.
		isAwaited := s.State == consumerlag.NotKnown && q.View.HasWarnedOf(d.Closing()) && d.Closing().Ending != episode.OffsetMoved
		return !goesOn && !isAwaited && slices.ContainsFunc(d, isTold) && !s.isAtPills(q, d)
	})
}

// isAtPills reports whether a flow has stood at pills, or in a crash loop, for most of a decline. Its other partitions then only advance at each restart.
func (s *Standing) isAtPills(q *check.Pass, d episode.Decline) bool {
	var pills episode.Excuses
	for _, v := range append(s.toldPills(q, s.standstills(q)), crashLoops(q, []*Standing{s})...) {
		pills = pills.With(episode.Excuse{From: v.Start().Time().UnixNano(), To: cmp.Or(v.End().Time(), q.Now).UnixNano()})
	}
	from, to := d.Start().Time().UnixNano(), d.Closing().End.Time().UnixNano()
	return pills.Inside(from, to) > 2*pills.Outside(from, to)
}

// date gives a flow the start of its episodes.
func (s *Standing) date(q *check.Pass) {
	switch {
	case s.Group == nil:
	case s.IsStanding():
		s.continueStop(q)
		s.awaitReturn(q)
	case s.State == consumerlag.FallsBehind:
		if d := s.OpenDecline(q); d != nil {
			s.Since = d.Start().Told()
		}
	}
}
