package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/bounded"
)

// Flow is a reader on a topic. The zero value has no partitions.
type Flow struct {
	tracks      []*Track
	first, last int64 // its first point, and its last progress
	pauses      tally
	gaps        tally // the pauses as only the commits show them, in case the timestamps turn out to be wrong
	backlogs    tally // the highest waits of the excursions that no pause explains
	lulls       tally // the pauses during which its topic was mostly silent
	course      course
	// floor is the constant delay that it has had from the first point on, or 0. It is at rest at that delay.
	floor      time.Duration
	stop       *Stop
	pace       pace
	reachesEnd bool // a commit has left no lag
	// passesMarkers reports that a commit has left no lag during a silence. So the reader leaves no markers, if there are any.
	passesMarkers bool

	next      sample // what the commits since the last sample add to the next one
	isPending bool   // there are such commits
	sampled   int64
}

// NewTrack adds a partition, whose ends are added to a curve.
func (f *Flow) NewTrack(log *Curve) *Track {
	t := &Track{flow: f, log: log}
	f.tracks = append(f.tracks, t)
	return t
}

// First returns the time of the first point.
func (f *Flow) First() time.Time { return time.Unix(0, f.first) }

// HasMoved reports whether any point shows progress.
func (f *Flow) HasMoved() bool { return f.last != 0 }

// ReachesEnd reports whether a commit has left no lag.
func (f *Flow) ReachesEnd() bool { return f.reachesEnd }

// IsEmpty reports whether all tracks were removed.
func (f *Flow) IsEmpty() bool {
	return !slices.ContainsFunc(f.tracks, func(t *Track) bool { return !t.isGone })
}

// Measure adds the memory of the flow and its tracks.
func (f *Flow) Measure(m *bounded.Meter) {
	bounded.Slice(m, f.pauses.classes)
	bounded.Slice(m, f.gaps.classes)
	bounded.Slice(m, f.backlogs.classes)
	bounded.Slice(m, f.lulls.classes)
	bounded.Slice(m, f.course.samples)
	bounded.Slice(m, f.tracks)
	for _, t := range f.tracks {
		bounded.Struct(m, t)
		bounded.Slice(m, t.dated.steps)
	}
}

// ForgetTimestamps drops all that the timestamps of the records have shown.
func (f *Flow) ForgetTimestamps() {
	f.backlogs, f.lulls, f.course, f.floor, f.stop = tally{}, tally{}, course{}, 0, nil
	f.pauses = tally{slices.Clone(f.gaps.classes)}
	f.next, f.isPending, f.sampled = sample{}, false, 0
	for _, t := range f.tracks {
		t.dated, t.next = Curve{}, nextRecord{}
		t.delay, t.isMeasured, t.isBehind, t.wasLate, t.isQueued = 0, false, false, false, false
	}
}

// LastMove returns the time of the last point that shows progress.
func (f *Flow) LastMove() time.Time { return time.Unix(0, f.last) }

// Settle completes the points of a commit or a round. The partitions that move together make one sample of the flow.
func (f *Flow) Settle(now time.Time) {
	at := now.UnixNano()
	if f.sampled == 0 && f.course.opening.at == 0 && !f.isPending {
		f.open(at)
	}
	if !f.isPending || time.Duration(at-f.sampled) < sampleStep {
		return
	}
	f.tracks = slices.DeleteFunc(f.tracks, func(t *Track) bool { return t.isGone })
	f.passTurns(at)
	s, restDelay := f.next, time.Duration(0)
	s.at, s.isMeasured, s.isRest = at, true, true
	for _, t := range f.tracks {
		if end, blur, ok := t.end(at); ok && t.isSeated {
			s.lag, s.lagBlur = s.lag+max(end-t.offset, 0), s.lagBlur+blur
		}
		if delay, b, isMeasured, isBehind := t.backlog(at); isBehind {
			s.bounds = s.bounds.max(b)
			s.delay, s.isMeasured, s.isRest = max(s.delay, delay), s.isMeasured && isMeasured, false
		} else if t.isFresh {
			restDelay = max(restDelay, t.delay)
		}
		t.isFresh = false
	}
	if s.isRest {
		s.delay, s.bounds = restDelay, bounds{most: restDelay}
	}
	if f.stop != nil && f.stop.To.UnixNano() > f.sampled { // these commits have ended it
		f.stop.Peak = f.stop.Peak.Max(s.peak())
	}
	if s.isRest && restDelay < f.floor/2 {
		f.floor = 0 // it was a backlog
	}
	if s.isRest = s.isRest || s.isMeasured && isAtFloor(f.floor, s.delay-s.blur); s.isRest {
		f.endExcursion(s)
		f.pace.add(s.read, time.Duration(at-max(f.sampled, f.first)))
	}
	if f.course.add(s); f.floor == 0 {
		f.floor = f.course.constantDelay()
	}
	f.next, f.isPending, f.sampled = sample{}, false, at
}

func (f *Flow) longestUsualPause() time.Duration {
	return percent(f.pauses.rhythm().usual, overduePercent)
}

// isUnusual reports whether a long pause is known to be beyond the rhythm.
func (f *Flow) isUnusual(pause time.Duration) bool {
	return pause > Strict && f.pauses.rhythm().isKnown && pause > f.longestUsualPause()
}

// isAtFloor reports whether a delay is no more than a constant one, which is 0 if there is none.
func isAtFloor(floor, delay time.Duration) bool {
	return floor > 0 && delay <= percent(floor, floorPercent)+slack
}

// open notes the first sight of a flow between two commits.
func (f *Flow) open(at int64) {
	s := sample{at: at, isMeasured: true}
	for _, t := range f.tracks {
		end, _, ok := t.end(at)
		if !ok || !t.isSeated {
			return
		}
		a := t.arrival(t.unread)
		s.lag, s.delay, s.isMeasured = s.lag+max(end-t.offset, 0), max(s.delay, time.Duration(at-a.likely)), s.isMeasured && a.isKnown
	}
	f.course.opening = s
}

// pace is the rate at which a flow has lately read while it kept up.
type pace struct{ records, seconds float64 }

func (p *pace) add(records int64, length time.Duration) {
	const halfLife = time.Minute
	fade := math.Exp2(-length.Seconds() / halfLife.Seconds())
	p.records, p.seconds = p.records*fade+float64(records), p.seconds*fade+length.Seconds()
}

// isExceeded reports whether a flow has read far more than it does while it keeps up.
func (p *pace) isExceeded(records int64, length time.Duration) bool {
	usual := p.perSecond() * length.Seconds()
	return usual > 0 && float64(records) > 2*usual+3*math.Sqrt(usual)+leastRecords
}

// perSecond returns 0 if the time was too short.
func (p *pace) perSecond() float64 {
	if p.seconds < leastDecline.Seconds()/2 {
		return 0
	}
	return p.records / p.seconds
}

// sampleStep is the least time between two samples, each of which visits all partitions.
const sampleStep = 500 * time.Millisecond

// backlog returns the delay of a track that is behind.
func (t *Track) backlog(at int64) (delay time.Duration, b bounds, isMeasured, isBehind bool) {
	if t.isQueued {
		a := t.arrival(t.firstRecord(never))
		delay = time.Duration(max(at-a.latest, 0))
		return delay, bounds{delay, time.Duration(at - a.earliest)}, a.isKnown, true
	}
	return t.delay, t.bounds, t.isMeasured, t.isBehind
}

// passTurns stops the clocks of the partitions whose reader has spent the time since the last sample on another backlog.
func (f *Flow) passTurns(at int64) {
	var busy map[any]bool
	goesOn := false // otherwise the backlogs have ended, and the turn of the others has come
	isRush := f.pace.isExceeded(f.next.read, time.Duration(at-f.sampled))
	for _, t := range f.tracks {
		if t.isFresh && (isRush || t.IsBusy()) {
			if busy == nil {
				busy = map[any]bool{}
			}
			busy[t.Reader], goesOn = true, goesOn || t.isBehind
		}
	}
	if busy == nil {
		for _, t := range f.tracks {
			t.isPassed = t.isPassed || t.isSeated && !t.isFresh && t.arrival(t.unread).latest < f.sampled
		}
		return
	}
	// A time in which the whole flow stood still is no turn of another partition.
	from := max(f.sampled, at-2*int64(max(f.pauses.rhythm().usual, f.next.blur, briefPause)))
	for _, t := range f.tracks {
		mayShare := busy[t.Reader] || busy[nil] || t.Reader == nil
		if t.isFresh || !t.isSeated || !mayShare {
			continue
		}
		if a := t.arrival(t.firstRecord(never)); a.latest < at {
			t.excuse(span{max(from, a.latest), at})
			t.isQueued = t.isQueued || goesOn || a.latest < f.sampled
		}
	}
}

// endExcursion adds the backlog that a rest has ended to the habits.
func (f *Flow) endExcursion(rest sample) {
	all := f.course.samples
	if len(all) == 0 || all[len(all)-1].isRest {
		return
	}
	peak, pause := f.course.peak, max(f.course.longestPause(), rest.pause)
	// Sparse points make any flow seem late now and then.
	if peak.length() > 2*pause && f.course.certain > pause && !f.course.isLossy {
		f.backlogs.add(peak, 0)
	}
}

// Stop is the longest pause of a flow that has ended.
type Stop struct {
	From, To time.Time
	Tracks   []*Track
	Offset   int64 // at which the first of them stood
	Peak     Peak

	before rhythm
}

// noteStop notes a long pause of a track, with the rhythm before it.
func (f *Flow) noteStop(t *Track, offset, from int64) {
	s, old := span{from, t.confirmed}, f.stop
	switch {
	case s.length() < Strict:
	case old != nil && s.isSame(old.span()):
		if !slices.Contains(old.Tracks, t) {
			old.Tracks = append(old.Tracks, t)
		}
		old.From, old.To = time.Unix(0, min(s.from, old.span().from)), time.Unix(0, max(s.to, old.span().to))
	case old == nil || s.length() > old.span().length():
		f.stop = &Stop{
			From: time.Unix(0, s.from), To: time.Unix(0, s.to), Tracks: []*Track{t}, Offset: offset,
			before: f.pauses.rhythm(),
		}
	}
}

func (s *Stop) span() span { return span{s.From.UnixNano(), s.To.UnixNano()} }

// Habits is what a flow has shown to be usual.
type Habits struct {
	pauses  rhythm
	backlog time.Duration // the highest wait that it has worked off at least twice
	// lull is the longest pause that has ended at least twice during a silence of the topic. A reader that waits for a
	// number of records has such pauses, however rare they are.
	lull  time.Duration
	floor time.Duration // see Flow
}

// Pause returns the usual pause, or 0 if it is unknown.
func (h Habits) Pause() time.Duration { return h.pauses.usual }

// Overdue returns the pause after which a reader has missed a commit.
func (h Habits) Overdue() time.Duration {
	return max(percent(h.pauses.usual, overduePercent), Strict/2)
}

// Habits returns those that the flow has so far.
func (f *Flow) Habits() Habits {
	return Habits{f.pauses.rhythm(), f.backlogs.recurring(), f.lulls.recurring(), f.floor}
}

// Recall replaces what the flow has seen by a replay of its history, unless that begins later. The function returns the
// track of the replay for a partition, or nil.
func (f *Flow) Recall(replay *Flow, pastOf func(*Track) *Track) bool {
	if replay.first == 0 || replay.first > f.first {
		return false
	}
	f.first, f.last = replay.first, max(f.last, replay.last)
	f.reachesEnd = f.reachesEnd || replay.reachesEnd
	f.pauses, f.gaps, f.backlogs, f.lulls, f.stop = replay.pauses, replay.gaps, replay.backlogs, replay.lulls, nil
	if len(replay.course.samples) > 0 {
		f.course, f.floor, f.sampled, f.pace = replay.course, replay.floor, replay.sampled, replay.pace
	}
	for _, t := range f.tracks {
		if old := pastOf(t); old != nil && old.isSeated && t.isSeated {
			t.recall(old)
		}
	}
	return true
}
