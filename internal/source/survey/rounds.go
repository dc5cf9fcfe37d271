package survey

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// round passes the present to the feed, unless the context ends.
func (s *survey) round(ctx context.Context, isFirst bool) {
	if !isFirst {
		s.beginRound(ctx)
	}
	s.poll(ctx)
	if isFirst || s.Watch {
		s.examineBacklogs(ctx)
	}
	s.followTails(ctx, isFirst)
	s.reassignments(ctx)
	if s.isHistoryDue(isFirst) {
		s.readHistory(ctx)
	}
	s.endRound(ctx)
}

// repeat adds a round after each pause, and reports whether there was any.
func (s *survey) repeat(ctx context.Context, pause func(context.Context) bool) (hasPaused bool) {
	for ctx.Err() == nil && pause(ctx) {
		s.round(ctx, false)
		hasPaused = true
	}
	return hasPaused
}

// conclude ends a survey that has an end.
func (s *survey) conclude(ctx context.Context) {
	s.lookClosely(ctx)
	if s.Prolong != nil && s.repeat(ctx, s.Prolong) {
		s.lookClosely(ctx)
	}
	// Only now does the history end with the present that the sinks have.
	if s.TimeLag && s.Since.IsZero() && len(s.Groups) > 0 && s.readNamed(ctx) {
		s.endRound(ctx)
	}
}

// lookClosely adds the disks, the records and the history to the last round.
func (s *survey) lookClosely(ctx context.Context) {
	if ctx.Err() == nil {
		s.lastDirectories(ctx)
	}
	if !s.TimeLag || ctx.Err() != nil {
		return
	}
	s.examineBacklogs(ctx)
	s.sampleTails(ctx)
	if s.Since.IsZero() || !s.recall.isRead {
		s.recall.repeatsSuspects = true // only the rounds can show that their timestamps are the times of events
		s.readHistory(ctx)
	}
	s.endRound(ctx)
}

// poll sends the requests that all rounds have.
func (s *survey) poll(ctx context.Context) {
	s.missingGroups(ctx)
	s.relate()
	// In this order, a commit that is outside of its log cannot be the result of a race, and no lag is too low.
	s.logStarts(ctx)
	s.groups(ctx)
	s.narrow()
	held := s.logEnds(ctx)
	s.transactions(ctx, held)
	s.tasks(ctx)
}

// endRound passes the gaps and the backlogs of a round to the feed, unless the context has cut it short.
func (s *survey) endRound(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	s.hasRound = true
	s.awaitSchemas(ctx)
	if s.Watch {
		s.followControllers(ctx)
		s.gaps.keepCurrent()
	}
	s.summarize()
	r := &traffic.Round{
		Began: s.began, Ended: time.Now(), Requests: s.requests.Load(), Fetched: s.fetched, Backlog: s.backlogAt,
		Blind: s.gaps.has(allBrokers, ""), Unchecked: map[string]int{}, HasGroup: s.hasGroup,
	}
	r.Positions = s.positions
	for x, span := range s.gaps.all {
		if isCurrent := span.once || s.gaps.current[x]; isCurrent && s.matters(x) {
			r.Unchecked[x.id]++
			r.Incomplete = r.Incomplete || !x.optional && x.kind != traffic.Denied
		}
	}
	r.Tails = s.tails.found
	r.History, s.recall.history, s.recall.fetched = s.recall.history, nil, s.fetched
	if r.History != nil && !s.Watch { // the present is as old as it was before the history was read
		r.Ended = r.History.To
	}
	s.feed.Round(r)
}

// summarize sets the selection, the gaps and the findings about controllers in the summary.
func (s *survey) summarize() {
	v := s.exam
	v.Topics, v.Groups, v.Gaps = maps.Clone(s.selected), s.Groups, append(s.unchecked(), v.Gaps...)
	v.NamedTopics, v.Complaints = s.Topics, slices.Concat(s.complaints(), s.absent)
	v.Unseen = slices.Concat(s.missingInventory(), s.unseenQuotas, s.unseenACLs, v.Unseen, s.tails.unseen(), s.related.unseen(), s.statuses.unseen)
	v.Absent = lists.Where(s.tails.absent, s.lacksTopic)
	v.Related = s.related.topics
	v.AllTransactions, v.Refusals = s.hasAllTransactions(), s.refusals()
	v.Withhold(s.isHosted)
	if s.WantsTopic != nil {
		v.Topics = map[string]bool{}
		for name := range s.topics {
			v.Topics[name] = s.isSelected(name)
		}
	}
	s.feed.Update(func(sum *traffic.Summary) { sum.Survey = v })
}

// beginRound asks again for the brokers, leaders and groups.
func (s *survey) beginRound(ctx context.Context) {
	s.began = time.Now()
	s.gaps.beginRound()
	s.bootstrap.stalled = nil
	for _, n := range s.nodes {
		n.stalled = nil
	}
	s.reload(ctx)
	why := s.metadata(ctx)
	if why != nil && s.Watch && s.any().link == nil { // all brokers can have other addresses now
		if err := s.dialBootstrap(ctx); err != nil {
			why = s.silence(err)
		}
	}
	if why != nil && s.Watch && s.any().isReady() { // one has just returned
		why = s.metadata(ctx)
	}
	if why != nil {
		s.skip(ctx, allBrokers, *why)
	} else if s.Watch {
		s.renew(ctx)
		s.takeInventory(ctx)
	}
	s.listGroups(ctx)
}
