package survey

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// firstRound passes the present with its evidence to the feed. After an interrupt, the feed gets as much as has been read.
func (s *survey) firstRound(ctx context.Context) {
	var clock clockCheck
	s.progress.enter("asking for offsets and members")
	s.poll(ctx, func() { s.settings(once(ctx)) }, func() { clock = s.checkClock() })
	if ctx.Err() != nil {
		return
	}
	s.setClock(ctx, clock)
	s.tails.ends = s.extents
	s.progress.enter(readingEvidence)
	s.gather(ctx, false, s.isHistoryDue(ctx, true))
	s.passRound(ctx)
}

const readingEvidence = "reading records and commits"

// round passes the present to the feed, unless the context ends.
func (s *survey) round(ctx context.Context) {
	s.beginRound(ctx)
	s.tails.found = nil
	if s.Watch {
		s.gather(ctx, s.TimeLag && s.tails.isDue, s.isHistoryDue(ctx, false))
	}
	s.endRound(ctx)
}

// gather reads the backlogs, and some of the other evidence.
func (s *survey) gather(ctx context.Context, withTails, withHistory bool) {
	isAskedFor, whole, past := !s.Since.IsZero() && !s.recall.isRead, &budget{bytes: s.FetchLimit}, &budget{}
	if withHistory && !isAskedFor && s.mayReadJournals() && !s.lacksTopic(journal.Offsets) { // a few large batches could take all
		past.bytes, whole.bytes = s.FetchLimit/2, s.FetchLimit-s.FetchLimit/2
	}
	errands := s.renewBacklogs()
	s.waves.Together(func() { errands = s.screen(errands) }, func() {
		if withTails || withHistory || !s.hasRound {
			s.findLocalStarts()
		}
	})
	slices.SortFunc(errands, (*errand).compareTo)
	l := s.newLook(whole, errands)
	l.begin(ctx)
	s.waves.Together(func() { l.finish(ctx) }, func() {
		if withHistory && !isAskedFor {
			s.readRecent(once(ctx), past)
		}
	}, func() {
		if withTails {
			s.sampleTails(whole)
		}
		if withHistory && isAskedFor { // the history needs the samples
			s.readSince(once(ctx))
		}
	})
	s.unsampled = l.unsampled()
}

// repeat adds a round after each pause, and reports whether there was any.
func (s *survey) repeat(ctx context.Context, pause func(context.Context) bool) (hasPaused bool) {
	for ctx.Err() == nil && pause(ctx) {
		s.round(ctx)
		hasPaused = true
	}
	return hasPaused
}

// conclude ends a survey that has an end.
func (s *survey) conclude(ctx context.Context) {
	s.lookClosely(ctx)
	if ctx.Err() != nil && s.TimeLag && s.FetchLimit > 0 {
		g := lastingGap(unreadRecords, obstacle{kind: traffic.NotSent, node: -1, reason: "the check was interrupted"}, s.now())
		s.out.feed.Update(func(sum *traffic.Summary) { sum.Gaps = append(sum.Gaps, g) })
	}
	if s.Prolong != nil && s.repeat(ctx, s.Prolong) {
		s.lookClosely(ctx)
	}
	// Only now does the history end with the present that the sinks have.
	if s.TimeLag && s.Since.IsZero() && len(s.Groups) > 0 && ctx.Err() == nil && s.mayReadJournals() {
		s.progress.enter(readingEvidence)
		s.readNamed(once(ctx))
		s.endRound(ctx)
	}
}

// lookClosely adds the disks, the records and the history to the last round.
func (s *survey) lookClosely(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	if !s.TimeLag {
		s.lastDirectories()
		return
	}
	s.progress.enter(readingEvidence)
	s.recall.repeatsSuspects = true // only the rounds can show that their timestamps are the times of events
	s.waves.Together(s.lastDirectories, func() { s.gather(ctx, true, s.Since.IsZero() || !s.recall.isRead) })
	s.endRound(ctx)
}

// poll sends the requests that all rounds have. Some further tasks run beside the first requests.
func (s *survey) poll(ctx context.Context, further ...func()) {
	s.relate()
	s.advanceHorizons()
	// In this order, a commit that is outside of its log cannot be the result of a race, and no lag is too low.
	s.waves.Together(append(further, func() { s.logStarts(ctx) })...)
	s.releaseTapes()
	s.missingGroups(ctx)
	s.groups(ctx)
	s.narrow()
	s.readQueues(ctx)
	held := s.logEnds(ctx)
	s.releaseTapes()
	s.markHorizons()
	s.placeQueues()
	s.noteUncommitted()
	s.forgetBacklogs()
	s.polledAt = time.Now()
	s.waves.Together(func() { s.transactions(ctx, held) }, func() { s.tasks(ctx) }, func() { s.reassignments(ctx) })
}

// endRound is passRound, unless the context has cut the round short.
func (s *survey) endRound(ctx context.Context) {
	if ctx.Err() == nil {
		s.passRound(ctx)
	}
}

// passRound passes the gaps and the evidence of a round to the feed.
func (s *survey) passRound(ctx context.Context) {
	s.hasRound = true
	s.releaseTapes()
	s.awaitSchemas(ctx)
	s.progress.enter("")
	if s.Watch {
		s.followControllers(ctx)
		s.gaps.keepCurrent()
	}
	s.summarize()
	r := &traffic.Round{
		Began: s.out.at(s.began), Ended: s.now(), Requests: s.requests.Load(), Fetched: s.fetched, Backlog: s.backlogAt,
		Blind: s.gaps.has(allBrokers, ""), Unchecked: map[string]int{}, HasGroup: s.hasGroup,
	}
	r.Positions = s.positions
	r.Queues = lists.Map(s.knownQueues(), s.valueOf)
	for x, span := range s.gaps.all {
		if isCurrent := span.once || s.gaps.current[x]; isCurrent && s.matters(x) {
			r.Unchecked[x.id]++
			r.Incomplete = r.Incomplete || !x.optional && x.kind != traffic.Denied
		}
	}
	r.Tails, r.History, s.recall.history = s.tails.found, s.recall.history, nil
	if r.History != nil && !s.Watch { // the present is as old as it was before the history was read
		r.Ended = r.History.To
	}
	s.out.feed.Round(r)
	s.out.forgetRetired()
}

// summarize sets the selection, the gaps and the findings about controllers in the summary.
func (s *survey) summarize() {
	v := s.exams.last
	v.Topics, v.Groups, v.Gaps = maps.Clone(s.selected), s.Groups, append(s.unchecked(), v.Gaps...)
	v.NamedTopics, v.Complaints = s.Topics, slices.Concat(s.complaints(), s.absent)
	v.Unseen = slices.Concat(s.missingInventory(), s.unseenQuotas, s.unseenACLs, v.Unseen, s.tails.unseen(), s.related.unseen(), s.statuses.unseen)
	if len(s.unsampled) > 0 {
		v.Unseen = append(v.Unseen, "the unread records of "+words.Groups(s.unsampled)+" (they exceed --max-fetch)")
	}
	v.Prompt = s.promptGroups()
	if n := len(v.Prompt); n > 0 && !s.Watch { // a watch sees enough of these groups itself
		v.Unseen = append(v.Unseen, "the recent past of "+words.Count(n, "group")+" without a time lag (--group reads it)")
	}
	v.Unrecalled, v.MayBeTunnel = s.unrecalled(), s.mayBeTunnels()
	v.Absent = lists.Where(s.tails.absent, s.lacksTopic)
	v.Related, v.Unread = s.related.topics, s.tails.unread
	v.AllTransactions, v.Refusals = s.hasAllTransactions(), s.refusals()
	v.Vanished = s.vanished()
	v.Withhold(s.isHosted)
	if s.WantsTopic != nil {
		v.Topics = map[string]bool{}
		for name := range s.topics {
			v.Topics[name] = s.isSelected(name)
		}
	}
	s.out.feed.Update(func(sum *traffic.Summary) { sum.Survey = v })
}

// beginRound asks again for the brokers, leaders and groups, and polls them.
func (s *survey) beginRound(ctx context.Context) {
	s.began = time.Now()
	s.gaps.beginRound()
	s.bootstrap.stalled = nil
	for _, n := range s.nodes {
		n.stalled = nil
	}
	why := s.metadata(ctx)
	if why != nil && s.Watch && s.any().link == nil { // all brokers can have other addresses now
		if err := s.dialBootstrap(ctx); err != nil {
			why = s.silence(err)
		}
	}
	if why != nil && s.Watch && s.any().isReady() { // a broker has just returned
		why = s.metadata(ctx)
	}
	tasks := []func(){func() { s.listGroups(ctx) }}
	if why != nil {
		s.skip(ctx, allBrokers, *why)
	} else if s.Watch {
		s.renew(ctx)
		tasks = append(tasks, func() { s.settings(once(ctx)) }, s.takeInventory)
	}
	s.poll(ctx, tasks...)
}
