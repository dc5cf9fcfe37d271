package consumerlag

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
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
			j.Pause, longest, since = j.Pauses[i], h.Track, from
		}
	}
	if longest == nil {
		return
	}
	if j.habits.lull > j.Usual && longest.isLull(span{since, j.Now.UnixNano()}) {
		j.Usual, j.Limit = j.habits.lull, max(j.Limit, overdue(j.habits.lull))
	}
	j.date()
}

// date copies the start of the first stop among the heads that stand still for longest.
func (j *judge) date() {
	var first episode.Moment
	for i := range j.Heads {
		h := &j.Heads[i]
		if h.Waiting <= 0 || 2*j.Pauses[i] < j.Pause {
			continue
		}
		if start := h.start(); first.IsZero() || start.Compare(first) < 0 {
			first = start
		}
	}
	j.Since = first.Told()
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

// standsSince returns the time from which a head has stood still although a record waited.
func (j *judge) standsSince(h *Head) int64 {
	t, floor := h.Track, int64(j.habits.floor)
	a := t.arrival(max(h.Offset, t.unread))
	due := a.latest + floor
	from := max(t.moved, due)
	if j.hasStoodBeforeFirstSight(h) {
		from = due
	}
	if j.continuesAfterMove(t) {
		from = max(t.beforeMove, due)
		if time.Duration(due-t.moved) <= Strict {
			from = t.beforeMove // records have waited all the time, although not the same ones
		}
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

// continuesAfterMove reports whether a pause goes on although a tool has moved the offset. A reader that was only restarted for the move
// gets the time to try the new offset.
func (j *judge) continuesAfterMove(t *Track) bool {
	if t.beforeMove == 0 {
		return false
	}
	staysAway := !j.HasReader && j.Now.Sub(j.LastSeen) >= episode.Restart
	return staysAway || t.wasMovedInOutage()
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
