package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// backgroundTime is the length of a history that the user has not asked for.
const backgroundTime = 3 * time.Hour

// inquiry is one reading of the history.
type inquiry struct {
	*survey
	result  *traffic.History
	options journal.Options
	probers map[partition]*prober
	hash    partitioner.GroupHash
	tried   []partition // the logs of coordinators
	parts   []*part     // the parts that were read of the coordinators' logs
	budget  *budget
	// incomplete has the logs of which a failure, or a budget with NotSent, has left records unread.
	incomplete map[partition]traffic.Obstacle
}

// isHistoryDue reports whether a round reads the history. The first round does, so that its states are right at once. A
// check reads the history that the user has asked for at its end, so that the history reaches up to the present.
func (s *survey) isHistoryDue(ctx context.Context, isFirst bool) bool {
	switch {
	case !s.TimeLag || s.Brief:
		return false
	case s.Watch:
		return s.findMoves(once(ctx)) || s.rounds == 0 || s.hasUnreadSuspects()
	}
	return isFirst && s.Since.IsZero()
}

// mayReadJournals reports whether the user and the permissions allow records of groups.
func (s *survey) mayReadJournals() bool {
	return s.FetchLimit > 0 && !slices.Contains(s.recall.denied, journal.Offsets)
}

// readRecent prepares the recent history of the groups that are suspicious or new.
func (s *survey) readRecent(ctx context.Context, b *budget) {
	suspects, others := s.dueGroups()
	others = s.withoutPrompt(others)
	if !s.recall.isRead && s.FetchLimit == 0 {
		for _, c := range s.recall.groups {
			c.isIncomplete = c.isEmpty // for a group with members, the polls show its progress without a history
		}
	}
	s.recall.isRead = true
	if len(suspects)+len(others) > 0 && s.mayReadJournals() {
		q := s.newInquiry(true, b)
		q.readGroups(ctx, suspects, others)
		q.finish(slices.Concat(suspects, others))
	}
}

// readNamed prepares the history of the named groups with the records of their stops.
func (s *survey) readNamed(ctx context.Context) {
	q := s.newInquiry(true, &budget{bytes: s.FetchLimit})
	names := slices.Sorted(slices.Values(s.Groups))
	q.result.Named = true
	q.result.Step = leastStep
	q.readGroups(ctx, names, nil)
	q.readStops(ctx)
	q.finish(names)
}

// readSince prepares the history that the user has asked for.
func (s *survey) readSince(ctx context.Context) {
	q := s.newInquiry(false, &budget{bytes: s.FetchLimit})
	suspects, others := s.dueGroups()
	q.read(ctx, s.Groups)
	q.finish(slices.Concat(suspects, others))
}

func (s *survey) newInquiry(isBackground bool, b *budget) *inquiry {
	// The history ends with the offsets that the sinks have, however long the evidence has taken since.
	h := &traffic.History{From: s.Since.Truncate(time.Millisecond), To: s.out.at(s.polledAt).Truncate(time.Millisecond), Background: isBackground}
	q := &inquiry{survey: s, result: h, budget: b, probers: map[partition]*prober{}, incomplete: map[partition]traffic.Obstacle{}}
	q.options = journal.Options{Codec: s.codec, WantsGroup: s.isSelectedGroup, WantsTopic: s.isSelected, TopicNames: map[string]string{}}
	q.options.LeastHold = flow.Strict
	q.hash = s.traits().Groups
	q.options.HidesBatches = !s.traits().Has(model.DenseJournals)
	for name, id := range s.topicIDs {
		q.options.TopicNames[id] = name
	}
	if isBackground {
		h.From = h.To.Add(-backgroundTime)
		h.Step = backgroundTime
	} else if s.Until.Before(h.To) {
		h.Until = s.Until.Truncate(time.Millisecond)
	}
	return q
}

// finish keeps the history for the end of this round, and notes for which of the groups the history is incomplete.
func (q *inquiry) finish(groups []string) {
	slices.SortStableFunc(q.result.Groups, func(a, b *traffic.GroupHistory) int { return cmp.Compare(a.Name, b.Name) })
	for _, g := range q.result.Groups {
		if c := q.recall.groups[g.Name]; c != nil && q.Watch {
			c.moves.learn(g, q.result.To.UnixMilli())
		}
	}
	q.recall.history = q.result
	q.recall.isRead = true
	for _, name := range groups {
		if c := q.recall.groups[name]; c != nil {
			index, ok := q.hash.Of(name, max(len(q.topics[journal.Offsets]), 1))
			kind, isIncomplete := q.incomplete[partition{journal.Offsets, index}]
			c.isIncomplete = isIncomplete || !ok && len(q.incomplete) > 0
			c.wasSuspect = c.wasSuspect && (!isIncomplete || kind == traffic.NotSent) // after a failure, the group is due again
		}
	}
}

// readGroups reads the recent history of two sorted lists of groups. The others only get the bytes that the suspects have left.
func (q *inquiry) readGroups(ctx context.Context, suspects, others []string) {
	q.options.WantsGroup = func(name string) bool { return isIn(suspects, name) || isIn(others, name) }
	attended := lists.Where(slices.Concat(suspects, others), func(name string) bool { return q.active[name] })
	first := q.partOf(q.budget, suspectBytes)
	second := q.partOf(q.budget, bytesForOthers(len(attended)))
	var claims []claim
	for _, p := range q.journals(ctx, journal.Offsets, slices.Concat(suspects, others)) {
		c := claim{partition: p, budget: second}
		for _, name := range suspects {
			if index, ok := q.hash.Of(name, len(q.topics[p.topic])); !ok || index == p.index {
				c.budget = first
				c.essential = max(c.essential, q.essentialPast(name))
			}
		}
		claims = append(claims, c)
	}
	slices.SortStableFunc(claims, func(a, b claim) int { return cmp.Compare(b.essential, a.essential) }) // the suspects are first
	all := q.stretches(ctx, claims)
	for _, x := range all {
		if x.budget == first && !q.Watch {
			q.resume(x)
		}
	}
	q.readJournals(ctx, all)
	if len(q.result.Groups) == 0 { // otherwise the hash is right, and the missing groups are idle
		q.search(ctx, attended, first)
	}
	q.addQueues()
	q.probeLogs(ctx, suspects)
}

func isIn(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}

// readAll adds some logs to the history.
func (q *inquiry) readAll(ctx context.Context, logs []partition, b *budget) {
	q.readJournals(ctx, q.stretches(ctx, lists.Map(logs, func(p partition) claim { return claim{partition: p, budget: b} })))
}

// read reads the history of some groups, or of everything if groups is empty.
func (q *inquiry) read(ctx context.Context, groups []string) {
	h := q.result
	logs := q.journals(ctx, journal.Offsets, groups)
	h.HasTransactions = len(groups) == 0
	if h.HasTransactions {
		logs = append(logs, q.journals(ctx, journal.Transactions, nil)...)
	}
	q.readAll(ctx, logs, q.budget)
	isTransactional := func(t traffic.Tail) bool { return t.Shape.Transactional }
	if !h.HasTransactions && slices.ContainsFunc(q.tails.found, isTransactional) {
		h.HasTransactions = true
		q.readAll(ctx, q.journals(ctx, journal.Transactions, nil), q.budget) // with the bytes that the groups have left
	} else if !h.HasTransactions && !h.Background && q.lacksTopic(journal.Transactions) {
		// The first transaction creates the topic. Metadata also lacks it if the user may not see it.
		h.HasTransactions = q.topicErrors(journal.Transactions)[journal.Transactions] == "UNKNOWN_TOPIC_OR_PARTITION"
	}
	q.search(ctx, groups, q.budget)
	q.lookBack(ctx)
	q.explainEmptiness(ctx)
	q.addQueues()
	q.progress.refine("looking up when records were written")
	q.probeLogs(ctx, nil)
	q.waves.Together(func() { q.readStops(ctx) }, q.readLetters)
}

// journals returns the partitions of an internal topic that should have some groups, or all partitions if groups is empty.
// It leaves out the partitions that were tried before.
func (q *inquiry) journals(ctx context.Context, topic string, groups []string) (all []partition) {
	list := q.topics[topic]
	if len(list) == 0 {
		q.explainAbsence(ctx, topic)
		return nil
	}
	for _, name := range groups {
		if index, ok := q.hash.Of(name, len(list)); ok && !slices.Contains(all, partition{topic, index}) {
			all = append(all, partition{topic, index})
		}
	}
	if all == nil {
		all = lists.Map(list, func(p leader) partition { return partition{topic, p.index} })
	}
	return lists.Where(all, func(p partition) bool { return !slices.Contains(q.tried, p) })
}

// explainAbsence adds the gap for an internal topic that Metadata lacks, unless nothing has created it yet.
func (q *inquiry) explainAbsence(ctx context.Context, topic string) {
	if q.result.Background {
		return
	}
	groups, _ := q.groupNames()
	if code := q.topicErrors(topic)[topic]; isDenied(code) {
		q.miss(ctx, partition{topic, -1}, refusal(pastEvents, nil, code))
	} else if topic == journal.Offsets && len(groups) > 0 {
		q.miss(ctx, partition{topic, -1}, obstacle{kind: traffic.NotSent, node: -1, reason: "the cluster does not offer that topic"})
	}
}

// miss notes that a part of an internal topic could not be read. The index is negative for all of it.
func (q *inquiry) miss(ctx context.Context, p partition, why obstacle) {
	if why.kind == traffic.Denied {
		why.reason += " " + p.topic
		q.recall.denied = lists.AppendNew(q.recall.denied, p.topic)
	} else if p.index >= 0 {
		q.incomplete[p] = why.kind
	}
	if !q.result.Background {
		q.skip(ctx, pastEvents, why)
		q.addGap("the history lacks records of %s: %s", p.topic, why.reason)
	}
}

func (q *inquiry) addGap(format string, args ...any) {
	q.result.Gaps = lists.AppendNew(q.result.Gaps, fmt.Sprintf(format, args...))
}
