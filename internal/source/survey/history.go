package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

// Limits of the history that the user has not asked for.
const (
	backgroundTime = 3 * time.Hour
	suspectBytes   = 16 << 20 // of the logs that have suspicious groups
	otherBytes     = 32 << 20 // of the other logs
)

// inquiry is one reading of the history.
type inquiry struct {
	*survey
	result  *traffic.History
	options journal.Options
	probers map[partition]*prober
	hash    partitioner.GroupHash
	tried   []partition // the logs of coordinators
	parts   []*part     // of those that could be read
	left    int64       // bytes
	until   time.Time   // zero without a limit
}

// isHistoryDue reports whether a round reads the history. The first one does, so that its states are right at once. A check
// reads the history that the user has asked for at its end, so that this reaches up to the present.
func (s *survey) isHistoryDue(isFirst bool) bool {
	switch {
	case !s.TimeLag || s.Brief:
		return false
	case s.Watch:
		return s.noteRepairs() || s.rounds == 0
	}
	return isFirst && s.Since.IsZero()
}

// readHistory prepares the history for the end of this round: the one that the user has asked for, once, and otherwise
// the recent one of the groups that are suspicious or new.
func (s *survey) readHistory(ctx context.Context) {
	suspects, others := s.dueGroups()
	q := s.newInquiry(s.Since.IsZero() || s.recall.isRead)
	switch {
	case !q.result.Background:
		s.once(func() { q.read(ctx, s.Groups) })
	case len(suspects)+len(others) > 0 && q.mayGoOn(ctx):
		s.once(func() { q.readRecent(ctx, suspects, others) })
	default:
		return
	}
	q.finish()
}

// readNamed prepares the history of the named groups with the records of their stops, and reports whether there is one.
func (s *survey) readNamed(ctx context.Context) bool {
	q := s.newInquiry(true)
	q.result.Named, q.result.Step = true, leastStep
	if !q.mayGoOn(ctx) {
		return false
	}
	s.once(func() {
		q.readRecent(ctx, slices.Sorted(slices.Values(s.Groups)), nil)
		q.readStops(ctx)
	})
	q.finish()
	return true
}

func (s *survey) newInquiry(isBackground bool) *inquiry {
	h := &traffic.History{From: s.Since.Truncate(time.Millisecond), To: time.Now().Truncate(time.Millisecond), Background: isBackground}
	q := &inquiry{survey: s, result: h, left: s.FetchLimit, probers: map[partition]*prober{}}
	q.options = journal.Options{Codec: s.codec, WantsGroup: s.isSelectedGroup, WantsTopic: s.isSelected, TopicNames: map[string]string{}}
	q.options.LeastHold = flow.Strict
	q.hash, q.options.HidesBatches = s.traits().Groups, !s.traits().Has(model.DenseJournals)
	for name, id := range s.topicIDs {
		q.options.TopicNames[id] = name
	}
	if isBackground {
		h.From, q.left = h.To.Add(-backgroundTime), s.FetchLimit-(s.fetched-s.recall.fetched)
		h.Step, q.until = backgroundTime, h.To.Add(cmp.Or(s.config().Timeout, client.DefaultTimeout)/2)
	} else if s.Until.Before(h.To) {
		h.Until = s.Until.Truncate(time.Millisecond)
	}
	return q
}

// finish keeps the history for the end of this round.
func (q *inquiry) finish() {
	slices.SortStableFunc(q.result.Groups, func(a, b *traffic.GroupHistory) int { return cmp.Compare(a.Name, b.Name) })
	q.recall.history, q.recall.isRead = q.result, true
}

// readRecent reads the history of two sorted lists of groups. The others only get the bytes and the time that the
// suspects have left.
func (q *inquiry) readRecent(ctx context.Context, suspects, others []string) {
	q.options.WantsGroup = func(name string) bool { return isIn(suspects, name) || isIn(others, name) }
	read := func(groups []string, bytes int64) {
		if len(groups) == 0 {
			return
		}
		if q.mayGoOn(ctx) {
			spared := max(q.left-bytes, 0)
			q.left -= spared
			q.readJournals(ctx, q.journals(ctx, journal.Offsets, groups))
			if len(q.result.Groups) == 0 { // otherwise the hash is right, and the missing groups are idle
				q.search(ctx, lists.Where(groups, func(name string) bool { return q.active[name] }))
			}
			q.left += spared
		}
		if !q.isOver(ctx) {
			q.probeLogs(ctx, lists.Where(q.result.Groups, func(g *traffic.GroupHistory) bool { return isIn(groups, g.Name) }))
		}
	}
	read(suspects, suspectBytes)
	read(others, otherBytes)
}

func isIn(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}

// mayGoOn reports whether the limits and the permissions allow more records of groups.
func (q *inquiry) mayGoOn(ctx context.Context) bool {
	return q.left > 0 && !q.isOver(ctx) && !slices.Contains(q.recall.denied, journal.Offsets)
}

// read reads the history of some groups, or of everything if there are none.
func (q *inquiry) read(ctx context.Context, groups []string) {
	h := q.result
	logs := q.journals(ctx, journal.Offsets, groups)
	if h.HasTransactions = len(groups) == 0; h.HasTransactions {
		logs = append(logs, q.journals(ctx, journal.Transactions, nil)...)
	}
	q.readJournals(ctx, logs)
	isTransactional := func(t traffic.Tail) bool { return t.Shape.Transactional }
	if !h.HasTransactions && slices.ContainsFunc(q.tails.found, isTransactional) {
		h.HasTransactions = true
		q.readJournals(ctx, q.journals(ctx, journal.Transactions, nil)) // with the bytes that the groups have left
	}
	q.search(ctx, groups)
	q.lookBack(ctx)
	q.explainEmptiness(ctx)
	q.probeLogs(ctx, h.Groups)
	q.readStops(ctx)
	q.readLetters(ctx)
	q.progress("", 0, 0)
}

// journals returns the partitions of an internal topic that should have some groups, or all if there are none. It leaves
// out those that were tried before.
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
		all = lists.Each(list, func(p leader) partition { return partition{topic, p.index} })
	}
	return lists.Where(all, func(p partition) bool { return !slices.Contains(q.tried, p) })
}

// explainAbsence adds the gap for an internal topic that Metadata lacks, unless nothing has created it yet.
func (q *inquiry) explainAbsence(ctx context.Context, topic string) {
	if q.result.Background {
		return
	}
	groups, _ := q.groupNames()
	if code := q.topicErrors(ctx, topic)[topic]; isDenied(code) {
		q.miss(ctx, topic, refusal(pastEvents, nil, code))
	} else if topic == journal.Offsets && len(groups) > 0 {
		q.miss(ctx, topic, obstacle{kind: traffic.NotSent, node: -1, reason: "the cluster does not offer that topic"})
	}
}

// miss notes that a part of an internal topic could not be read.
func (q *inquiry) miss(ctx context.Context, topic string, why obstacle) {
	if why.kind == traffic.Denied {
		why.reason += " " + topic
		q.recall.denied = append(q.recall.denied, topic)
	}
	if !q.result.Background {
		q.skip(ctx, pastEvents, why)
		q.addGap("the history lacks records of %s: %s", topic, why.reason)
	}
}

func (q *inquiry) addGap(format string, args ...any) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.result.Gaps = lists.AppendNew(q.result.Gaps, fmt.Sprintf(format, args...))
}

func (q *inquiry) isOver(ctx context.Context) bool {
	return ctx.Err() != nil || !q.until.IsZero() && time.Now().After(q.until)
}

func (q *inquiry) progress(what string, done, total int64) {
	if q.Progress != nil && !q.result.Background {
		q.Progress(what, done, total)
	}
}

// leaderOf returns the leader of a partition, or nil.
func (s *survey) leaderOf(p partition) *node {
	list := s.topics[p.topic]
	if i := slices.IndexFunc(list, func(l leader) bool { return l.index == p.index }); i >= 0 {
		return s.nodes[list[i].node]
	}
	return nil
}

// lookUp sends ListOffsets with a timestamp for each partition to their leaders. The result lacks those with errors.
func (s *survey) lookUp(ctx context.Context, times map[partition]int64) map[partition]traffic.Probe {
	led, found := map[*node][]queue{}, make(map[partition]traffic.Probe, len(times))
	for p := range times {
		n := s.leaderOf(p)
		led[n] = append(led[n], queue{partition: p})
	}
	s.each(func(n *node) {
		if led[n] == nil {
			return
		}
		topics := topicsOf(led[n], func(x *queue) object {
			return object{"partitionIndex": x.index, "timestamp": times[x.partition]}
		})
		r, _, _ := s.call(ctx, n, "ListOffsets", object{"replicaId": -1, "topics": topics, "timeoutMs": 5000})
		s.mu.Lock()
		defer s.mu.Unlock()
		for p, v := range entriesOf(r.Get("Topics"), "Name") {
			if s.errorIn(v) == "" {
				found[p] = traffic.Probe{Asked: times[p], Offset: v.Get("Offset").Int(), Written: v.Get("Timestamp").Int()}
			}
		}
	})
	return found
}

// lookUpAll is lookUp with the same timestamp for all partitions.
func (s *survey) lookUpAll(ctx context.Context, all []partition, timestamp int64) map[partition]traffic.Probe {
	times := map[partition]int64{}
	for _, p := range all {
		times[p] = timestamp
	}
	return s.lookUp(ctx, times)
}
