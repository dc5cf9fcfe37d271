package consumerlag

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// This file presumes when the first unread record of a track has arrived if nothing dates it. Each result is zero if it cannot.

// deletedArrival applies to a commit that passes deleted records after a long pause.
func (t *Track) deletedArrival(p Point) (none episode.Moment) {
	isDeleted := p.Start > t.offset || p.HasPassedDeleted
	if !isDeleted || t.arrival(t.offset).isKnown {
		return none
	}
	return t.arrivalByCount(p.Offset-t.offset, span{t.moved, t.confirmed}.length())
}

// undatedArrival applies to the records that wait, if an outage has kept all sources from dating them. Their writer can have gone on in
// that outage, or not.
func (t *Track) undatedArrival(records int64) (none episode.Moment) {
	whole, excuses := span{t.moved, t.confirmed}, t.OutageExcuses().Certain()
	if excuses == nil || !t.hasMoved || t.arrival(t.unread).blur() < Default {
		return none
	}
	return cmp.Or(t.arrivalByCount(records, excuses.Outside(whole.from, whole.to)), t.arrivalByCount(records, whole.length()))
}

// arrivalByCount returns the arrival if about as many records as the earlier pace brings have arrived in a long pause. A silence would
// not end with a burst of just that size. If records are missing, the pause can have begun with a silence of their time.
func (t *Track) arrivalByCount(records int64, pause time.Duration) (none episode.Moment) {
	const factor = 2
	before := span{t.seated.at, t.moved}.length()
	if pause < Strict || before < Strict {
		return none
	}
	expected := scale(t.offset-t.seated.offset, int64(pause), int64(before))
	if expected <= leastRecords || records >= factor*expected || expected >= factor*records {
		return none
	}
	moved := time.Unix(0, t.moved)
	if silence := time.Duration(scale(int64(pause), max(expected-records, 0), expected)); silence > 2*Strict {
		return episode.NotAfter(moved.Add(silence))
	}
	return episode.Between(moved, moved, moved.Add(Strict))
}
