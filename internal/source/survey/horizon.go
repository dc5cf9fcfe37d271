package survey

import (
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
)

// This file finds the backlogs that need no Fetch and no search, because their records have only just arrived.

// fewBacklogs are all read, because they fit into one wave. Their time lags are then exact.
const fewBacklogs = 500

// horizonsAtOnce is the number of horizons that one wave looks up. Each lookup takes about 2 kB of memory.
const horizonsAtOnce = 15_000

// mark is an offset that a log has reached at a time, in milliseconds. All later records are newer.
type mark struct{ offset, at int64 }

// horizon holds the end offsets of a log in earlier rounds, which bound the ages of its records.
type horizon struct {
	first mark // the end in the first round that had the log
	// recent is the offset from which records are too new to be suspicious. Next replaces it when it is old enough.
	recent, next mark
	// isScreened reports that the records before recent are known to be older.
	isScreened bool
}

// advanceHorizons lets the records of earlier rounds cease to be recent.
func (s *survey) advanceHorizons() {
	period := longPause
	if s.Watch { // a watch needs the evidence before a time lag exceeds the tolerance
		period = flow.Default / 2
	}
	due := s.began.Add(-period).UnixMilli()
	maps.DeleteFunc(s.horizons, func(key page, _ []slot[horizon]) bool { return s.lacksTopic(key.topic) })
	for p, h := range s.horizons.all() {
		if h.next.at <= due {
			h.recent = h.next
			h.isScreened = true
			s.horizons.set(p, h)
		}
	}
}

// markHorizons adds the ends of this round.
func (s *survey) markHorizons() {
	if !s.TimeLag {
		return
	}
	if len(s.horizons) == 0 {
		s.horizons = roomFor[horizon](s)
	}
	now := time.Now().UnixMilli()
	for p, log := range s.extents.all() {
		h, end := s.horizons.find(p), mark{log.end, now}
		switch {
		case h == nil, log.end < h.next.offset: // a lower end offset means that the log was replaced
			s.horizons.set(p, horizon{first: end, recent: end, next: end})
		case h.isScreened && h.next == h.recent:
			h.next = end
		}
	}
}

// screen returns the errands that a look must have, and leaves the others to estimates. If there are many, each log whose
// rounds are too few gets one lookup by time, near its end. Without the lookup, a partition could be stuck beside a
// partition with a higher lag.
func (s *survey) screen(all []*errand) []*errand {
	undated, kept := lists.Split(all, func(e *errand) bool { return e.first < 0 && !e.named && e.Offset != traffic.NoOffset })
	s.isLarge = s.isLarge || len(undated) > fewBacklogs || len(s.backlogs) > spareLookups
	if !s.isLarge {
		return all
	}
	if len(undated) > horizonsAtOnce { // so that each wave has all brokers, and few topics
		slices.SortFunc(undated, (*errand).compareTo)
	}
	for some := range slices.Chunk(undated, horizonsAtOnce) {
		s.lookUpHorizons(some)
	}
	for _, e := range undated {
		h := s.horizons.find(e.partition)
		e.estimate = s.estimateAt(h, e.Read)
		if e.Read < h.recent.offset {
			kept = append(kept, e)
		}
	}
	maps.DeleteFunc(s.backlogs, func(at position, b *backlog) bool { return b.first < 0 && !b.named && s.isRecent(at) })
	if !s.hasRound {
		s.backlogs = maps.Collect(maps.All(s.backlogs)) // a map never returns its memory
	}
	return kept
}

// isRecent reports whether a position of a large cluster needs no backlog, because no record after it has waited for long.
func (s *survey) isRecent(at position) bool {
	if !s.isLarge {
		return false
	}
	h := s.horizons.find(at.partition)
	return h != nil && at.offset >= h.recent.offset && at.offset >= s.starts.at(at.partition)
}

// recentBacklog implements traffic.Round.Backlog for a position without a backlog. It returns nil unless the position is
// recent.
func (s *survey) recentBacklog(at position) *traffic.Backlog {
	log, isCurrent := s.extents.get(at.partition)
	if !isCurrent || !s.isRecent(at) {
		return nil
	}
	v := &traffic.Backlog{Offset: at.offset, Read: at.offset, Method: traffic.Fetched, Retention: s.retention[at.topic].age}
	if at.offset < log.end {
		s.estimateAt(s.horizons.find(at.partition), at.offset).applyTo(v)
	}
	return v
}

// lookUpHorizons moves the horizons of some errands back to the records that have waited for longPause.
func (s *survey) lookUpHorizons(all []*errand) {
	times, since := map[partition][]int64{}, []int64{s.out.at(s.began).Add(-longPause).UnixMilli()}
	for _, e := range all {
		h := s.horizons.find(e.partition)
		if !h.isScreened && e.Read < h.recent.offset {
			times[e.partition] = since
		}
	}
	results := s.lookUp(times)
	now, skew := s.now().UnixMilli(), s.out.skew.Milliseconds()
	for p, found := range results {
		h, v := s.horizons.find(p), found[0]
		h.isScreened = true
		// A timestamp from the future shows nothing about the records after it.
		if v.Offset >= 0 && v.Offset < h.recent.offset && v.Written <= now+clockError.Milliseconds() {
			h.recent = mark{v.Offset, min(v.Written-skew, h.first.at)}
		}
	}
}

// clockError is the time by which the clock of a producer can be ahead without hiding a wait that matters.
const clockError = longPause

// estimate is what a horizon shows about the first record of a backlog. Its times are in milliseconds, by the cluster's clock.
type estimate struct {
	isKnown bool
	written int64 // the record's likely timestamp; 0 if the rounds saw it arrive, so that the sinks have a better time
	seen    int64 // a time at which the record existed, if that is long ago; otherwise 0
}

// applyTo sets the method of a backlog, and its timestamp if there is one.
func (x estimate) applyTo(v *traffic.Backlog) {
	v.Method, v.IsUndated = traffic.Estimated, false
	if x.written > 0 {
		v.Written = time.UnixMilli(x.written)
	}
}

func (s *survey) estimateAt(h *horizon, offset int64) estimate {
	skew := s.out.skew.Milliseconds()
	switch {
	case offset >= h.first.offset && offset < h.recent.offset:
		return estimate{isKnown: true, seen: h.recent.at + skew}
	case offset >= h.first.offset:
		return estimate{isKnown: true}
	case offset < h.recent.offset:
		return estimate{}
	}
	share := float64(offset-h.recent.offset) / float64(h.first.offset-h.recent.offset)
	return estimate{isKnown: true, written: h.recent.at + int64(share*float64(h.first.at-h.recent.at)) + skew}
}
