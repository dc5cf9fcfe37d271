package flow

import (
	"slices"
	"time"
)

// limit returns the pause that is a stop.
func (j *judge) limit(r rhythm, isVisit bool) time.Duration {
	limit := max(j.Tolerance.Wait, overdue(max(r.usual, r.once)))
	switch {
	case j.Tolerance.Basis == ByUser:
		return max(j.Tolerance.Wait, overdue(r.usual))
	case showsRhythm(r.isKnown, isVisit, r.usual):
		return limit
	case j.Patience > 0:
		return max(limit, j.Patience)
	}
	return max(limit, j.patience, j.longestInterval())
}

// showsRhythm reports whether a usual pause is the rhythm of a reader. Short pauses in a visit do not show when the reader
// returns.
func showsRhythm(isKnown, isVisit bool, usual time.Duration) bool {
	return isKnown && (!isVisit || usual >= Strict)
}

// measure sets the waits and the pauses of the present, for the constructor.
func (j *judge) measure() {
	j.Pauses = make([]time.Duration, len(j.Heads))
	var longest *Track
	var since int64
	var hadStopped bool
	for i := range j.Heads {
		h := &j.Heads[i]
		if h.Waiting <= 0 {
			continue
		}
		wait, atLeast := h.Track.Wait(h.Offset, h.Seen)
		j.Lag, j.Wait, j.AtLeast = j.Lag+h.Waiting, max(j.Wait, wait), j.AtLeast || atLeast
		from := j.standsSince(h)
		j.Pauses[i] = h.pause(from)
		limit, isStop := j.earlierStop(h, from)
		if isStop {
			j.Pauses[i], j.Limit = max(j.Pauses[i], limit), min(j.Limit, limit)
		}
		if j.Pauses[i] > j.Pause {
			j.Pause, longest, since, hadStopped = j.Pauses[i], h.Track, from, isStop
		}
	}
	if longest == nil {
		return
	}
	if j.habits.lull > j.Usual && longest.isLull(span{since, j.Now.UnixNano()}) {
		j.Usual, j.Limit = j.habits.lull, max(j.Limit, overdue(j.habits.lull))
	}
	j.date(longest, since)
	if last := time.Unix(0, j.last); longest.isQueued && !hadStopped && j.standsAsWhole() && last.After(j.Since) {
		j.Since, j.IsOlder, j.IsCut = last, false, false // until the flow's last progress, the partition has only waited for its turn
	}
}

// date sets the onset of the pause of a track that is certain from a time on, with its bound.
func (j *judge) date(t *Track, certain int64) {
	floor := j.habits.floor
	// A partition whose last commit only a later poll has seen can have been the first to stop.
	for i := range j.Heads {
		h := &j.Heads[i]
		if h.Waiting <= 0 || 2*j.Pauses[i] < j.Pause {
			continue
		}
		if from := j.standsSince(h); h.Track.onset(from, floor) < t.onset(certain, floor) {
			t, certain = h.Track, from
		}
	}
	onset := t.onset(certain, floor)
	blur := span{t.earliestOnset(), onset}.length()
	// A consumer fails between two commits, so no onset is more exact than its pauses. Lookups overstate the pauses.
	if t.log.arrival(t.unread).isKnown && floor == 0 {
		blur -= min(j.Usual, j.longestInterval())
	}
	j.IsCut = t.isCutAt(certain, floor)
	j.IsOlder = j.IsCut || blur > slack || j.mayHaveWaitedBefore(onset-int64(j.Usual+floor))
	if j.IsOlder {
		onset = certain
	}
	j.Since = time.Unix(0, onset)
}

// mayHaveWaitedBefore reports whether a few offsets, which can be markers or records, have been unread since before a time.
// Only offsets that have arrived after the last commit of the flow count, because a prompt commit leaves markers too.
func (j *judge) mayHaveWaitedBefore(at int64) bool {
	return slices.ContainsFunc(j.Heads, func(h Head) bool {
		a := h.Track.arrival(max(h.Offset, h.Track.unread))
		isDoubtful := h.Lag > 0 && h.Waiting <= 0
		return isDoubtful && a.isKnown && j.last+int64(slack) < a.earliest && a.latest < at
	})
}

// isCutAt reports whether a pause begins at a time only because no earlier point is known. The first commit in a history
// can repeat an offset that is far older.
func (t *Track) isCutAt(since int64, floor time.Duration) bool {
	isFirstPoint := t.moved == t.seated.at && since == t.moved
	return isFirstPoint && t.arrival(t.unread).latest+int64(floor+slack) < since
}

// earliestOnset returns the earliest time from which a record can have waited at the offset, or 0 if no point limits that.
func (t *Track) earliestOnset() (at int64) {
	if a := t.arrival(t.unread); a.isKnown {
		at = a.earliest
	}
	if t.moved > t.seated.at && t.beforeSet == 0 { // the first point can repeat an older offset
		at = max(at, t.moved-int64(max(t.blur, t.unseen)))
	}
	return at
}

// standsAsWhole reports whether no partition has moved for much of the present pause.
func (j *judge) standsAsWhole() bool { return (span{j.last, j.Now.UnixNano()}).length() >= j.Pause/2 }

// pause returns the pause of a head that has stood still from a time on.
func (h *Head) pause(from int64) time.Duration {
	t := h.Track
	if t.isQueued && !t.hasMoved {
		from = max(from, t.moved) // the partition can have waited for its turn before it was first seen, too
	}
	return h.stoodSince(from)
}

// onset returns the likely beginning of a pause that is certain from a time on.
func (t *Track) onset(certain int64, floor time.Duration) int64 {
	if certain != t.moved {
		return certain
	}
	// The arrival of the first unread record dates the onset better than the round after the commit.
	due := t.arrival(t.unread).likely + int64(floor)
	return max(t.moved-int64(t.blur), min(due, t.moved))
}

// standsSince returns the time from which a head has stood still although a record waited.
func (j *judge) standsSince(h *Head) int64 {
	t, floor := h.Track, int64(j.habits.floor)
	a := t.arrival(max(h.Offset, t.unread))
	due := a.latest + floor
	from := max(t.moved, due)
	if j.hasStoodBeforeFirstSight(h) {
		from = due
	}
	if t.beforeSet != 0 && !j.HasReader { // only a reader that is there gets the time to try the new offset
		from = max(t.beforeSet, due)
	}
	if j.excludesBurst(h, a) {
		from = min(from, max(t.moved, t.arrivalAtPace(a)+floor))
	}
	if a.isKnown && j.hasStoppedUnseen(h) {
		from = min(from, max(t.moved-int64(t.unseen), due+int64(j.Usual)))
	}
	if h.IsOvertaken && t.hasMoved {
		from = t.moved
	}
	if !h.Excused.IsZero() {
		from = max(from, h.Excused.UnixNano())
	}
	return from
}

// hasStoodBeforeFirstSight reports whether an offset that has never moved has presumably stood since its record arrived.
func (j *judge) hasStoodBeforeFirstSight(h *Head) bool {
	if h.Track.hasMoved {
		return false
	}
	watched := h.stoodSince(h.Track.moved)
	return watched >= j.longestInterval() || j.isAway() && watched > 0 // otherwise the reader's commits are only too rare
}

// stoodSince returns how much of the time from a moment on the head has stood still without an excuse.
func (h *Head) stoodSince(at int64) time.Duration { return h.Track.stood(span{at, h.Seen.UnixNano()}) }

// excludesBurst reports whether the unread records of a head have come one after the other, and not just now.
func (j *judge) excludesBurst(h *Head, a arrival) bool {
	if j.isAway() {
		return true
	}
	hasMissedCommit := h.stoodSince(a.latest) >= j.habits.Overdue()
	return j.HasHabit && (hasMissedCommit || h.Track.growsAtPace(h.Seen.UnixNano()))
}

// hasStoppedUnseen reports whether the last commit of a head was presumably in the beginning of some missed rounds.
func (j *judge) hasStoppedUnseen(h *Head) bool {
	t := h.Track
	if t.unseen <= Default+slack || !t.isMeasured {
		return false
	}
	hasMissedCommit := h.stoodSince(t.moved) >= j.habits.Overdue()
	return j.isAway() || hasMissedCommit && !t.wasLate // a late reader can have been at work until their end
}
