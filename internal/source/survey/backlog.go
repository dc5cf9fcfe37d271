package survey

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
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

// backlog describes the records from a position on. The survey keeps a backlog while a group can be at its position.
type backlog struct {
	traffic.Backlog
	log       extent
	group     string // one of the groups at the position
	pass      int    // the last pass of the survey that saw a group at the position
	active    bool   // a group with members was at the position in that pass
	named     bool   // a group that the user has named was at the position in that pass
	topicID   string
	first     int64 // the offset of the first record; negative until it is found
	open      bool  // the first record is beyond the last stable offset, so it can still be aborted
	bytes     int64 // the size of the batches that were read
	spanned   int64 // the number of offsets in the batches that were read
	uneven    bool  // some of the spanned offsets are not records
	counted   bool  // no more batches are read only to count their records
	hasStayed bool  // an earlier round has found the first record
	sampled   bool
	sampledTo int64 // the end of the log at the time of the Sample
	search    search
	estimate  estimate // stands in until the first record is found
	segment   segment
	unread    unread // the first unread offset, which is kept even if its record is deleted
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

// firstUnread returns b.unread, updated with the batches read since. After a loss of records, it returns b.unread unchanged.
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

// advance moves Read forward to an offset. A search is only valid for the earlier offset.
func (b *backlog) advance(offset int64) {
	if offset <= b.Read {
		return
	}
	b.Read = offset
	if b.Method != traffic.Fetched {
		b.search, b.estimate = search{}, estimate{}
		b.found("", -1, 0)
	}
}

// lacksRecord reports whether a Fetch can find the first record.
func (b *backlog) lacksRecord() bool {
	return b.Read < b.log.end && (b.first < 0 || b.Method == traffic.Searched)
}

// wantsRecords reports whether the first record is missing, or further records must be counted because of transactions or
// compaction.
func (b *backlog) wantsRecords() bool {
	return b.lacksRecord() || b.uneven && !b.counted && b.Read < b.log.stable && b.bytes < countBytes
}

// lag returns the number of offsets.
func (b *backlog) lag() int64 { return b.log.end - max(b.Offset, b.log.start) }

// found sets the first record. The oldest format has no timestamps.
func (b *backlog) found(method traffic.Method, offset, timestamp int64) {
	b.Method, b.first, b.Written = method, offset, time.Time{}
	if timestamp > 0 {
		b.Written = time.UnixMilli(timestamp)
	}
}

// noteCommit notes the offset of a group in a partition.
func (s *survey) noteCommit(group string, at position) {
	if s.TimeLag && at.offset >= 0 {
		c := s.recall.groups[group]
		s.notePosition(at, group, s.active[group] || c != nil && c.isUnsteady) // the members of an unsteady group can have crashed there
		s.recall.notePosition(group, at)
		r := reading{group, at.topic}
		s.commits[r] = append(s.commits[r], at.index)
	}
}

// notePosition notes that a group is at a position.
func (s *survey) notePosition(at position, group string, hasMembers bool) {
	b := s.backlogs[at]
	isNamed := slices.Contains(s.Groups, group) || slices.Contains(s.complaints(), group)
	if b == nil {
		if !isNamed && s.isRecent(at) {
			return
		}
		if _, hasLog := s.starts.get(at.partition); !hasLog {
			return
		}
		b = &backlog{}
		s.backlogs[at] = b
	}
	if b.pass != s.pass {
		b.active, b.named, b.pass = false, false, s.pass
	}
	// Groups can share a position. A named group or a group with members takes precedence.
	if hasMembers || isNamed || !b.active && !b.named {
		b.group = group
	}
	b.active, b.named = b.active || hasMembers, b.named || isNamed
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
		// Only a polled consumer group with fewer offsets than partitions is known to lack a commit.
		if !s.TimeLag || !s.polled[r.group] || s.isShareGroup(r.group) || len(committed) >= len(s.topics[r.topic]) {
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
	all := lists.Set(slices.Collect(maps.Keys(s.backlogs)))
	for _, c := range s.recall.groups {
		for _, at := range lists.Where(c.positions, s.isRecent) {
			all[at] = true
		}
	}
	for at := range all {
		if !yield(traffic.Position{Topic: at.topic, Partition: at.index, Offset: at.offset}) {
			return
		}
	}
}

// backlogAt implements traffic.Round.Backlog.
func (s *survey) backlogAt(topic string, index int32, offset int64) *traffic.Backlog {
	at := position{partition{topic, index}, offset}
	b := s.backlogs[at]
	if b == nil {
		return s.recentBacklog(at)
	}
	if b.isNew() {
		return nil
	}
	v, limits := b.Backlog, s.retention[topic]
	// If no Fetch has supplied the record, its time can only come from a search with ListOffsets.
	if v.Method == "" && (s.unreadable[topic] || s.FetchLimit == 0 || b.lacksRecord()) {
		v.Method = traffic.Searched
	}
	v.Method, v.Retention = cmp.Or(v.Method, traffic.Fetched), limits.age
	v.IsUndated = b.first < 0 && b.Read < b.log.end
	if v.IsUndated && b.estimate.isKnown {
		b.estimate.applyTo(&v)
	}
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

// renew adapts a backlog to the present state of its log.
func (b *backlog) renew(offset int64, log extent, topicID string) {
	next, isSameLog := unread{offset: offset}, !b.isNew() && b.topicID == topicID
	if isSameLog && log.end >= b.log.end {
		next = b.firstUnread()
	}
	if !isSameLog || b.isOutdated(log) {
		*b = backlog{group: b.group, pass: b.pass, active: b.active, named: b.named, first: -1}
		b.Offset, b.Read = offset, offset
	}
	b.log, b.topicID, b.unread = log, topicID, next
	b.advance(log.start)
}

// renewBacklogs renews the backlogs of this round, and returns errands for the backlogs that need requests.
func (s *survey) renewBacklogs() (all []*errand) {
	now := s.now()
	for at, b := range s.backlogs {
		log, ok := s.extents.get(at.partition)
		if !ok || b.pass != s.pass {
			continue
		}
		b.renew(at.offset, log, s.topicIDs[at.topic])
		if b.Sample != nil && b.sampledTo < min(b.first+sampleLeast, log.end) { // the sample lacks the records after the first record
			b.sampled = false
		}
		b.hasStayed, b.estimate = b.first >= 0, estimate{}
		mayBlock := b.hasStayed && !b.sampled && s.rankOf(b) <= attended
		if mayBlock || b.lacksRecord() || b.needsDate(s.retention[at.topic], now) {
			all = append(all, newErrand(at.partition, b))
		}
	}
	return all
}
