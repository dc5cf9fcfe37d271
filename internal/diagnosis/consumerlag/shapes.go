package consumerlag

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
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

// sinceCut returns the samples from the last move on, or from the end of the last pause that has reached a limit. A decline consists of
// commits that advance, so none reaches back beyond these. Without such a cut, it returns all samples.
func (c *excursion) sinceCut(limit time.Duration) (all []sample, isCut bool) {
	all = c.moving()
	for i, end := range slices.Backward(all) {
		if end.pause >= limit || end.isCut {
			return all[i:], true
		}
	}
	return c.samples, false
}

func stretchOf(all []sample) stretch { return stretch{all[0], all[len(all)-1]} }

// during returns the part of some samples in which a flow has had open backlogs. If that is the whole excursion, it begins at the opening,
// unless the lag has mostly risen up to the first commit, as that of a reader with a constant delay does.
func (c *excursion) during(d episode.Decline, all []sample) stretch {
	s := stretchOf(all)
	s.from = before(all, time.Unix(0, s.to.at).Sub(d.Start().Time()))
	mayBeOlder := func(e episode.Episode) bool { return e.Growth == nil || e.Next.Offset == e.Offset } // it is undated, or waits for its turn
	if slices.ContainsFunc(d, mayBeOlder) {
		s.from = slices.MinFunc(all, func(a, b sample) int { return cmp.Compare(a.lag+a.lagBlur, b.lag+b.lagBlur) })
	}
	opened := stretch{c.opening, s.to}
	goesOn := s.length() > 0 && 2*s.perSecond(s.rise()) >= opened.perSecond(opened.rise())
	if c.opening.at != 0 && s.from == c.samples[0] && goesOn && opened.rise() > s.rise() {
		return opened
	}
	return s
}

// isMostlyPause reports whether most of a stretch lies between two commits that are unusually far apart. A single rise can be a restart.
func (c *excursion) isMostlyPause(s stretch, usual time.Duration) bool {
	last := s.from.at
	for _, next := range c.samples {
		if gap := time.Duration(next.at - last); gap > max(usual, s.length()*2/3) {
			return true
		}
		last = max(last, next.at)
	}
	return false
}

// isCutBefore reports whether a move lies between the last rest and a sample. A backlog that needed a move is no habit of the reader.
func (c *excursion) isCutBefore(s sample) bool {
	return s.isCut || slices.ContainsFunc(c.moving(), func(o sample) bool { return o.isCut })
}
