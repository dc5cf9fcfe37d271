package consumerlag

import "time"

// Peak is the worst that a flow has been in some time. Both figures are lower limits, as far as its points are sparse.
type Peak struct {
	Lag  int64         // in offsets
	Wait time.Duration // the longest wait of a record
}

// Max returns the higher figures of two peaks.
func (p Peak) Max(other Peak) Peak { return Peak{max(p.Lag, other.Lag), max(p.Wait, other.Wait)} }

// peak returns the figures of the moment before the commits of a sample.
func (s *sample) peak() Peak {
	lag := s.lag - s.lagBlur
	if s.blur == 0 { // otherwise some of the records that were read can have arrived after the commit
		lag += s.read
	}
	return Peak{max(lag, 0), s.waited}
}

// waitedBefore returns how long the oldest record that a commit passes has waited. The commit has ended a pause.
func (t *Track) waitedBefore(pause time.Duration) time.Duration {
	// The offset can belong to a marker, which has not waited. The pause and the delay leave markers out.
	most := pause + t.arrival(t.unread).blur()
	if t.isBehind {
		most += t.delay
	}
	return min(t.leastWait(t.offset, t.confirmed), most)
}

// leastWait is like Wait, but does not guess between lookups by time, which can be minutes apart.
func (t *Track) leastWait(offset, at int64) time.Duration {
	offset = max(offset, t.unread)
	a := t.arrival(offset)
	if t.log.arrival(offset).isKnown {
		return time.Duration(max(at-a.likely, 0))
	}
	return time.Duration(max(at-a.latest, 0))
}

// peakOf returns the worst of a flow since it has last kept up, including the present.
func (f *Flow) peakOf(p *Present) Peak {
	var now Peak
	for _, h := range p.Heads {
		now.Lag += h.Lag
		if h.Waiting > 0 {
			now.Wait = max(now.Wait, h.Track.leastWait(h.Offset, h.Seen.UnixNano()))
		}
	}
	return now.Max(f.excursion.worst)
}
