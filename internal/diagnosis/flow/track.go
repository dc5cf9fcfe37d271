package flow

import (
	"cmp"
	"slices"
	"time"
)

// Track is the progress of a flow in one partition.
type Track struct {
	// Reader identifies the consumer of the partition. One consumer works off its partitions in turn. Nil stands for
	// an unknown one, which can be any.
	Reader any

	flow  *Flow
	log   *Curve // the ends that were seen
	dated Curve  // by timestamps; it only counts for the offsets from before log

	offset    int64
	isSeated  bool          // it has an offset
	hasMoved  bool          // so moved is the time of a commit, and not of the first sight
	moved     int64         // when it got the offset
	blur      time.Duration // by which that can have been earlier
	unseen    time.Duration // the time without points before that
	unread    int64         // the offsets before it are no records, or were read
	seated    mark          // the first offset
	confirmed int64         // when the offset was last seen
	spacing   time.Duration // between its last two points
	next      nextRecord
	// leftover is the end at the last prompt commit. The few offsets up to it are probably markers, which do not wait.
	leftover int64
	// hasRecord reports that a point had the timestamp of a record after the offset.
	hasRecord bool
	// excused is the time since the last move in which the reader could not make progress, and excusedUntil its end.
	excused      time.Duration
	excusedUntil int64

	delay      time.Duration // at the last commit that shows it
	bounds     bounds        // of that delay
	isMeasured bool          // otherwise delay is a lower limit
	isBehind   bool          // the last commit has left a backlog
	wasLate    bool          // it has passed records that had waited unusually long
	isQueued   bool          // its reader is working off other partitions first
	isPassed   bool          // its reader has had the time for it, and has read other partitions
	isFresh    bool          // it has moved since the last sample
	isGone     bool
}

// bounds are the lowest and the highest value that the points allow for a delay.
type bounds struct{ least, most time.Duration }

func (b bounds) max(other bounds) bounds {
	return bounds{max(b.least, other.least), max(b.most, other.most)}
}

// mark is an offset at a time.
type mark struct{ at, offset int64 }

// nextRecord keeps the arrival of the first unread record, which thinning would blur during a long stop.
type nextRecord struct {
	offset int64
	arrival
}

// Point is an offset of a reader at a time.
type Point struct {
	At     time.Time
	Offset int64
	// IsExact reports that At is the time of the commit. Otherwise that is any time since the last point.
	IsExact bool
	// Unread is an offset before which no record waits, or 0. Markers and aborted records do not wait.
	Unread int64
	// Written is the timestamp of the first unread record, or zero.
	Written time.Time
	// IsRecord reports that this timestamp is known not to be that of a marker.
	IsRecord bool
	// Since is a time from which the reader is known to have been at its first offset, or zero.
	Since time.Time
	// Start is the first offset of the log.
	Start int64
}

// Add adds a point. The next call of Flow.Settle completes it.
func (t *Track) Add(p Point) {
	at, lastSeen := p.At.UnixNano(), t.confirmed
	t.date(p)
	if p.IsExact {
		t.confirmed = at
	}
	switch {
	case !t.isSeated:
		t.seat(p)
	case p.Offset > t.offset:
		t.advance(p)
	case p.Offset < t.offset:
		t.rewind(p)
	}
	if lastSeen != 0 && at > lastSeen {
		t.spacing = time.Duration(at - lastSeen)
	}
	t.confirmed, t.unread = max(t.confirmed, at), max(t.unread, t.offset, p.Unread)
	t.hasRecord = p.IsRecord
	a := t.arrival(t.unread)
	if !a.isKnown || a.latest == never {
		return
	}
	// A timestamp is more exact than the round that has found its record, unless it is the time of an earlier event.
	if written := p.Written.UnixNano(); !p.Written.IsZero() && written > lastSeen && written < a.latest {
		a.earliest, a.likely, a.latest = written, written, written
	}
	t.next = nextRecord{t.unread, a}
}

// seat sets the first offset.
func (t *Track) seat(p Point) {
	t.moveTo(p)
	t.isSeated, t.hasMoved, t.seated = true, p.IsExact, mark{t.moved, t.offset}
	if t.flow.first == 0 || t.moved < t.flow.first {
		t.flow.first = t.moved
	}
	t.flow.course.opening = sample{}
	if end, _, ok := t.end(t.moved); ok {
		for i := range t.flow.course.samples { // its backlog is no rise of the lag
			t.flow.course.samples[i].lag += max(end-t.offset, 0)
		}
	}
	// Before the first record, no commit shows how prompt the reader is.
	if end, _, _ := t.end(t.moved); p.IsExact && end > 0 && (p.Offset > 0 || end > Markers) {
		t.measure(t.offset, p, 0)
	}
	if !p.Since.IsZero() {
		t.moved = p.Since.UnixNano()
	}
}

// rewind adds a commit that has moved the offset back. The backlog of a replay is no decline, so it begins a new course.
func (t *Track) rewind(p Point) {
	former := t.delay
	t.moveTo(p)
	t.unread = 0
	if t.measure(t.offset, p, 0) && t.delay > former+Default {
		t.flow.course = course{}
	}
}

func (t *Track) moveTo(p Point) {
	t.offset, t.moved, t.hasMoved, t.excused = p.Offset, p.At.UnixNano(), true, 0
	t.leftover, t.hasRecord, t.isPassed = 0, false, false
}

// Reseat forgets the offset, so that the next point is no progress.
func (t *Track) Reseat() { *t = Track{Reader: t.Reader, flow: t.flow, log: t.log} }

// Excuse adds a time in which the reader could not make progress.
func (t *Track) Excuse(from, to time.Time) { t.excuse(span{from.UnixNano(), to.UnixNano()}) }

func (t *Track) excuse(s span) {
	s.from = max(s.from, t.moved, t.excusedUntil)
	t.excused, t.excusedUntil = t.excused+max(s.length(), 0), max(t.excusedUntil, s.to)
}

// stood returns the length of a pause without the time that is excused.
func (t *Track) stood(s span) time.Duration {
	excused := min(t.excused, max(time.Duration(t.excusedUntil-s.from), 0))
	return max(s.length()-excused, 0)
}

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
	return min(max(a.latest-int64(min(float64(length)*float64(unread)/float64(read), never)), t.moved), a.latest)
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
	if len(t.dated.steps) >= mostSteps {
		t.dropRead()
	}
}

// Dated returns the timestamps that the track has.
func (t *Track) Dated() Curve { return t.dated }

// DateAll replaces the timestamps with those of a history. The track does not change them.
func (t *Track) DateAll(c Curve) { t.dated.steps = slices.Clip(c.steps) }

// Remove takes the track out of its flow.
func (t *Track) Remove() { t.isGone = true }

// dropRead limits the timestamps to a few of the unread records.
func (t *Track) dropRead() {
	i := slices.IndexFunc(t.dated.steps, func(s Step) bool { return s.End >= t.offset })
	if i < 0 {
		i = len(t.dated.steps)
	}
	t.dated.steps = slices.Clone(t.dated.steps[max(i-1, 0):])
	t.dated.thin(keptSteps)
}

// bridge returns the step from the last timestamp to the first end that was seen, and the offset at which it begins.
func (t *Track) bridge() (s Step, from int64) {
	last, first := t.dated.steps[len(t.dated.steps)-1], t.log.steps[0]
	s = Step{First: min(last.Last, first.Last), Last: first.Last, End: first.End}
	s.Blur = time.Duration(s.Last - s.First)
	return s, last.End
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
		return seen // the clock of its producer is ahead
	}
	a.latest = min(a.latest, seen.latest)
	return a
}

// end returns the likely end of the log at a time, and by how many offsets that can be wrong.
func (t *Track) end(at int64) (end, blur int64, ok bool) {
	if end, blur, ok = t.log.estimate(at); ok || len(t.dated.steps) == 0 {
		return end, blur, ok
	}
	if len(t.log.steps) == 0 || t.dated.upTo(at) < len(t.dated.steps) {
		return t.dated.estimate(at)
	}
	s, from := t.bridge()
	end, blur = s.estimate(min(from, s.End), at)
	return end, blur, true
}

// advance adds a commit that has moved the offset forward.
func (t *Track) advance(p Point) {
	f, at, before := t.flow, p.At.UnixNano(), t.offset
	gap := time.Duration(at - t.moved)
	pause, isKnown := t.pause(p, gap)
	if isKnown {
		s := span{t.confirmed - int64(pause), t.confirmed}
		if t.excused > 0 {
			gap = 0 // the partitions that wait for their turn must not outweigh the one that shows the rhythm
		}
		if f.pauses.add(s, gap); t.isLull(s) {
			f.lulls.add(s, 0)
		}
	}
	f.gaps.add(span{t.confirmed - int64(t.pauseAtPace(p.Offset-before)), t.confirmed}, gap)
	f.next.waited = max(f.next.waited, t.waitedBefore(pause))
	f.passesMarkers = f.passesMarkers || before > t.seated.offset && endsSilence(t.log.arrival, before)
	t.moveTo(p)
	f.last = max(f.last, at)
	read := p.Offset - before
	if !t.measure(before, p, pause) {
		f.next.unsampled += read
		return
	}
	if p.Start > before && p.Offset-p.Start < p.Start-before && t.isBehind {
		// Retention has deleted most of these offsets before the reader got there.
		read, f.course.isLossy = max(p.Offset-p.Start, 0), true
	}
	f.next.read += read
	f.next.pause = max(f.next.pause, pause)
}

// isLull reports whether the log was certainly silent for much of a long pause.
func (t *Track) isLull(pause span) bool {
	return pause.length() >= Strict && 3*max(t.log.longestSilence(pause), t.datedSilence(pause)) > pause.length()
}

// datedSilence is like Curve.longestSilence for the time before the first end that was seen.
func (t *Track) datedSilence(s span) time.Duration {
	if n := len(t.dated.steps); n > 0 {
		s.to = min(s.to, t.dated.steps[n-1].Last)
	}
	return t.dated.longestSilence(s)
}

// briefPause is shorter than any limit, so that a wrong guess of it changes no state.
const briefPause = 5 * time.Second

// pause returns for how long the offset had stood still before a commit although a record waited. It fails if the points
// do not show that.
func (t *Track) pause(p Point, gap time.Duration) (length time.Duration, ok bool) {
	first := t.firstRecord(p.Offset)
	if first >= p.Offset {
		return 0, true
	}
	a := t.arrival(first)
	certain := t.stood(span{max(t.moved, a.latest), t.confirmed})
	if certain >= Strict {
		t.flow.noteStop(t, first, t.confirmed-int64(t.stood(span{max(t.moved, t.arrival(first+Markers).latest), t.confirmed})))
	}
	guess := t.pauseAtPace(p.Offset - first)
	switch {
	case !a.isKnown && a.latest > t.confirmed:
		return guess, true // there are only commits
	case a.blur() <= slack || 2*certain >= gap:
		return certain, true
	}
	return max(certain, guess), guess <= briefPause
}

// pauseAtPace returns the pause before a commit of n records, of which the first arrives after an nth of the time.
func (t *Track) pauseAtPace(n int64) time.Duration {
	return time.Duration(scale(int64(t.stood(span{t.moved, t.confirmed})), n-1, n))
}

// measure sets the delay after a commit. It fails if the curves do not show that.
func (t *Track) measure(before int64, p Point, pause time.Duration) bool {
	at := p.At.UnixNano()
	end, blur, hasEnd := t.end(at)
	if !hasEnd {
		return false
	}
	a, former := t.arrival(p.Offset-1), t.delay
	least, likely := time.Duration(max(at-a.latest, 0)), time.Duration(max(at-a.likely, 0))
	switch {
	case !a.isKnown:
		t.delay, t.isMeasured = least, false
	case a.blur() <= max(slack, likely/4), before < a.from, t.isBehind && t.isMeasured:
		// Between sparse points, only the commit that passes one shows that a delay has begun.
		t.delay, t.isMeasured = likely, true
	case end+blur <= p.Offset:
		t.delay, t.isMeasured = least, true
	case !t.isMeasured && least <= slack:
		return false // it can have kept up, or not
	default:
		t.delay = max(min(t.delay, time.Duration(at-a.earliest)), least)
	}
	earlier := t.earlier(at)
	t.blur, t.bounds, t.unseen = earlier, t.boundsOf(a, at), span{cmp.Or(t.confirmed, at), at}.length()
	usual := slack + earlier + pause/3 // a checkpoint takes some time to complete
	left := end + blur - max(p.Offset, p.Unread)
	isLarge := !a.isKnown && left > max(p.Offset-before, Markers)
	// After missed rounds, any delay seems usual. Only a lower one shows that a backlog has ended.
	isLate := t.delay > usual || t.isBehind && t.delay >= former
	t.isBehind = left > 0 && isLate || isLarge
	t.wasLate = isLate || isLarge || t.flow.isUnusual(pause)
	t.isQueued, t.isFresh = false, true
	t.flow.reachesEnd = t.flow.reachesEnd || end+blur <= p.Offset
	if p.IsExact && !t.isBehind && left <= Markers {
		t.leftover = end
	}
	t.flow.isPending, t.flow.next.blur = true, max(t.flow.next.blur, earlier)
	return true
}

// boundsOf returns those of the delay of a record that a point at some time shows to be read.
func (t *Track) boundsOf(a arrival, at int64) bounds {
	return bounds{max(span{a.latest, t.confirmed}.length(), 0), span{a.earliest, at}.length()}
}

// earlier returns by how much a commit can have been before the point that shows it. Missed rounds do not add to that,
// because a reader that has not stopped has gone on committing.
func (t *Track) earlier(at int64) time.Duration {
	if t.confirmed == 0 {
		return 0
	}
	gap, most := time.Duration(max(at-t.confirmed, 0)), max(2*t.spacing, Default)
	if gap > most && t.spacing > 0 {
		return min(gap, max(most, t.flow.longestUsualPause()))
	}
	return gap
}

// IsPassedOver reports whether the reader has left a record of the track, while it had no backlog in its other partitions.
func (t *Track) IsPassedOver() bool { return t.isPassed }

// IsBusy reports whether the last commit of a track has worked off a part of a backlog.
func (t *Track) IsBusy() bool {
	const leastBacklog = 10 * time.Second
	return t.wasLate && (!t.isMeasured || t.delay >= leastBacklog && !isAtFloor(t.flow.floor, t.delay))
}

// recall gives a track the past that a replay of its partition has.
func (t *Track) recall(old *Track) {
	own := *t
	// The history is read after the offsets of its round, so it can have later commits.
	if old.offset >= t.offset {
		*t = *old
		t.Reader, t.flow, t.log, t.confirmed = own.Reader, own.flow, own.log, max(own.confirmed, old.confirmed)
		t.unread, t.hasRecord = max(t.unread, own.unread), own.hasRecord && own.offset == old.offset
		t.excuse(span{own.excusedUntil - int64(own.excused), own.excusedUntil})
	}
	t.dated = old.dated
	t.dropRead()
	if own.next.isKnown && own.next.offset == t.unread {
		t.next = own.next
	}
}
