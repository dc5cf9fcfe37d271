package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// position is an offset that a group has committed.
type position struct {
	partition
	offset int64
}

// reading is a group with a topic that it should read.
type reading struct{ group, topic string }

// extent has the offsets of a partition in this round.
type extent struct {
	leader             *node
	start, stable, end int64
}

// backlog is what is known about the records from a position on. It is kept while a group can be there.
type backlog struct {
	traffic.Backlog
	log     extent
	group   string // one of those at the position
	pass    int    // of the survey, when one was last seen there
	active  bool   // one with members was
	topicID string
	first   int64 // the offset of the first record; negative until it is found
	open    bool  // that record is beyond the last stable offset, so it can still be aborted
	bytes   int64 // of the batches that were read
	spanned int64 // the offsets in them
	uneven  bool  // some of these are no records
	counted bool  // no more batches are read only to count their records
	blocks  bool  // a group with members is still at the position, and there is no sample
	sampled bool
	search  bisection
	segment segment
	unread  unread // it outlasts the deletion of the first record
}

// unread is the first offset from a position on that is not known to be a marker or aborted.
type unread struct {
	offset   int64
	isRecord bool
}

// lost returns the number of deleted offsets that can have been records.
func (b *backlog) lost() int64 {
	if n := b.log.start - b.unread.offset; n > flow.Markers || n > 0 && b.unread.isRecord {
		return n
	}
	return 0
}

// firstUnread returns unread with what has been read since, unless records were lost before that.
func (b *backlog) firstUnread() unread {
	switch {
	case b.lost() > 0:
		return b.unread
	case b.first < 0:
		return unread{offset: b.Read}
	case b.Method == traffic.Fetched:
		return unread{b.first, !b.open}
	}
	return b.unread
}

// isOutdated reports whether the log has changed in a way that affects the first record.
func (b *backlog) isOutdated(log extent) bool {
	isDeleted := b.first >= 0 && log.start > b.first
	isDecided := b.open && log.stable > b.first
	return isDeleted || isDecided || log.end < b.log.end
}

// advance moves Read forward to an offset. A bisection is only valid for the earlier one.
func (b *backlog) advance(offset int64) {
	if offset <= b.Read {
		return
	}
	if b.Read = offset; b.Method != traffic.Fetched {
		b.search = bisection{}
		b.found("", -1, 0)
	}
}

// lacksRecord reports whether a Fetch can find the first record.
func (b *backlog) lacksRecord() bool {
	return b.Read < b.log.end && (b.first < 0 || b.Method == traffic.Searched)
}

// noteCommit notes the offset of a group in a partition of a response.
func (s *survey) noteCommit(group, topic string, v tape.Value) {
	offset := v.Get("CommittedOffset").Int() + v.Get("StartOffset").Int()
	at := position{partition{topic, int32(v.Get("PartitionIndex").Int())}, offset}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.TimeLag && offset >= 0 {
		c := s.recall.groups[group]
		s.notePosition(at, group, s.active[group] || c != nil && c.isUnsteady) // its members can have crashed there
		s.recall.notePosition(group, at)
		r := reading{group, topic}
		s.commits[r] = append(s.commits[r], at.index)
	}
}

// notePosition notes that a group is at a position.
func (s *survey) notePosition(at position, group string, hasMembers bool) {
	b := s.backlogs[at]
	if b == nil {
		if _, hasLog := s.starts[at.partition]; !hasLog {
			return
		}
		b = &backlog{}
		s.backlogs[at] = b
	}
	b.active = hasMembers || b.active && b.pass == s.pass
	b.group, b.pass = group, s.pass
}

// forgetBacklogs removes the backlogs that groups were seen to have left.
func (s *survey) forgetBacklogs() {
	maps.DeleteFunc(s.backlogs, func(_ position, b *backlog) bool {
		isUnseen := s.hasGroup(b.group) && !s.polled[b.group]
		return b.pass != s.pass && !isUnseen
	})
}

// isNew reports whether the backlog has never been compared with its log.
func (b *backlog) isNew() bool { return b.log.leader == nil }

// noteUncommitted adds a position before the start of each partition in which a group lacks an offset.
func (s *survey) noteUncommitted() {
	for r, committed := range s.commits {
		if !s.TimeLag || !s.polled[r.group] || len(committed) >= len(s.topics[r.topic]) {
			continue
		}
		slices.Sort(committed)
		for _, p := range s.topics[r.topic] {
			if _, ok := slices.BinarySearch(committed, p.index); !ok {
				s.notePosition(position{partition{r.topic, p.index}, traffic.NoOffset}, r.group, false)
			}
		}
	}
}

// positions implements traffic.Round.Positions.
func (s *survey) positions(yield func(traffic.Position) bool) {
	for at := range s.backlogs {
		if !yield(traffic.Position{Topic: at.topic, Partition: at.index, Offset: at.offset}) {
			return
		}
	}
}

// backlogAt implements traffic.Round.Backlog.
func (s *survey) backlogAt(topic string, index int32, offset int64) *traffic.Backlog {
	b := s.backlogs[position{partition{topic, index}, offset}]
	if b == nil || b.isNew() {
		return nil
	}
	v, limits := b.Backlog, s.retention[topic]
	if v.Method == "" && (s.unreadable[topic] || s.FetchLimit == 0) {
		v.Method = traffic.Searched
	}
	v.Method, v.Retention = cmp.Or(v.Method, traffic.Fetched), limits.age
	if b.Method == traffic.Fetched {
		v.First = max(b.first, 0)
	}
	v.OffsetBytes = float64(b.bytes) / float64(max(b.spanned, 1))
	if !limits.onlyCompacts {
		v.Lost = b.lost()
	}
	if limits.bytes > 0 && b.bytes > 0 {
		v.Capacity = max(int64(float64(limits.bytes)/float64(b.bytes)*float64(b.spanned)), 1)
	}
	return &v
}

// look is the examination of the backlogs in one round.
type look struct {
	*survey
	left  atomic.Int64 // bytes
	until time.Time
	// throttled has the nodes that get no further Fetch, because each would delay the other requests too.
	throttled sync.Map
}

// queue has the backlogs of a partition that need requests, in the order of their offsets. A
// request can only name a partition once.
type queue struct {
	partition
	all  []*backlog
	size int64 // of the next Fetch
}

// examineBacklogs finds the first record after each committed offset, unless that is known.
func (s *survey) examineBacklogs(ctx context.Context) {
	queues := s.renewBacklogs()
	l := &look{survey: s, until: time.Now().Add(cmp.Or(s.config().Timeout, client.DefaultTimeout))}
	l.left.Store(s.FetchLimit)
	s.each(func(n *node) {
		f := newFetcher(l, n)
		f.read(ctx, queues[n], readCommitted, func(b *backlog) bool { return b.lacksRecord() && b.Read < b.log.stable })
		f.read(ctx, queues[n], readUncommitted, func(b *backlog) bool { return b.lacksRecord() && b.Read >= b.log.stable })
	})
	s.each(func(n *node) { // with the bytes that are left
		l.bisect(ctx, n, queues[n])
		f := newFetcher(l, n)
		f.sample(ctx, queues[n])
		f.count(ctx, queues[n])
		f.date(ctx, queues[n])
	})
	s.fetchLeft = l.left.Load()
}

// renew adapts a backlog to the present state of its log.
func (b *backlog) renew(offset int64, log extent, topicID string) {
	next, isSameLog := unread{offset: offset}, !b.isNew() && b.topicID == topicID
	if isSameLog && log.end >= b.log.end {
		next = b.firstUnread()
	}
	if !isSameLog || b.isOutdated(log) {
		*b = backlog{Backlog: traffic.Backlog{Offset: offset, Read: offset}, group: b.group, pass: b.pass, active: b.active, first: -1}
	}
	b.log, b.topicID, b.unread = log, topicID, next
	b.advance(log.start)
}

// renewBacklogs renews the backlogs of this round, and returns those that need requests by their leaders.
func (s *survey) renewBacklogs() map[*node][]queue {
	lists := map[partition][]*backlog{}
	for at, b := range s.backlogs {
		log, ok := s.extents[at.partition]
		if !ok || b.pass != s.pass {
			continue
		}
		b.renew(at.offset, log, s.topicIDs[at.topic])
		b.blocks = b.active && b.first >= 0 && !b.sampled
		if b.blocks || b.lacksRecord() || b.needsDate(s.retention[at.topic]) {
			lists[at.partition] = append(lists[at.partition], b)
		}
	}
	queues := map[*node][]queue{}
	for p, all := range lists {
		slices.SortStableFunc(all, func(a, b *backlog) int { return cmp.Compare(a.Offset, b.Offset) })
		n := all[0].log.leader
		queues[n] = append(queues[n], queue{partition: p, all: all})
	}
	return queues
}

// pending returns copies of the queues with the backlogs for which a condition holds, if they have any.
func pending(queues []queue, holds func(*backlog) bool) (some []queue) {
	for _, q := range queues {
		if slices.ContainsFunc(q.all, holds) {
			q.all = slices.DeleteFunc(slices.Clone(q.all), func(b *backlog) bool { return !holds(b) })
			some = append(some, q)
		}
	}
	return some
}

// topicsOf returns the topics of a request with an entry for each queue. The first queue stays first.
func topicsOf(queues []queue, entry func(*queue) object) (topics []any) {
	byName := map[string]object{}
	for i := range queues {
		q := &queues[i]
		t := byName[q.topic]
		if t == nil {
			t = object{"name": q.topic, "topic": q.topic, "partitions": []any{}}
			byName[q.topic], topics = t, append(topics, t)
		}
		t["partitions"] = append(t["partitions"].([]any), entry(q))
	}
	return topics
}

// entriesOf returns the partitions in the topics of a response.
func entriesOf(topics tape.Value, nameField string) map[partition]tape.Value {
	entries := map[partition]tape.Value{}
	for t := range topics.Elements() {
		name := t.Get(nameField).Text()
		for p := range t.Get("Partitions").Elements() {
			entries[partition{name, int32(p.Get("PartitionIndex").Int())}] = p
		}
	}
	return entries
}
