package consumerlag

import (
	"slices"
	"time"
)

// Settle completes the points of a commit or a round. The partitions that move together make one sample of the flow.
func (f *Flow) Settle(now time.Time) {
	at := now.UnixNano()
	if f.sampled == 0 && f.excursion.opening.at == 0 && !f.isPending {
		f.excursion.opening = f.opening(at)
	}
	if !f.isPending || time.Duration(at-f.sampled) < sampleStep {
		return
	}
	f.tracks = slices.DeleteFunc(f.tracks, func(t *Track) bool { return t.isGone })
	f.passTurns(at)
	f.add(f.sample(at))
	for _, t := range f.tracks {
		t.isFresh = false
	}
	f.next, f.isPending, f.sampled = sample{}, false, at
}

// opening returns the first sight of a flow between two commits, or zero if a partition lacks a point.
func (f *Flow) opening(at int64) sample {
	s := sample{at: at}
	for _, t := range f.tracks {
		end, _, ok := t.end(at)
		if !ok || !t.isSeated {
			return sample{}
		}
		s.lag += max(end-t.offset, 0)
	}
	return s
}

// sample returns the state of the flow after the commits since the last sample.
func (f *Flow) sample(at int64) sample {
	s, restDelay := f.next, time.Duration(0)
	s.at, s.isMeasured, s.isRest = at, true, true
	for _, t := range f.tracks {
		if end, blur, ok := t.end(at); ok && t.isSeated {
			s.lag, s.lagBlur = s.lag+max(end-t.offset, 0), s.lagBlur+blur
		}
		switch {
		case t.isQueued:
			s.lateness, s.isRest = s.lateness.max(t.latenessInQueue(at)), false
		case t.isBehind:
			s.lateness, s.isRest = s.lateness.max(t.lateness), false
		case t.isFresh:
			restDelay = max(restDelay, t.delay)
		}
	}
	if s.isRest {
		s.lateness = lateness{delay: restDelay, most: restDelay, isMeasured: true}
	}
	return s
}

// add adds a sample to the excursion and the habits.
func (f *Flow) add(s sample) {
	if s.isRest && s.delay < f.floor/2 {
		f.floor = 0 // the delay that seemed constant was a backlog
	}
	if s.isMeasured && (isAtFloor(f.floor, s.delay-s.blur) || f.excursion.returnsWith(s)) {
		s.isRest = true
	}
	if s.isRest {
		if peak, ok := f.excursion.backlogBefore(s); ok && !f.excursion.isCutBefore(s) {
			f.backlogs.add(peak, 0)
		}
		f.pace.add(s.read, time.Duration(s.at-max(f.sampled, f.first)))
	}
	f.followSteadiness(s)
	f.excursion.add(s)
	if s.isRest {
		f.excursion.usualPause = f.pauses.rhythm().usual
	}
	if f.floor == 0 {
		f.floor = f.excursion.constantDelay()
	}
}

// followSteadiness measures for how long the flow keeps up without a long pause. A silence between two samples counts as a short pause.
func (f *Flow) followSteadiness(s sample) {
	if !s.isRest || s.pause >= Strict {
		f.steady = 0
		return
	}
	f.steady += min(span{max(f.sampled, f.first), s.at}.length(), Strict)
	f.pauses.steady = max(f.pauses.steady, f.steady)
}
