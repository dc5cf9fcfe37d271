package consumerlag

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// before returns the last sample that is at least length older than the newest sample, or else the first sample.
func before(all []sample, length time.Duration) sample {
	last := all[len(all)-1]
	for _, s := range slices.Backward(all[:len(all)-1]) {
		if time.Duration(last.at-s.at) >= length {
			return s
		}
	}
	return all[0]
}

// stretch is the part of an excursion between two samples.
type stretch struct{ from, to sample }

func (s stretch) length() time.Duration { return time.Duration(s.to.at - s.from.at) }
func (s stretch) read() int64           { return s.to.done - s.from.done }
func (s stretch) rise() int64           { return s.to.lag - s.from.lag }
func (s stretch) written() int64        { return max(s.read()+s.rise(), 0) }

func (s stretch) hasDelays() bool { return s.from.isMeasured && s.to.isMeasured }

// perSecond returns the rate of a number of records.
func (s stretch) perSecond(n int64) float64 {
	return float64(n) / max(s.length(), sampleStep).Seconds()
}

// noise returns by how much the lag can differ between the ends of a stretch without a trend. It consists of the
// sawtooth of the commits, of chance in the arrivals, and of the blur of the points.
func (c *excursion) noise(s stretch) int64 {
	tooth := s.perSecond(s.written()) * max(c.recurringPause(), s.from.blur, s.to.blur).Seconds()
	return int64(tooth+noiseDeviations*math.Sqrt(float64(s.written()))) + s.from.lagBlur + s.to.lagBlur + 1
}

// isLevel reports whether the delay has stayed the same for long enough to show that it is constant.
func (c *excursion) isLevel(least time.Duration) bool {
	all := c.moving()
	if len(all) < leastSamples || c.isLossy {
		return false
	}
	last := all[len(all)-1]
	length := max(last.delay, least, time.Duration(last.at-all[0].at)/latelyShare)
	from := before(all, length)
	all = all[slices.Index(all, from):]
	if time.Duration(last.at-from.at) < length || slices.ContainsFunc(all, func(s sample) bool { return !s.isMeasured }) {
		return false
	}
	// The lows of both halves are compared. With few commits, none of them needs to be at a trough of the sawtooth.
	middle := max(slices.Index(all, before(all, time.Duration(last.at-from.at)/2)), 1)
	margin := max(last.delay/steadyShare, slack/2) + last.blur + c.recurringPause()/time.Duration(min(middle, len(all)-middle)+1)
	return (lowestDelay(all[:middle]) - lowestDelay(all[middle:])).Abs() <= margin
}

func lowestDelay(all []sample) time.Duration {
	return slices.MinFunc(all, func(a, b sample) int { return cmp.Compare(a.delay, b.delay) }).delay
}

// recovery returns the time in which the flow catches up. A reader that is too slow also gains while its producer
// pauses, so after a relapse it must get further than it did before.
func (c *excursion) recovery() (s stretch, ok bool) {
	s, ok = c.fall()
	return s, ok && (c.relapse == 0 || s.to.lag < c.relapse)
}

// fall returns the later half of the time in which the lag has fallen from its highest value, if it still does.
func (c *excursion) fall() (s stretch, ok bool) {
	all := c.samples[c.highest():]
	whole := stretch{all[0], all[len(all)-1]}
	least := max(leastDecline, time.Duration(whole.to.at-c.moving()[0].at)/fallShare)
	isChance := c.recovered == 0 && -whole.rise() <= c.noise(whole) // a recovery that has shown once needs no new proof
	if whole.length() < least || isChance || c.isLossy {
		return s, false
	}
	s = stretch{before(all, whole.length()/2), whole.to}
	// The later half must fall too. Otherwise the lag has levelled off, or rises again.
	return s, s.rise() < 0 && -fallShare*s.rise() >= -whole.rise()
}

// decline returns the time in which the flow has fallen behind, if it has. Its delay shows that however slowly it
// happens, but the lag shows it sooner, and also if the times of the records are unknown.
func (c *excursion) decline() (s stretch, ok bool) {
	all := c.moving()
	if len(all) < 2 {
		return s, false
	}
	behind := stretch{all[0], all[len(all)-1]}
	if c.base.at != 0 && len(all) >= leastSamples && behind.length() >= leastDecline {
		s = stretch{c.base, behind.to}
		if c.lowestLately(s.length()/latelyShare)-c.least > max(leastRise, c.least/2)+s.to.blur {
			return s, true
		}
	}
	s = c.riseOfLag(behind)
	if s.hasDelays() && s.to.delay-s.from.delay <= s.length()/steadyShare+slack {
		return s, false // the lag of a constant delay only follows the traffic
	}
	return s, c.rises(s)
}

// riseOfLag returns the stretch that begins at the lowest lag, which can be the lag of the opening sample.
func (c *excursion) riseOfLag(behind stretch) stretch {
	s, whole := stretch{c.samples[c.lowest()], behind.to}, stretch{c.opening, behind.to}
	if c.opening.at == 0 || c.opening.isRest && behind.length() < leastDecline/2 {
		return s
	}
	// A reader that has only waited for its constant delay rises up to its first commit, and no further.
	goesOn := 2*s.perSecond(s.rise()) >= whole.perSecond(whole.rise())
	if goesOn && whole.rise() > s.rise() {
		return whole
	}
	return s
}

// rises reports whether the lag has grown in a stretch by more than chance explains.
func (c *excursion) rises(s stretch) bool {
	return s.length() >= leastDecline && s.rise() > max(c.noise(s), leastRecords)
}

// keepsRising is like rises for the last part of the excursion, but needs a sample within it. A single rise can be a restart.
// With few records, chance hides the rise of the lag, so a delay that has grown by the limit of a stop counts too.
func (c *excursion) keepsRising(s stretch, limit time.Duration) bool {
	waitsLonger := s.hasDelays() && s.rise() > 0 && s.to.delay-s.from.delay > limit+s.from.blur+s.to.blur
	return (c.rises(s) || waitsLonger) && s.from.at < c.samples[len(c.samples)-2].at
}

// sinceCut returns the time after the last move, or after the last pause that has reached a limit. A decline consists of commits that
// advance, so none reaches back beyond that time.
func (c *excursion) sinceCut(limit time.Duration) (s stretch, ok bool) {
	all := c.moving()
	for _, end := range slices.Backward(all) {
		if end.pause >= limit || end.isCut {
			return stretch{end, all[len(all)-1]}, true
		}
	}
	return s, false
}

// isCutBefore reports whether a move lies between the last rest and a sample. A backlog that needed a move is no habit of the reader.
func (c *excursion) isCutBefore(s sample) bool {
	return s.isCut || slices.ContainsFunc(c.moving(), func(o sample) bool { return o.isCut })
}

// lowest returns the index of the last sample with the lowest possible lag.
func (c *excursion) lowest() (index int) {
	for i, s := range c.samples {
		if low := &c.samples[index]; s.lag+s.lagBlur <= low.lag+low.lagBlur {
			index = i
		}
	}
	return index
}

// lowestLately returns the lowest delay in the last part of the excursion, which has at least two samples.
func (c *excursion) lowestLately(length time.Duration) time.Duration {
	all := c.moving()
	last := all[len(all)-1]
	lowest := min(last.delay, all[len(all)-2].delay)
	for _, s := range all {
		if time.Duration(last.at-s.at) <= length {
			lowest = min(lowest, s.delay)
		}
	}
	return lowest
}
