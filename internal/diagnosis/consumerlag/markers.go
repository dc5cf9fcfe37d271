package consumerlag

import "time"

// HasRecord reports whether a record waits although the lag is so low that it could consist of markers.
func (t *Track) HasRecord(at time.Time) bool {
	end, _, _ := t.end(at.UnixNano())
	if t.hasRecord {
		// A program that commits the offset of its last record always seems to leave one, but never reaches the end,
		// and leaves no more than that record and its marker.
		return t.flow.reachesEnd || end-t.offset > Markers
	}
	for offset := t.unread; offset < min(end, t.unread+Markers); offset++ {
		if t.flow.passesMarkers || endsSilence(t.log.arrival, offset) {
			return true
		}
	}
	return false
}

// endsSilence reports whether an offset has arrived so long after the one before it that it cannot be its marker.
func endsSilence(arrivalOf func(int64) arrival, offset int64) bool {
	a := arrivalOf(offset)
	return a.isKnown && a.latest != never && time.Duration(a.earliest-arrivalOf(offset-1).latest) > longestTransaction
}

// firstRecord returns an offset before a committed offset, by whose arrival a record has certainly waited.
func (t *Track) firstRecord(committed int64) int64 {
	first := t.unread
	if t.leftover > first && time.Duration(t.arrival(t.leftover).latest-t.moved) > slack {
		return t.leftover // otherwise the silence after a marker would be a pause
	}
	isDated := t.hasRecord || t.arrival(first).blur() <= slack
	if isDated || first+1 >= committed || endsSilence(t.arrival, first) {
		return first
	}
	return first + 1 // sparse points do not show whether the commit before has left a marker
}

// afterMarkers returns the first unread offset, or the one after the few offsets that a prompt commit has left before a likely silence.
func (t *Track) afterMarkers() int64 {
	if t.leftover > t.unread && time.Duration(t.arrival(t.leftover).likely-t.moved) > Strict {
		return t.leftover
	}
	return t.unread
}
