package consumerlag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// lateness is the delay of a commit: how long the last record that it has passed was in the log.
type lateness struct {
	delay       time.Duration
	least, most time.Duration // the bounds that the points prove
	isMeasured  bool          // otherwise delay is a lower limit
}

// max returns the lateness of a flow with two partitions.
func (l lateness) max(o lateness) lateness {
	return lateness{max(l.delay, o.delay), max(l.least, o.least), max(l.most, o.most), l.isMeasured && o.isMeasured}
}

// advance adds a commit that has moved the offset forward.
func (t *Track) advance(p Point) {
	f, before := t.flow, t.offset
	if !f.isPending {
		f.gap = flowPause{span{f.last, t.confirmed}, f.pauses.rhythm()}
	}
	var pause time.Duration
	switch {
	case t.OutageExcuses().Inside(t.moved, p.At.UnixNano()) >= Strict: // an outage is no habit, and the backlog that it leaves is no decline
		pause, f.next.isCut = t.stoodWith(t.firstRecord(p.Offset)), true
	case t.endsBackoff(p):
		pause = t.stoodWith(t.firstRecord(p.Offset))
	default:
		pause = t.endPause(p)
	}
	stood := pause
	if t.unseen > Default+slack && pause > f.pauses.rhythm().usual {
		stood += t.unseen // the reader has presumably stopped during the missed rounds
	}
	f.next.waited = max(f.next.waited, t.waitedBefore(pause))
	if before > t.seated.offset && endsSilence(t.log.arrival, before) {
		f.passesMarkers = true
	}
	t.moveTo(p)
	f.last = max(f.last, t.moved)
	read := p.Offset - before
	if !t.measure(before, p, pause) {
		f.next.unsampled += read
		return
	}
	if p.Start > before && p.Offset-p.Start < p.Start-before && t.isBehind {
		// Retention has deleted most of these offsets before the reader got there.
		read, f.excursion.isLossy = max(p.Offset-p.Start, 0), true
	}
	f.next.read += read
	f.next.pause = max(f.next.pause, stood)
}

// endsBackoff reports whether a commit is from a further run of a crash loop, whose pauses are no habit: a reader that has kept up for a while has
// started again, and its last run has left a record in another partition.
func (t *Track) endsBackoff(p Point) bool {
	f := t.flow
	if f.gap.length() < Strict {
		return false
	}
	wasLeft := func(o *Track) bool {
		return o.isSeated && !o.isGone && (span{max(o.moved, o.arrival(o.unread).latest), t.moved}).length() >= Strict
	}
	r := f.pauses.rhythm()
	wasPrompt := r.isKnown && r.usual < Strict && f.pauses.steady >= Default
	return wasPrompt && slices.ContainsFunc(f.tracks, wasLeft) && t.wasJoinedIn(span{t.moved, p.At.UnixNano()})
}

// wasJoinedIn reports whether a member is known to have joined the group of a track in some time.
func (t *Track) wasJoinedIn(s span) bool {
	if t.Members == nil {
		return false
	}
	from := time.Unix(0, s.from)
	stays, _ := t.Members.Stays(from, time.Unix(0, s.to))
	return slices.ContainsFunc(stays, func(v episode.Stay) bool { return v.Joined.Time().After(from) })
}

// endPause adds the pause that a commit ends to the habits, and returns it.
func (t *Track) endPause(p Point) time.Duration {
	f, first, weight := t.flow, t.firstRecord(p.Offset), span{t.moved, p.At.UnixNano()}.length()
	pause, isKnown := t.pause(first, p)

	if isKnown {
		if t.excused > 0 {
			weight = 0 // the partitions that wait for their turn must not outweigh the partition that shows the rhythm
		}
		if t.isUndated(first) && first < p.Offset {
			f.pauses.addGuess(t.lasted(pause), weight)
		} else {
			f.pauses.addMeasured(t.lasted(pause), weight)
		}
		if t.isLull(t.lasted(pause)) {
			f.lulls.add(t.lasted(pause), 0)
		}
	} else if weight < Default { // the pause is unknown, but it was no outage
		f.pauses.addWeight(weight)
	}
	f.pauses.gaps.add(t.lasted(t.pauseAtPace(p.Offset-t.offset)), weight)
	return pause
}

// lasted returns the time of a pause that has lasted until the offset was last seen.
func (t *Track) lasted(pause time.Duration) span {
	return span{t.confirmed - int64(pause), t.confirmed}
}

// stoodWith returns for how long the track has certainly stood still while an offset was in the log.
func (t *Track) stoodWith(offset int64) time.Duration {
	return t.stood(span{max(t.moved, t.arrival(offset).latest), t.confirmed})
}

// pause returns for how long the first record before a commit has waited. It fails if the points do not show that.
func (t *Track) pause(first int64, p Point) (length time.Duration, ok bool) {
	if first >= p.Offset {
		return 0, true
	}
	a, gap := t.arrival(first), span{t.moved, p.At.UnixNano()}.length()
	certain, guess := t.stoodWith(first), t.pauseAtPace(p.Offset-first)
	switch {
	case t.isUndated(first):
		return guess, true
	case a.blur() <= slack, 2*certain >= gap:
		return certain, true
	}
	return max(certain, guess), guess <= briefPause
}

// isUndated reports whether there are only commits for the time of a record.
func (t *Track) isUndated(offset int64) bool {
	a := t.arrival(offset)
	return !a.isKnown && a.latest > t.confirmed
}

// pauseAtPace returns the pause before a commit of n records, of which the first arrives after an nth of the time.
func (t *Track) pauseAtPace(n int64) time.Duration {
	return time.Duration(scale(int64(t.stood(span{t.moved, t.confirmed})), n-1, n))
}

// isLull reports whether the log was certainly silent for much of a long pause.
func (t *Track) isLull(pause span) bool {
	if pause.length() < Strict {
		return false
	}
	dated := pause // timestamps only show a silence up to the last of them
	if n := len(t.dated.steps); n > 0 {
		dated.to = min(dated.to, t.dated.steps[n-1].Last)
	}
	return lullShare*max(t.log.longestSilence(pause), t.dated.longestSilence(dated)) > pause.length()
}

// measure sets the delay after a commit, and whether the commit has left a backlog. It fails if the curves do not show the
// delay.
func (t *Track) measure(before int64, p Point, pause time.Duration) bool {
	f, at := t.flow, p.At.UnixNano()
	end, blur, hasEnd := t.end(at)
	if !hasEnd {
		return false
	}
	a, isAtEnd := t.arrival(max(p.Offset-1, 0)), end+blur <= p.Offset
	l, ok := t.latenessOf(a, at, before < a.from, isAtEnd)
	if !ok {
		return false
	}
	t.blur, t.unseen = t.earlier(at), span{cmp.Or(t.confirmed, at), at}.length()
	left := end + blur - max(p.Offset, p.Unread)
	isLarge := !a.isKnown && left > max(p.Offset-before, Markers) // no delay shows the backlog, but it is larger than one commit
	// After missed rounds, any delay seems usual. Only a lower delay shows that a backlog has ended.
	isLate := l.delay > slack+t.blur+pause/checkpointShare || t.isBehind && l.delay >= t.delay
	t.lateness, t.isBehind = l, left > 0 && isLate || isLarge
	t.wasLate = isLate || isLarge || f.isUnusual(pause)
	t.isQueued, t.isFresh = false, true
	if p.IsExact && !t.isBehind && left <= Markers {
		t.leftover = end
	}
	f.reachesEnd, f.isPending, f.next.blur = f.reachesEnd || isAtEnd, true, max(f.next.blur, t.blur)
	return true
}

// latenessOf returns the delay of a record that a point at some time shows to be read. It fails if the reader can have
// kept up, or not.
func (t *Track) latenessOf(a arrival, at int64, passesPoint, isAtEnd bool) (l lateness, ok bool) {
	l = lateness{least: max(span{a.latest, t.confirmed}.length(), 0), most: span{a.earliest, at}.length(), isMeasured: true}
	shortest, likely := max(span{a.latest, at}.length(), 0), max(span{a.likely, at}.length(), 0)
	switch {
	case !a.isKnown:
		l.delay, l.isMeasured = shortest, false
	case a.blur() <= max(slack, likely/blurShare), passesPoint, t.isBehind && t.isMeasured:
		l.delay = likely // between sparse points, only the commit that passes a point shows that a delay has begun
	case isAtEnd:
		l.delay = shortest
	case !t.isMeasured && shortest <= slack:
		return l, false
	default: // the former delay, as far as the points allow it
		l.delay, l.isMeasured = max(min(t.delay, l.most), shortest), t.isMeasured
	}
	return l, true
}

// earlier returns by how much a commit can have been before the point that shows it. Missed rounds do not add to that,
// because a reader that has not stopped has gone on committing.
func (t *Track) earlier(at int64) time.Duration {
	if t.confirmed == 0 {
		return 0
	}
	gap, most := time.Duration(max(at-t.confirmed, 0)), max(2*t.spacing, Default)
	if gap > most && t.spacing > 0 {
		return min(gap, max(most, overdue(t.flow.pauses.rhythm().usual)))
	}
	return gap
}
