package consumerlag

import (
	"math"
	"slices"
	"sort"
	"time"
)

// Curve is the end of a log through time. The zero value has no points.
type Curve struct{ steps []Step }

// MoveTo lets a curve use the capacity of a slice, for as long as its steps fit.
func (c *Curve) MoveTo(room []Step) { c.steps = append(room[:0], c.steps...) }

// Step is a rise of a Curve. The log is flat from one step to the next. Times are in nanoseconds since 1970.
type Step struct {
	First, Last int64         // the arrival times of the step's first and last offset
	End         int64         // the offset after the step
	Blur        time.Duration // the time by which an arrival can differ from an even pace
}

// Steps returns the rises in their order. The first one has all offsets from before the curve.
func (c *Curve) Steps() []Step { return c.steps }

// Add adds the time at which the log was first seen with a higher end. Old points are thinned.
func (c *Curve) Add(at time.Time, end int64) {
	t, n := at.UnixNano(), len(c.steps)
	if n >= 2 && time.Duration(c.steps[n-1].Last-c.steps[n-2].Last) < resolution {
		last := &c.steps[n-1]
		// A silence must not become a part of an even rise.
		if time.Duration(t-last.Last) < resolution {
			last.Last, last.End = t, end
			return
		}
	}
	c.steps = append(c.steps, Step{First: t, Last: t, End: end})
	if len(c.steps) >= mostPoints {
		c.Thin(keptPoints)
	}
}

// AddSample is like Add for a log that is only seen now and then. It had its former end until an earlier time.
func (c *Curve) AddSample(until, at time.Time, end int64) {
	c.Add(at, end)
	if n := len(c.steps); n >= 2 && c.steps[n-1].First == at.UnixNano() && at.Sub(until) > slack {
		last := &c.steps[n-1]
		last.First = max(until.UnixNano(), c.steps[n-2].Last)
		last.Blur = time.Duration(last.Last - last.First)
	}
}

// Extend adds that the log has reached an end at unknown times between two given times. It ignores a point that would let
// the curve go back, and does not thin it.
func (c *Curve) Extend(from, to time.Time, end int64) {
	s := Step{First: from.UnixNano(), Last: to.UnixNano(), End: end}
	if n := len(c.steps); n > 0 {
		if s.Last < c.steps[n-1].Last || end <= c.steps[n-1].End {
			return
		}
		s.First = max(s.First, c.steps[n-1].Last)
	}
	s.Blur = time.Duration(s.Last - s.First)
	c.steps = append(c.steps, s)
}

// Thin keeps some steps, at least two. It merges the steps whose loss changes the ages of their records least, in proportion
// to these ages. So silences and bursts outlast an even pace.
func (c *Curve) Thin(kept int) {
	for len(c.steps) > kept {
		now, best, least := c.steps[len(c.steps)-1].Last, 1, math.Inf(1)
		for i := 1; i+1 < len(c.steps); i++ {
			a, b := &c.steps[i], &c.steps[i+1]
			loss := float64(c.bend(i)) + float64(b.Last-a.First)/lengthShare
			if cost := loss / float64(max(now-b.Last, 0)+int64(time.Second)); cost < least {
				best, least = i, cost
			}
		}
		a, b := c.steps[best], &c.steps[best+1]
		b.Blur = min(max(a.Blur, b.Blur)+c.bend(best), time.Duration(b.Last-a.First))
		b.First = a.First
		c.steps = slices.Delete(c.steps, best, best+1)
	}
}

// bend returns by how much the offsets around the end of a step are off an even pace through it and the next one.
func (c *Curve) bend(i int) time.Duration {
	a, b := &c.steps[i], &c.steps[i+1]
	from, joint := c.steps[i-1].End, Step{First: a.First, Last: b.Last, End: b.End}
	return max(time.Duration(joint.likely(from, a.End-1)-a.Last).Abs(), time.Duration(joint.likely(from, a.End)-b.First).Abs())
}

// likely returns the arrival of an offset at an even pace, if the step begins at the offset from.
func (s *Step) likely(from, offset int64) int64 {
	if s.End-from <= 1 {
		return s.Last
	}
	return s.Last - scale(s.Last-s.First, s.End-offset-1, s.End-from-1)
}

func scale(n, part, whole int64) int64 { return int64(float64(n) * float64(part) / float64(whole)) }

// arrival is when a record was written.
type arrival struct {
	earliest, likely, latest int64
	from                     int64 // the first offset of the record's step
	// isKnown is false for a record from before the first point, which only has a latest time.
	isKnown bool
}

func (s *Step) arrival(from, offset int64) arrival {
	at := s.likely(from, offset)
	return arrival{max(at-int64(s.Blur), s.First), at, min(at+int64(s.Blur), s.Last), from, true}
}

func (a arrival) blur() time.Duration { return time.Duration(a.latest - a.earliest) }

// never is the arrival of a record that no point shows.
const never = math.MaxInt64 / 2

// arrival returns when the record at an offset was written.
func (c *Curve) arrival(offset int64) arrival {
	i := len(c.steps)
	if i >= 2 && offset >= c.steps[i-2].End && offset < c.steps[i-1].End {
		i-- // most readers are at the end
	} else {
		i = sort.Search(i, func(i int) bool { return c.steps[i].End > offset })
	}
	switch i {
	case len(c.steps):
		return arrival{earliest: never, likely: never, latest: never, isKnown: i > 0}
	case 0:
		return arrival{likely: c.steps[0].Last, latest: c.steps[0].Last}
	}
	return c.steps[i].arrival(c.steps[i-1].End, offset)
}

// Age returns how long the record at an offset has probably been in the log at a time. If it was there before the first
// point, the result is a lower limit, and exact is false.
func (c *Curve) Age(offset int64, now time.Time) (age time.Duration, exact bool) {
	a := c.arrival(offset)
	if a.likely == never {
		return 0, true
	}
	return max(time.Duration(now.UnixNano()-a.likely), 0), a.isKnown
}

// LeastAge is like Age, but returns the time that is certain.
func (c *Curve) LeastAge(offset int64, now time.Time) (age time.Duration, exact bool) {
	a := c.arrival(offset)
	return max(time.Duration(now.UnixNano()-a.latest), 0), a.isKnown || a.latest == never
}

// EndAt returns an offset that the log had reached at a time, or 0 if none is known.
func (c *Curve) EndAt(at time.Time) int64 {
	if n := c.upTo(at.UnixNano()); n > 0 {
		return c.steps[n-1].End
	}
	return 0
}

// upTo returns the number of steps that were complete at a time.
func (c *Curve) upTo(at int64) int {
	if n := len(c.steps); n == 0 || c.steps[n-1].Last <= at {
		return n
	}
	return sort.Search(len(c.steps), func(i int) bool { return c.steps[i].Last > at })
}

// estimate returns the likely end at a time, and by how many offsets that can be wrong. It fails before the first point.
func (c *Curve) estimate(at int64) (end, blur int64, ok bool) {
	n := c.upTo(at)
	if n == 0 {
		return 0, 0, false
	}
	if n == len(c.steps) {
		return c.steps[n-1].End, 0, true
	}
	end, blur = c.steps[n].estimate(c.steps[n-1].End, at)
	return end, blur, true
}

func (s *Step) estimate(from, at int64) (end, blur int64) {
	if at <= s.First {
		return from, 0
	}
	n, length := s.End-from, s.Last-s.First
	got := scale(n, at-s.First, length)
	// Near its ends, a blurred step is mostly as precise as the ends are.
	return from + got, min(got, n-got, scale(n, int64(s.Blur), length))
}

// longestSilence returns the longest part of a time in which the log has certainly not grown.
func (c *Curve) longestSilence(s span) (longest time.Duration) {
	for i := max(c.upTo(s.from)-1, 0); i < len(c.steps) && c.steps[i].Last < s.to; i++ {
		end := s.to
		if i+1 < len(c.steps) {
			end = min(end, c.steps[i+1].First)
		}
		longest = max(longest, span{max(s.from, c.steps[i].Last), end}.length())
	}
	return longest
}
