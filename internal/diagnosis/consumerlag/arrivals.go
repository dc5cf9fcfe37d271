package consumerlag

import (
	"slices"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// Wait returns for how long the first unread record from an offset on has been in the log at a time. If its arrival is
// unknown, the result is a lower limit.
func (t *Track) Wait(offset int64, at time.Time) (wait time.Duration, atLeast bool) {
	a := t.arrival(max(offset, t.unread))
	return time.Duration(max(at.UnixNano()-min(a.likely, t.arrivalAtPace(a)), 0)), !a.isKnown
}

// arrivalAtPace returns when the first unread record has arrived if no point dates it, but the records after it have come at
// the pace of the commits. That is not before the last commit. Otherwise the result is the latest time of the arrival.
func (t *Track) arrivalAtPace(a arrival) int64 {
	read, length := t.offset-t.seated.offset, t.moved-t.seated.at
	if a.isKnown || read <= 0 || len(t.log.steps) == 0 {
		return a.latest
	}
	unread := max(t.log.steps[0].End-t.unread-1, 0)
	age := int64(min(float64(length)*float64(unread)/float64(read), never))
	return min(max(a.latest-age, t.moved), a.latest)
}

// growsAtPace reports whether the log has grown from its first point up to a time, and not much faster than the commits did.
func (t *Track) growsAtPace(at int64) bool {
	all := t.log.steps
	if len(all) < 2 || t.moved <= t.seated.at {
		return false
	}
	commits := pace{float64(t.offset - t.seated.offset), time.Duration(t.moved - t.seated.at).Seconds()}
	written := all[len(all)-1].End - all[0].End
	return written > leastRecords && !commits.isExceeded(written, time.Duration(at-all[0].Last))
}

// date adds the timestamp in a point. It only counts if the arrival of its record was not seen, because timestamps
// can be the times of events.
func (t *Track) date(p Point) {
	if p.Written.IsZero() || t.log.arrival(p.Offset).isKnown {
		return
	}
	all, from := t.dated.steps, p.Written
	if n := len(all); n > 0 && p.Offset < all[0].End {
		t.dated = Curve{} // the reader has gone back, and a curve only grows at its end
	} else if n > 0 {
		from = time.Unix(0, all[n-1].Last)
	}
	t.dated.Extend(from, p.Written, p.Offset)
	t.dated.Extend(p.Written, p.Written, p.Offset+1)
	if len(t.dated.steps) >= mostPoints {
		t.dropRead()
	}
}

// Undate drops what the timestamps of the records from an offset on have shown. What the polls have seen stays.
func (t *Track) Undate(from int64) {
	if t.unread >= from && !t.log.arrival(t.unread).isKnown {
		t.next, t.flowPause, t.climb = nextRecord{}, flowPause{}, nil
		t.lateness, t.isBehind, t.wasLate, t.isQueued = lateness{}, false, false, false
	}
	kept := sort.Search(len(t.dated.steps), func(i int) bool { return t.dated.steps[i].End > from })
	if kept == len(t.dated.steps) {
		return
	}
	t.dated.steps = slices.Clip(t.dated.steps[:kept])
	f := t.flow
	var ended []Ended
	for _, e := range f.ended {
		isDated := e.Track == t && e.IsState() && e.Offset >= from && !t.log.arrival(e.Offset).isKnown
		if !isDated || t.limitToPolls(&e) {
			ended = append(ended, e)
		}
	}
	f.ended = ended
	if from == 0 { // no habit is left that these timestamps have not shaped
		f.backlogs, f.lulls, f.floor = tally{}, tally{}, 0
		f.pauses.forgetTimestamps(f.last)
	}
	f.excursion, f.next, f.isPending, f.sampled = excursion{}, sample{}, false, 0
}

// limitToPolls lets an episode begin no earlier than the first poll, which has seen its record. It reports whether a stop is left.
func (t *Track) limitToPolls(e *Ended) bool {
	if e.Kind != episode.Stop || len(t.log.steps) == 0 {
		return false
	}
	first := time.Unix(0, t.log.steps[0].Last)
	if e.Start.Time().Before(first) {
		e.Start = episode.NotAfter(first)
	}
	seen := e.End.Earliest().Sub(first)
	e.Pause, e.LikelyPause, e.Wait = min(e.Pause, seen), min(e.LikelyPause, seen), min(e.Wait, seen)
	return e.Pause >= episode.Least
}

// followsNewer reports whether records before an offset have far newer timestamps than a time, so that its record has arrived later.
func (t *Track) followsNewer(offset, written int64) bool {
	n := len(t.dated.steps)
	if n == 0 {
		return false
	}
	earliest := min(t.dated.arrival(offset).earliest, t.dated.steps[n-1].Last)
	return time.Duration(earliest-written) >= Strict
}

// Dated returns the timestamps that the track has.
func (t *Track) Dated() Curve { return t.dated }

// DateAll replaces the track's timestamps with the timestamps of a history. The track does not modify the curve.
func (t *Track) DateAll(c Curve) { t.dated.steps = slices.Clip(c.steps) }

// dropRead limits the timestamps to a few of the unread records.
func (t *Track) dropRead() {
	i := slices.IndexFunc(t.dated.steps, func(s Step) bool { return s.End >= t.offset })
	if i < 0 {
		i = len(t.dated.steps)
	}
	t.dated.steps = slices.Clone(t.dated.steps[max(i-1, 0):])
	t.dated.Thin(keptPoints)
}

// bridge returns the step from the last timestamp to the first end that was seen, and the offset at which it begins.
func (t *Track) bridge() (s Step, from int64) {
	last, first := t.dated.steps[len(t.dated.steps)-1], t.log.steps[0]
	s = Step{First: min(last.Last, first.Last), Last: first.Last, End: first.End}
	s.Blur = time.Duration(s.Last - s.First)
	return s, last.End
}

// isOnlyBounded reports whether a record is older than the polls, and no timestamp near it counts.
func (t *Track) isOnlyBounded(offset int64) bool {
	a := t.arrival(offset)
	isBridged := !t.log.arrival(offset).isKnown && t.dated.arrival(offset).latest == never
	return !a.isKnown || isBridged && a.blur() >= Default
}

// arrival returns when the record at an offset was written.
func (t *Track) arrival(offset int64) arrival {
	if t.next.isKnown && offset == t.next.offset && t.next.blur() == 0 {
		return t.next.arrival
	}
	seen := t.log.arrival(offset)
	if seen.isKnown || len(t.dated.steps) == 0 {
		return seen
	}
	a := t.dated.arrival(offset)
	if a.latest == never && len(t.log.steps) > 0 {
		s, from := t.bridge()
		return s.arrival(from, offset)
	}
	if a.likely > seen.latest {
		return seen // the clock of the record's producer is ahead
	}
	a.latest = min(a.latest, seen.latest)
	return a
}

// end returns the likely end of the log at a time, and by how many offsets that can be wrong.
func (t *Track) end(at int64) (end, blur int64, ok bool) {
	end, blur, ok = t.log.estimate(at)
	if ok || len(t.dated.steps) == 0 {
		return end, blur, ok
	}
	if len(t.log.steps) == 0 || t.dated.upTo(at) < len(t.dated.steps) {
		return t.dated.estimate(at)
	}
	s, from := t.bridge()
	end, blur = s.estimate(min(from, s.End), at)
	return end, blur, true
}
