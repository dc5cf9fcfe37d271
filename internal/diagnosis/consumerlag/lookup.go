package consumerlag

import "time"

// Estimate returns the likely end at a time. It fails before the first point.
func (c *Curve) Estimate(at time.Time) (end int64, ok bool) {
	end, _, ok = c.estimate(at.UnixNano())
	return end, ok
}

// Arrival returns the times between which the record at an offset was written, and the likeliest one. It fails for a
// record from before the first point or after the last one.
func (c *Curve) Arrival(offset int64) (earliest, likely, latest time.Time, ok bool) {
	a := c.arrival(offset)
	return time.Unix(0, a.earliest), time.Unix(0, a.likely), time.Unix(0, a.latest), a.isKnown && a.likely != never
}

// Arrival returns the likely time at which the record at an offset was written, or else an upper bound.
func (t *Track) Arrival(offset int64) time.Time { return time.Unix(0, t.arrival(offset).likely) }

// Offset returns the present offset.
func (t *Track) Offset() int64 { return t.offset }
