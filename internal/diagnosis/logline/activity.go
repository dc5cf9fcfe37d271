package logline

import (
	"cmp"
	"time"
)

// activity has the routine entries of a client about Kafka. Many clients never log a success, but they repeat
// a failure of a connection as long as they need it.
type activity struct {
	first, last event
	lastCertain event // that is of the library or has a response; the application can log while nothing works
	survived    event // the end of the first spell after which the client went on
}

// longQuiet is the time after which the records of a client that does not work have expired.
const longQuiet = 2 * time.Minute

// noteActivity adds an entry to the activity of its client, if it is routine.
func (h *history) noteActivity(e *entry, now event) {
	isRoutine := e.kafka && !e.exception && len(e.clues) == 0
	if e.level != info || !isRoutine && e.shows&isResponse == 0 {
		return
	}
	if e.isOfNode() || now.clock == noClock || h.isStopping(now.moment) {
		return
	}
	w := writer{container: string(containerOf(e.head)), client: string(clientOf(e.first))}
	a, isKnown := h.active[w]
	if !isKnown && len(h.active) >= maxPeers {
		return
	}
	a.first, a.last = cmp.Or(a.first, now), now
	if e.from != nil || e.shows&(isResponse|isWorking) != 0 {
		a.lastCertain = now
	}
	h.active[w] = a
}

// laterActivity returns the entry up to which a client went on after a spell, if that only interrupted its routine.
func (s *spell) laterActivity() event {
	a := s.history.active[s.writer]
	length, ok := s.ended.since(s.began.moment)
	isAfter := func(later, earlier event, pause time.Duration) bool {
		d, ok := later.since(earlier.moment)
		return ok && d > pause
	}
	switch {
	case !ok, length > aftermath, s.relapses >= mostRelapses:
	case !isAfter(s.began, a.first, settled), s.lacksReconnection():
	case s.previous != nil && !s.previous.wentOn.exists() && !s.proofs[works].exists():
	case isAfter(a.lastCertain, s.ended, max(settled, length)), isAfter(a.last, s.ended, longQuiet):
		return a.last
	}
	return event{}
}

// noteSurvival adds a spell to the activity of its client, if that went on afterwards.
func (s *spell) noteSurvival() {
	if !s.wentOn.exists() {
		return
	}
	if a := s.history.active[s.writer]; !a.survived.exists() || s.ended.compare(a.survived.moment) < 0 {
		a.survived = s.ended
		s.history.active[s.writer] = a
	}
}

// followsSurvival reports whether a spell is short and has no success after it, and its client went on after an
// earlier one. The log then ends too soon to blame an address, as it can during a rolling restart.
func (s *spell) followsSurvival() bool {
	earlier := s.history.active[s.writer].survived
	isUndecided := s.isRare() && !s.writerBack().exists()
	return isUndecided && earlier.exists() && earlier.compare(s.began.moment) < 0
}

// lacksReconnection reports whether the client of a spell logs its connections, but no success after the spell.
func (s *spell) lacksReconnection() bool {
	before, after := s.history.around(s.own(works), s.ended.moment)
	return len(after) == 0 && len(before) > 0 && before[0].isTentative
}

// isAmidSuccesses reports whether the writer of a spell worked before it, and still did some time after it.
func (s *spell) isAmidSuccesses() bool {
	before, after := s.history.around(s.own(works), s.began.moment)
	return len(before) > 0 && len(after) > 0 && !after[len(after)-1].isWithin(s.ended.moment, settled, maxExcerpt)
}
