package consumerlag

import "time"

// restedUntil returns when a silence has ended before which the last commit has left one record, or zero. A program that
// commits the offset of its last record never reaches the end, and has nothing to read until that time.
func (t *Track) restedUntil() time.Time {
	if t.flow.reachesEnd || !t.hasMoved {
		return time.Time{}
	}
	left, next := t.arrival(t.offset), t.arrival(t.offset+1)
	wasLeft := left.earliest <= t.moved
	isSilence := next.isKnown && next.latest != never && time.Duration(next.earliest-t.moved) > slack
	if !wasLeft || !isSilence {
		return time.Time{}
	}
	return time.Unix(0, next.earliest)
}
