package consumerlag

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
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
	j.Pauses, j.starts = make([]time.Duration, len(j.Heads)), make([]episode.Moment, len(j.Heads))
	var longest *Track
	var since int64
	for i := range j.Heads {
		h := &j.Heads[i]
		if h.Waiting <= 0 && h.Refused.IsZero() {
			continue
		}
		stop := j.stopOf(h)
		j.starts[i] = stop.Start
		if h.Waiting <= 0 {
			continue
		}
		wait, atLeast := h.Track.Wait(h.Offset, h.Seen)
		j.Lag, j.Wait, j.AtLeast = j.Lag+h.Waiting, max(j.Wait, wait), j.AtLeast || atLeast
		from := stop.Start.Latest().UnixNano()
		j.Pauses[i] = stop.Pause
		if j.trustsEstimates(h, stop.Pause) {
			j.Pauses[i], from = stop.LikelyPause, stop.Start.Time().UnixNano()
		}
		if limit, isStop := j.earlierStop(h, from); isStop {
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
	j.Since = j.firstStart(j.parts(func(i int, h *Head) bool { return h.Waiting > 0 && 2*j.Pauses[i] >= j.Pause }))
}

// firstStart returns the earliest start of the stops of some heads.
func (j *judge) firstStart(parts []int) episode.Time {
	starts := lists.Map(parts, func(i int) episode.Moment { return j.starts[i] })
	return slices.MinFunc(starts, episode.Moment.Compare).Told()
}

// stopOf returns the open stop of a head, without its members.
func (j *judge) stopOf(h *Head) episode.Episode {
	facts := h.facts()
	facts.Members, facts.Now = nil, h.Seen
	facts.Delay, facts.Rhythm = j.habits.floor, j.Usual
	if j.isAtPill || j.isAway() && j.staysAway() {
		facts.Excuses = facts.Excuses.Certain()
	}
	if j.continuesAfterMove(h.Track) {
		facts.StoodSince = time.Unix(0, h.Track.beforeMove)
	}
	return stopIn(facts)
}

// trustsEstimates reports whether the likely length of a stop counts, given its certain length. That must show first that the reader
// does not go on, because a healthy reader can have made its last commit, or have got a burst, just before the first point.
func (j *judge) trustsEstimates(h *Head, certain time.Duration) bool {
	t := h.Track
	switch {
	case !t.hasMoved && t.isQueued:
		return false // the partition can have waited for its turn before it was first seen, too
	case !t.hasMoved && h.IsHeldUp: // no poll in an outage can confirm a stop that began before it
		return j.isAtPill || j.isAway() || certain >= j.longestInterval()
	case !t.hasMoved:
		return certain >= j.longestInterval() || j.isAway() && certain > 0
	case t.isOnlyBounded(max(h.Offset, t.unread)):
		return j.isAway() || j.HasHabit && (certain >= j.habits.Overdue() || t.growsAtPace(h.Seen.UnixNano()))
	case t.unseen > Default+slack && t.isMeasured: // a late reader can have been at work until the end of the missed polls
		return j.isAway() || certain >= j.habits.Overdue() && !t.wasLate
	}
	return false // the habits consist of certain pauses too
}

// standsAsWhole reports whether no partition has moved for much of the present pause.
func (j *judge) standsAsWhole() bool { return (span{j.last, j.Now.UnixNano()}).length() >= j.Pause/2 }

// continuesAfterMove reports whether a pause goes on although a tool has moved the offset. A reader that was only restarted for the move
// gets the time to try the new offset.
func (j *judge) continuesAfterMove(t *Track) bool {
	if t.beforeMove == 0 {
		return false
	}
	return j.staysAway() || t.wasMovedInOutage()
}

// staysAway reports whether the reader has been gone for longer than a restart takes.
func (j *judge) staysAway() bool { return !j.HasReader && j.Now.Sub(j.LastSeen) >= episode.Restart }
