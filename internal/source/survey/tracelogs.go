package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/trail"
	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
	stored "github.com/kscope/kscope/internal/traffic/batch"
)

// This file reads what trails need: the logs of the coordinators, and the records that wait before the traced records.

// tracedBacklogBytes are read to count the records between groups and the traced records. Beyond that, the count is a bound.
const tracedBacklogBytes = 2 << 20

// traceCommits gives the readers their commits. It reads from the time of the oldest record on, and the whole log if that
// lacks the commit before a record: the group can have begun later or paused, and the timestamp can be wrong.
func (s *survey) traceCommits(ctx context.Context) {
	q := s.newInquiry(true, &budget{bytes: s.FetchLimit})
	var names []string
	q.result.From = q.result.To
	s.tracing.eachReader(func(t *traced, r *trail.Reader) {
		if r.Queue == nil {
			names = append(names, r.Group)
			q.result.From = time.UnixMilli(min(q.result.From.UnixMilli(), max(t.oldest.Timestamp, 0)))
		}
	})
	if names == nil {
		return
	}
	names = lists.Distinct(names)
	q.options.WantsGroup = func(name string) bool { return isIn(names, name) }
	logs := q.journals(ctx, journal.Offsets, names)
	all := q.stretches(ctx, lists.Map(logs, func(p partition) claim { return claim{partition: p, budget: q.budget} }))
	q.readStretches(ctx, all)
	whole := map[*stretch]*stretch{}
	s.tracing.eachReader(func(t *traced, r *trail.Reader) {
		x := q.stretchOf(r, all)
		canGoBack := x != nil && whole[x] == nil && x.lacksStart()
		if canGoBack && lacksCommitBefore(x, t, r) {
			whole[x] = &stretch{partition: x.partition, start: x.start, from: x.start, end: x.end, budget: x.budget, perOffset: x.perOffset}
			whole[x].reader = q.options.Reader(x.topic)
		}
	})
	q.readStretches(ctx, lists.Where(lists.Map(all, func(x *stretch) *stretch { return whole[x] }), func(x *stretch) bool { return x != nil }))
	for x, longer := range whole {
		if longer.why == nil && longer.reader.First <= x.reader.First {
			*x = *longer
		} else {
			x.isCut = true
		}
	}
	absence := ""
	if logs == nil {
		absence = s.whyAbsent(journal.Offsets, pastEvents).reason
	}
	s.tracing.eachReader(func(t *traced, r *trail.Reader) {
		if r.Queue == nil {
			r.Hidden = cmp.Or(absence, q.giveCommits(t, r, q.stretchOf(r, all)))
		}
	})
}

// lacksStart reports whether the log has earlier records, which the budget can allow.
func (x *stretch) lacksStart() bool { return x.why == nil && x.isPartial && !x.isCut }

func (x *stretch) historyOf(name string) *traffic.GroupHistory {
	return lists.Find(x.reader.Groups, func(g *traffic.GroupHistory) bool { return g.Name == name })
}

// stretchOf returns the stretch that has the commits of a reader, or nil.
func (q *inquiry) stretchOf(r *trail.Reader, all []*stretch) *stretch {
	if r.Queue != nil {
		return nil
	}
	index, isKnown := q.hash.Of(r.Group, max(len(q.topics[journal.Offsets]), 1))
	if isKnown {
		return lists.Find(all, func(x *stretch) bool { return x.index == index })
	}
	return lists.Find(all, func(x *stretch) bool { return x.historyOf(r.Group) != nil })
}

// lacksCommitBefore reports whether a stretch fails to show that a reader has been before the traced records.
func lacksCommitBefore(x *stretch, t *traced, r *trail.Reader) bool {
	first := r.Offset
	if g := x.historyOf(r.Group); g != nil {
		for _, u := range g.Cursors {
			if u.Topic == t.oldest.Topic && u.Partition == t.oldest.Index && len(u.Commits) > 0 {
				first = u.Commits[0].Offset
			}
		}
	}
	return first > t.oldest.Offset
}

// giveCommits gives a reader its commits in a stretch, which can be nil. It returns why some are missing, or "".
func (q *inquiry) giveCommits(t *traced, r *trail.Reader, x *stretch) (hidden string) {
	const unkept = "the cluster does not keep its commits in " + journal.Offsets
	switch {
	case x == nil && len(q.incomplete) > 0:
		return "some partitions of " + journal.Offsets + " have no leader that responds"
	case x == nil:
		return unkept
	case x.why != nil && x.why.kind == traffic.Denied:
		return x.why.reason + " " + x.topic
	case x.why != nil: // without the end of the log, its last commit would seem to be the present one
		return x.why.reason
	case x.reader.Err != nil:
		return fmt.Sprintf("a record of %s/%d cannot be read: %v", x.topic, x.index, x.reader.Err)
	}
	bare := *r
	r.Complete = x.reader.Complete
	if g := x.historyOf(r.Group); g != nil {
		g.Complete = r.Complete
		r.SetHistory(g, t.oldest.Place, q.tracing.members[r.Group], time.Now().Add(clockSkew).UnixMilli())
	}
	switch {
	case r.Complete == 0 && r.Offset != traffic.NoOffset && !r.HasCommit(r.Offset):
		*r = bare
		return unkept
	case r.Complete == 0:
		return ""
	case x.isCut:
		return "the older records of " + x.topic + " exceed --max-fetch"
	case x.isPartial:
		return "the older records of " + x.topic + " were not read"
	}
	return "compaction has removed older records of " + x.topic
}

// traceQueues gives the share groups the events in the log of their coordinator.
func (s *survey) traceQueues(ctx context.Context) {
	all := lists.Where(s.queues.polled, func(q *queue) bool { return s.tracing.targets[q.offset.Place] != nil })
	if all == nil {
		return
	}
	s.queues.reading = s.newInquiry(true, nil)
	s.queues.logs = map[int32]*stretch{}
	s.queues.reading.options.KeepsEvents = true
	s.findStates(ctx, all)
	for _, q := range all {
		r := lists.Find(s.tracing.targets[q.offset.Place].readers, func(r *trail.Reader) bool { return r.Group == q.Group })
		switch {
		case r == nil:
		case q.state == nil:
			r.Hidden = q.why.reason
		default:
			giveEvents(r, q, s.queues.logs[s.logOf(q)])
		}
	}
}

func giveEvents(r *trail.Reader, q *queue, x *stretch) {
	open, isExact := x.reader.Open(q.QueueKey)
	r.Queue.IsRead = true
	r.Queue.IsExact = isExact
	r.Queue.Oldest = q.state.Oldest
	r.Queue.Finished = open.Finished
	r.Queue.Events, r.Complete = x.reader.Events(q.QueueKey)
	switch {
	case r.Complete == 0:
	case x.isCut:
		r.Hidden = "the older records of " + x.topic + " exceed --max-fetch"
	default:
		r.Hidden = "Kafka keeps the records of " + x.topic + " for only a few minutes"
	}
}

// traceBacklogs detects in one wave which offsets between the readers and the traced records are records.
func (s *survey) traceBacklogs() {
	readers := map[position][]*trail.Reader{}
	var positions []position
	s.tracing.eachReader(func(t *traced, r *trail.Reader) {
		at := position{partition{t.oldest.Topic, t.oldest.Index}, max(r.Offset, r.Backlog.Start)}
		if r.Offset == traffic.NoOffset || at.offset >= t.last || s.leaderOf(at.partition) == nil {
			return
		}
		if readers[at] == nil {
			positions = append(positions, at)
		}
		readers[at] = append(readers[at], r)
	})
	const leastBytes, offsetBytes = 4 << 10, 2 << 10
	pl := &plan{}
	b := &budget{bytes: min(tracedBacklogBytes, s.FetchLimit)}
	distance := func(at position) int64 {
		return s.tracing.targets[group.Place{Topic: at.topic, Index: at.index}].last - at.offset
	}
	slices.SortStableFunc(positions, func(a, b position) int { return cmp.Compare(distance(a), distance(b)) })
	for i, at := range positions {
		size := min(max(b.left()/int64(len(positions)-i), leastBytes), firstBytes+min(distance(at), tracedBacklogBytes)*offsetBytes)
		pl.add(&piece{partition: at.partition, from: at.offset, size: size, isolation: readCommitted, budget: b})
	}
	s.fetch(pl)
	for _, p := range pl.pieces {
		read, records := s.recordsIn(p)
		for _, r := range readers[position{p.partition, p.from}] {
			r.Backlog.From = p.from
			r.Backlog.Read = read
			r.Backlog.Records = records
		}
	}
}

// recordsIn returns the offset after a piece, and the records in it that consumers get.
func (s *survey) recordsIn(p *piece) (read int64, records stored.Ranges) {
	read = p.from
	for b, hasRecords := range batches(p.entry) {
		for s.walker.Start(b); hasRecords && s.walker.Next(); {
			if offset := s.walker.Record.Offset; offset >= read {
				records = records.With(stored.Range{From: offset, To: offset + 1})
			}
		}
		if hasRecords && s.walker.Err() != nil {
			return read, records.In(stored.Range{From: p.from, To: read})
		}
		read = max(read, b.LastOffset+1)
	}
	return read, records
}
