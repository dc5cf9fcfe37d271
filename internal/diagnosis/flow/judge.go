package flow

import (
	"slices"
	"time"
)

// Head is the present of a partition.
type Head struct {
	Track *Track
	// Offset is that of the first unread record, and Waiting the number of records from there on. It is 0 if
	// they can all be markers.
	Offset, Waiting int64
	// Lag is the number of offsets from the committed one to the end, whatever they are.
	Lag int64
	// Seen is the last time at which the offset is known to have been there.
	Seen time.Time
	// Excused is a time before which the reader could not make progress; zero if there is none.
	Excused time.Time
	// HasOlder reports that the reader has no offset, and that there are records which it may have skipped on purpose.
	HasOlder bool
	// IsOvertaken reports that its next records are deleted, so that the oldest one that is left understates the pause.
	IsOvertaken bool
	// Refused is since when the reader keeps going back to the record at the offset; zero if it does not.
	Refused time.Time
}

// Present is what a source knows about a flow now, apart from its points.
type Present struct {
	Heads []Head
	// Now is the time of the judgement, and Start the beginning of the time that the user has asked about.
	Now, Start time.Time
	// GoesOn reports that later judgements follow, so that a young flow needs no stricter tolerance.
	GoesOn bool
	// IsOld reports that the offsets could not be renewed.
	IsOld bool
	// IsPartial reports that the lag of a partition is unknown.
	IsPartial bool

	// HasReader reports that a consumer is there. Otherwise LastSeen is the last sign of one, or zero.
	HasReader bool
	LastSeen  time.Time
	// IsNamed reports that the user has asked about the reader, and so expects it to read.
	IsNamed bool
	// NeedsReader reports that the offsets only move while a consumer is known to be there.
	NeedsReader bool
	// NeverCommits reports that the reader has no offset at all, so that it may keep them elsewhere.
	NeverCommits bool
	// IsUnused reports that the reader is known to have given up the topic, or never to have read it.
	IsUnused bool
	// Successor is the name of a reader that has its work, or "".
	Successor string

	// Interval is the time between the commits of such a reader by default.
	Interval time.Duration
	// Patience replaces the pause that is a stop while the rhythm is unknown, if other evidence shows more.
	Patience time.Duration
	// IsVisit reports that the reader has only come for a moment, so that its commits do not show its rhythm.
	IsVisit bool
	// Hindsight has the habits from all of a history that is being replayed, or nil.
	Hindsight *Habits
}

// Judge returns the state of a flow. It changes neither argument.
func Judge(f *Flow, p *Present, tolerance Tolerance) Standing {
	j := &judge{Flow: f, Present: p, habits: f.Habits(), patience: tolerance.Wait}
	if j.Tolerance = tolerance; !p.GoesOn {
		j.Tolerance = tolerance.within(time.Duration(p.Now.UnixNano() - min(f.first, p.Start.UnixNano())))
	}
	if tolerance.Basis != ByUser {
		j.patience *= Patience
	}
	if p.Hindsight != nil {
		// A single long pause is no habit in hindsight either.
		once := j.habits.pauses.once
		j.habits = *p.Hindsight
		j.habits.pauses.once = once
	}
	j.Usual, j.HasHabit = j.habits.pauses.usual, j.habits.pauses.isKnown
	j.Limit = j.limit(j.habits.pauses, p.IsVisit)
	j.measure()
	j.decide()
	if j.State == KeepsUp && p.IsPartial {
		j.State, j.Lacks = NotKnown, LacksOffsets
	}
	j.Peak = f.peakOf(p, j.Wait)
	if j.lacksCommit() {
		j.Standing = Standing{State: NotKnown, Lacks: LacksCommit, Wait: j.Wait, AtLeast: j.AtLeast || j.hasOlder(), Lag: j.Lag, Pause: j.Pause,
			Limit: j.Limit, Pauses: j.Pauses, Tolerance: j.Tolerance, Peak: j.Peak}
		return j.Standing
	}
	if tolerance.Basis == ByUser && !j.IsGone() {
		j.IsOverdue = max(j.Wait, j.habits.pauses.usual) > tolerance.Wait // otherwise it would depend on the moment
	}
	if s := j.pastStop(); s != nil && (j.State != Stopped || s.To.Before(j.Since)) {
		j.Stop = s
	}
	return j.Standing
}

func (p *Present) hasOlder() bool {
	return slices.ContainsFunc(p.Heads, func(h Head) bool { return h.HasOlder })
}

// lacksCommit reports whether only a commit could show what the reader does with a partition that has none.
func (j *judge) lacksCommit() bool {
	hasOlder := j.hasOlder()
	switch {
	case j.IsGone(), j.IsNamed && j.State == Stopped:
		return false
	case j.NeverCommits:
		return hasOlder || j.Lag > 0
	}
	// A reader that is at work has had the time to read them.
	isAtWork := j.HasReader || j.HasMoved()
	return hasOlder && !isAtWork && j.State == KeepsUp
}

type judge struct {
	*Flow
	*Present
	Standing
	habits   Habits
	patience time.Duration
}

// limit returns the pause that is a stop.
func (j *judge) limit(r rhythm, isVisit bool) time.Duration {
	limit := max(j.Tolerance.Wait, percent(max(r.usual, r.once), overduePercent))
	switch {
	case j.Tolerance.Basis == ByUser:
		return max(j.Tolerance.Wait, percent(r.usual, overduePercent))
	case r.isKnown && (!isVisit || r.usual >= Strict):
		return limit
	case j.Patience > 0:
		return max(limit, j.Patience)
	}
	return max(limit, j.patience, percent(j.Interval, backlogPercent))
}

// measure sets the waits and the pauses of the present.
func (j *judge) measure() {
	j.Pauses = make([]time.Duration, len(j.Heads))
	var longest *Track
	for i, h := range j.Heads {
		if h.Waiting <= 0 {
			continue
		}
		t, seen := h.Track, h.Seen.UnixNano()
		wait, atLeast := t.Wait(h.Offset, h.Seen)
		j.Lag, j.Wait, j.AtLeast = j.Lag+h.Waiting, max(j.Wait, wait), j.AtLeast || atLeast
		a := t.arrival(max(h.Offset, t.unread))
		from := max(t.moved, a.latest+int64(j.habits.floor))
		// An offset that has not moved since it was first seen can have stood since its record arrived, unless
		// commits are only too rare for that time.
		watched := t.stood(span{t.moved, seen})
		if !t.hasMoved && (watched >= percent(j.Interval, backlogPercent) || j.NeedsReader && !j.HasReader && watched > 0) {
			from = a.latest + int64(j.habits.floor)
		}
		// The records can also be a burst after a silence, until the reader has missed a commit, or is known to be gone.
		hasMissed := j.HasHabit && t.stood(span{a.latest, seen}) >= j.habits.Overdue()
		if hasMissed || j.HasHabit && t.growsAtPace(seen) || j.NeedsReader && !j.HasReader {
			from = min(from, max(t.moved, t.arrivalAtPace(a)+int64(j.habits.floor)))
		}
		// After missed rounds, a reader that was prompt, or is gone, has most likely made its last commit in their beginning.
		if t.unseen > Default+slack && t.isMeasured && a.isKnown && (!t.wasLate && watched >= j.habits.Overdue() || j.NeedsReader && !j.HasReader) {
			from = min(from, max(t.moved-int64(t.unseen), a.latest+int64(j.habits.floor+j.Usual)))
		}
		if h.IsOvertaken && t.hasMoved {
			from = t.moved
		}
		if !h.Excused.IsZero() {
			from = max(from, h.Excused.UnixNano())
		}
		if j.Pauses[i] = t.stood(span{from, seen}); t.isQueued && !t.hasMoved {
			j.Pauses[i] = t.stood(span{max(from, t.moved), seen}) // it can have waited for its turn before, too
		}
		if j.Pauses[i] > j.Pause {
			j.Pause, j.Since, longest = j.Pauses[i], time.Unix(0, from), t
		}
	}
	if longest == nil {
		return
	}
	if j.habits.lull > j.Usual && longest.isLull(span{j.Since.UnixNano(), j.Now.UnixNano()}) {
		j.Usual, j.Limit = j.habits.lull, max(j.Limit, percent(j.habits.lull, overduePercent))
	}
	if t := longest; j.Since.UnixNano() == t.moved { // the record shows the onset better than the round after it
		waits := t.arrival(t.unread).likely + int64(j.habits.floor)
		j.Since = time.Unix(0, max(t.moved-int64(t.blur), min(waits, t.moved)))
	}
}

func (j *judge) decide() {
	switch {
	case j.isGone():
	case j.Pause >= j.Limit && j.showsReader():
		j.State, j.IsOverdue = Stopped, true
		j.selectStanding(j.Limit / 2)
	case j.isRefused():
	case j.IsOld:
		j.State, j.Lacks = NotKnown, LacksOffsets
	case j.Lag == 0:
		j.State, j.Since = KeepsUp, time.Time{}
	case j.isBehind() && j.hasTrend():
	case j.isUnusualPause():
		j.selectStanding(j.Pause / 2)
	default:
		j.withoutTrend()
	}
}

// isRefused sets the state of a reader that keeps going back to a record. That is a stop before its pause is one.
func (j *judge) isRefused() bool {
	for i, h := range j.Heads {
		if h.Refused.IsZero() {
			continue
		}
		if j.Parts == nil || h.Refused.Before(j.Since) {
			j.Since = h.Refused
		}
		j.State, j.IsOverdue, j.Parts = Stopped, true, append(j.Parts, i)
	}
	return j.State == Stopped
}

// isGone sets the state of a reader that is not expected to come back.
func (j *judge) isGone() bool {
	if j.HasReader {
		return false
	}
	active := j.lastActivity()
	isOnSchedule := j.HasHabit && j.habits.pauses.usual > j.Tolerance.Wait && j.Pause < j.Limit
	// A member that has found a backlog of days, and has left without reading, was only a visitor.
	wasThere := j.LastSeen.After(j.Start) && j.Wait-j.Now.Sub(j.LastSeen) < Dormant
	hasWorked := j.last > j.Start.Add(-Dormant).UnixNano() || wasThere
	switch {
	case j.Present.Successor != "" && (j.Lag > 0 || j.last == 0) && !isOnSchedule && j.Pause >= j.Wait/2:
		j.State, j.Standing.Successor = Replaced, j.Present.Successor
	case j.IsUnused:
		j.State = Retired
	case hasWorked || isOnSchedule || j.IsNamed:
		return false
	case j.Wait-j.Now.Sub(j.Start) >= Dormant, !active.IsZero() && j.Start.Sub(active) >= Dormant:
		j.State = Retired
	default:
		return false
	}
	j.selectStanding(0)
	j.Since = active
	return true
}

// lastActivity returns the last commit or sign of the reader, or zero if none is known.
func (j *judge) lastActivity() time.Time {
	last := j.LastSeen
	for _, h := range j.Heads {
		if at := time.Unix(0, h.Track.moved); h.Track.hasMoved && at.After(last) {
			last = at
		}
	}
	return last
}

// showsReader reports whether anything excludes that the reader was abandoned long ago.
func (j *judge) showsReader() bool {
	return j.HasReader || !j.AtLeast || !j.lastActivity().IsZero() || j.IsNamed || j.Tolerance.Basis == ByUser
}

// selectStanding sets the parts that have stood still for a time.
func (j *judge) selectStanding(least time.Duration) {
	for i, h := range j.Heads {
		if h.Waiting > 0 && j.Pauses[i] >= least {
			j.Parts = append(j.Parts, i)
		}
	}
	j.IsWhole = time.Duration(j.Now.UnixNano()-j.last) >= j.Pause/2
	if j.IsWhole { // partitions with rare records have only begun to wait later
		j.Parts = j.Parts[:0]
		for i, h := range j.Heads {
			if h.Waiting > 0 {
				j.Parts = append(j.Parts, i)
			}
		}
	}
}

// isBehind reports whether the last commits have left a backlog that is larger than the usual ones.
func (j *judge) isBehind() bool {
	if !slices.ContainsFunc(j.Heads, isBehind) || len(j.course.moving()) == 0 {
		return false
	}
	if j.Hindsight != nil && j.isAtFloor() {
		return false // the replay has only not seen that delay for long enough
	}
	return j.AtLeast || j.Wait > j.usualWait()
}

func (j *judge) isAtFloor() bool { return isAtFloor(j.habits.floor, j.Wait-j.Limit) }

func isBehind(h Head) bool { return h.Waiting > 0 && (h.Track.isBehind || h.Track.isQueued) }

// usualWait returns up to which wait the habits explain a backlog. Pauses that began with the excursion are a part of it.
func (j *judge) usualWait() time.Duration {
	return max(percent(j.habits.backlog, backlogPercent), percent(j.habits.pauses.usual, overduePercent))
}

// hasTrend sets the state of a flow that catches up or falls behind.
func (j *judge) hasTrend() bool {
	c := &j.course
	isLevel := c.isLevel(j.Tolerance.Wait)
	// A flow that has stopped, or loses records, is only better when it catches up.
	wasStopped := c.longestPause() >= j.Limit && c.samples[0].isRest
	part, ok := c.recovery()
	if ok && (!isLevel || wasStopped) {
		j.State, j.Trend, j.Since = CatchesUp, part.trend(), time.Unix(0, c.samples[0].at)
		const longest = 365 * 24 * time.Hour
		left := min(float64(j.Lag)/part.perSecond(-part.rise()), longest.Seconds())
		j.Until = j.Now.Add(time.Duration(left * float64(time.Second)))
		j.selectBehind()
		return true
	}
	if since, ok := c.sinceStop(j.Limit); ok && !isLevel && !c.rises(since) {
		j.awaitTrend(since) // the stop explains the backlog, and nothing shows that the reader is too slow
		j.Since, j.IsOverdue = time.Unix(0, c.samples[0].at), j.Wait > j.Tolerance.Wait
		return true
	}
	part, ok = c.decline()
	if !ok && !wasStopped && !c.isLossy && !j.hasSlipped() {
		return false
	}
	if !ok {
		part = stretch{c.samples[0], c.samples[len(c.samples)-1]}
	}
	j.State, j.Trend, j.Since = FallsBehind, part.trend(), time.Unix(0, part.from.at)
	j.Trend.IsLevel, j.Trend.ReadBefore = isLevel && c.isLevel(part.length()*2/3), j.pace.perSecond()
	j.dateDecline(part)
	j.IsOverdue = j.Wait+j.outlook() > j.Tolerance.Wait
	j.selectBehind()
	return true
}

// hasSlipped reports whether a flow that was at rest has let a record wait for as long as a stop takes, without hurrying.
// That needs no trend, for which sparse points or rare records can be too few.
func (j *judge) hasSlipped() bool {
	all := j.course.samples
	whole := stretch{all[0], all[len(all)-1]}
	return whole.from.isRest && whole.rise() > 0 && j.Wait-j.habits.floor >= j.Limit && !j.pace.isExceeded(whole.read(), whole.length())
}

// dateDecline moves the onset of a steady decline back, if the points only show its later part.
func (j *judge) dateDecline(part stretch) {
	t, rise := &j.Trend, part.to.delay-j.habits.floor
	if t.Growth <= 0 || t.IsLevel {
		return
	}
	earliest := j.first
	if c := &j.course; c.opening.isRest { // it has kept up until then
		earliest = c.opening.at
	}
	length := min(float64(rise)/t.Growth, float64(part.to.at-earliest))
	j.Since = time.Unix(0, min(part.to.at-int64(length), part.from.at))
}

// outlook returns what a decline will add to the wait within a minute, if the user may not look for that long.
func (j *judge) outlook() time.Duration {
	t, isStrict := &j.Trend, j.Tolerance.Wait <= Strict && j.Tolerance.Basis != ByUser
	if !isStrict || j.Hindsight != nil || t.Read >= t.Written {
		return 0
	}
	return time.Duration((1 - t.Read/t.Written) * float64(Default))
}

func (j *judge) selectBehind() {
	for i, h := range j.Heads {
		if isBehind(h) {
			j.Parts = append(j.Parts, i)
		}
	}
}

// isUnusualPause sets the state of a flow whose pause is no stop yet, but is not known to be usual.
func (j *judge) isUnusualPause() bool {
	isKnown := j.HasHabit && (!j.IsVisit || j.Usual >= Strict)
	switch {
	case !j.showsReader():
		j.Lacks = LacksActivity
	case isKnown && j.Pause >= max(percent(j.Usual, overduePercent), Strict/2):
		j.Lacks = LacksTime
		if j.habits.pauses.once > j.Usual {
			j.Lacks = LacksRhythm
		}
	case isKnown && j.AtLeast && j.Wait >= j.Limit && !j.isBehind():
		// Its records can be a burst after a silence, until it misses a commit.
		j.State, j.Lacks, j.Until = NotKnown, LacksTime, j.Now.Add(j.habits.Overdue()-j.Pause)
		return true
	case !isKnown && (j.Pause >= percent(j.Interval, backlogPercent) || j.last == 0 && (j.AtLeast || j.Wait > Strict)):
		j.Lacks = LacksRhythm
	default:
		return false
	}
	j.State = NotKnown
	if j.Lacks != LacksActivity {
		j.Until = j.Now.Add(j.Limit - j.Pause)
	}
	return true
}

// withoutTrend sets the state of a flow that moves as usual.
func (j *judge) withoutTrend() {
	j.State, j.Since = KeepsUp, time.Time{}
	if !j.isBehind() {
		if j.isAtFloor() {
			j.Usual, j.HasHabit, j.IsDelayed = j.habits.floor+j.Usual, true, true
			j.selectBehind()
		} else if j.Wait > percent(j.Usual, overduePercent) {
			j.Usual = max(j.Usual, j.habits.backlog)
		}
		return
	}
	all := j.course.samples
	switch last := all[len(all)-1]; {
	case j.course.isLevel(j.Tolerance.Wait):
		j.Usual, j.HasHabit, j.IsDelayed = last.delay+j.Usual, true, true
		j.selectBehind()
	case j.AtLeast || last.delay > Strict:
		j.awaitTrend(stretch{all[0], last})
	}
}

// awaitTrend sets the state of a flow that is behind, if a stretch does not show where that leads.
func (j *judge) awaitTrend(s stretch) {
	j.State, j.Lacks, j.Trend = NotKnown, LacksTrend, s.trend()
	j.Until = j.Now.Add(max(max(j.Wait, j.Tolerance.Wait)-s.length(), leastDecline))
	j.selectBehind()
}

// pastStop returns the longest pause that has ended, if it was a stop by the rhythm before it, and is one in hindsight.
func (j *judge) pastStop() *Stop {
	s := j.stop
	if s == nil {
		return nil
	}
	least := max(j.limit(s.before, false), percent(j.habits.pauses.usual, overduePercent))
	if j.Tolerance.Basis != ByUser {
		least = max(least, Default) // its length is known, so no observation is too short for the default
		if !s.before.isKnown && j.pauses.count() <= 2 {
			least = max(least, Patience*Default) // it can be the only whole interval that was seen
		}
	}
	if s.To.Sub(s.From) < least {
		return nil
	}
	return s
}
