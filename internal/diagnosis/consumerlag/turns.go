package consumerlag

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// IsBusy reports whether the last commit of a track has worked off a part of a backlog.
func (t *Track) IsBusy() bool {
	isBacklog := t.delay >= leastBacklog && !isAtFloor(t.flow.floor, t.delay)
	return t.wasLate && (isBacklog || !t.isMeasured)
}

// IsPassedOver reports whether the reader has left a record of the track, while it had no backlog in its other partitions.
func (t *Track) IsPassedOver() bool { return t.isPassedOver || t.hasLostTurn() }

// hasLostTurn reports whether the reader has worked off another partition twice while a record of the track waited.
func (t *Track) hasLostTurn() bool { return t.missedTurns >= 1 }

// busyReaders returns the readers that have spent the time since the last sample on a backlog, and whether any of their
// backlogs goes on. Otherwise the turn of the other partitions has come.
func (f *Flow) busyReaders(at int64) (busy map[any]bool, goesOn bool) {
	isRush := f.pace.isExceeded(f.next.read, time.Duration(at-f.sampled))
	for _, t := range f.tracks {
		if t.isFresh && t.beforeMove == 0 && (isRush || t.IsBusy()) {
			if busy == nil {
				busy = map[any]bool{}
			}
			busy[t.Reader], goesOn = true, goesOn || t.isBehind
		}
	}
	return busy, goesOn
}

// passTurns stops the clocks of the partitions whose reader was busy with another partition.
func (f *Flow) passTurns(at int64) {
	busy, goesOn := f.busyReaders(at)
	from := f.sampled
	if busy != nil { // a time in which the whole flow stood still is no turn of another partition
		from = max(from, at-2*int64(max(f.pauses.rhythm().usual, f.next.blur, briefPause)))
	}
	for _, t := range f.tracks {
		t.noteFlowPause(f.gap)
		switch {
		case t.isFresh, !t.isSeated, t.hasLostTurn():
		case busy == nil:
			t.isPassedOver = t.isPassedOver || t.arrival(t.unread).latest < f.sampled
		case t.hasStoodBeforeBacklog(at):
			t.missedTurns = 1
		case !t.isQueued && t.wasUnseen(span{f.sampled, at}): // any commit from that time looks late
		case busy[t.Reader], busy[nil], t.Reader == nil:
			if arrived := t.arrival(t.firstRecord(never)).latest; arrived < at {
				t.excuse(span{max(from, arrived), at})
				hasMissedTurn := arrived < f.sampled
				t.isQueued = t.isQueued || goesOn || hasMissedTurn
				if hasMissedTurn && !goesOn {
					t.missTurns()
				}
			}
		}
	}
}

// wasUnseen reports whether a time is long, and mostly has only doubtful excuses, as when polls have failed.
func (t *Track) wasUnseen(s span) bool {
	if s.length() < Default {
		return false
	}
	excuses := t.OutageExcuses()
	return 2*(excuses.Inside(s.from, s.to)-excuses.Certain().Inside(s.from, s.to)) > s.length()
}

// hasStoodBeforeBacklog reports whether a reader has long left a record of the track, and its backlog in other partitions at a time is
// newer: it has had none since the record arrived, or only returns from an outage.
func (t *Track) hasStoodBeforeBacklog(at int64) bool {
	isNewBacklog := t.isPassedOver || t.OutageExcuses().Has(time.Unix(0, at))
	if t.isQueued || !isNewBacklog {
		return false
	}
	since := t.arrival(t.firstRecord(never)).latest
	if t.hasMoved {
		since = max(since, t.moved)
	}
	return t.stood(span{since, at}) >= Default
}

// missTurns counts the partitions that the reader of a waiting track has just worked off. If there are too many, the track
// has not waited for its turn at all.
func (t *Track) missTurns() {
	var own, done float64
	for _, o := range t.flow.tracks {
		if o.Reader == t.Reader || o.Reader == nil || t.Reader == nil {
			own++
			if o.isFresh {
				done++
			}
		}
	}
	t.missedTurns += done / own
	if t.hasLostTurn() {
		t.isQueued, t.excused = false, 0
	}
}

// latenessInQueue returns the delay that a commit would show for a partition that waits for its turn.
func (t *Track) latenessInQueue(at int64) lateness {
	a := t.arrival(t.firstRecord(never))
	delay := time.Duration(max(at-a.latest, 0))
	return lateness{delay: delay, least: delay, most: time.Duration(at - a.earliest), isMeasured: a.isKnown}
}

// excuse adds a time in which the track has waited for its turn.
func (t *Track) excuse(s span) {
	s.from = max(s.from, t.moved, t.excusedUntil)
	t.excused, t.excusedUntil = t.excused+max(s.length(), 0), max(t.excusedUntil, s.to)
}

// OutageExcuses returns the excuses from Outages.
func (t *Track) OutageExcuses() episode.Excuses {
	if t.Outages == nil {
		return nil
	}
	return t.Outages.Excuses()
}

// excuses returns the times in which the reader could not make progress.
func (t *Track) excuses() episode.Excuses {
	if t.excused == 0 {
		return t.OutageExcuses()
	}
	return t.OutageExcuses().With(episode.Excuse{From: t.excusedUntil - int64(t.excused), To: t.excusedUntil, IsTurn: true})
}

// stood returns the length of a pause without the time that is excused.
func (t *Track) stood(s span) time.Duration { return t.excuses().Outside(s.from, s.to) }
