package flow

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// sample is the state of a flow after a commit.
type sample struct {
	at           int64
	lag, lagBlur int64
	read         int64         // the offsets that it has consumed since the sample before
	unsampled    int64         // those of further commits in that time, whose delay was unknown
	done         int64         // both since its first sample
	delay        time.Duration // the highest of its partitions
	bounds       bounds        // of that delay
	pause        time.Duration // the longest since the sample before
	waited       time.Duration // the longest wait of a record that these commits have passed
	blur         time.Duration // by which the commit can have been earlier
	isMeasured   bool          // otherwise delay is a lower limit
	isRest       bool
}

// course is the present excursion of a flow, from its last rest on.
type course struct {
	samples []sample
	// opening is from before the first commit, a recent rest, or zero. Its figures can be at any height of the sawtooth, so it only
	// shows a rise.
	opening sample
	// base is the last sample with about the lowest delay, which is least. It is zero without a measured one.
	base    sample
	least   time.Duration
	peak    span          // the longest delay
	certain time.Duration // the longest one that the points prove
	worst   Peak          // after the rest
	isLossy bool          // retention has deleted unread records
	// recovered is the lowest lag of the present recovery. It becomes relapse if the lag then reaches a new height.
	recovered, relapse int64
}

const (
	mostSamples = 32
	keptSamples = 24
)

func (c *course) add(s sample) {
	if s.done = s.read + s.unsampled; len(c.samples) > 0 {
		s.done += c.samples[len(c.samples)-1].done
	}
	if s.isRest {
		c.begin(s)
	}
	// Among many estimates, some are far too low. So only a delay that the flow has certainly had is its lowest.
	if s.isMeasured && (c.base.at == 0 || s.bounds.most < c.least) {
		c.least = max(s.bounds.most, s.delay)
	}
	if s.isMeasured && s.delay <= c.least+c.least/10+slack {
		c.base = s
	}
	c.certain = max(c.certain, s.bounds.least)
	if s.delay > c.peak.length() {
		c.peak = span{s.at - int64(s.delay), s.at}
	}
	if c.samples = append(c.samples, s); len(c.samples) >= mostSamples {
		c.thin()
	}
	if !s.isRest {
		c.worst = c.worst.Max(s.peak())
		c.noteRecovery(s.lag)
	}
}

// begin starts a new course at a rest. The first seconds of a decline still pass for rests, so one with a lower lag
// stays its opening for a while.
func (c *course) begin(rest sample) {
	opening := c.opening
	isRising := opening.isRest && rest.lag > opening.lag && time.Duration(rest.at-opening.at) < Strict
	if !isRising || len(c.moving()) > 0 {
		opening = rest
	}
	*c = course{samples: c.samples[:0], opening: opening}
}

func (c *course) noteRecovery(lag int64) {
	if c.highest() == len(c.samples)-1 {
		c.recovered, c.relapse = 0, max(c.relapse, c.recovered)
	} else if _, ok := c.fall(); ok {
		c.recovered = min(cmp.Or(c.recovered, lag), lag)
	}
}

// constantDelay returns the delay of a flow that has had no other one, or 0 if it has none.
func (c *course) constantDelay() time.Duration {
	first, last := c.samples[0], c.samples[len(c.samples)-1]
	if first.isRest || last.delay > percent(c.least, floorPercent)+last.blur || !c.isLevel(Default) {
		return 0
	}
	return last.delay
}

// thin drops the samples that leave the smallest gaps for their age. The highest lag stays.
func (c *course) thin() {
	for len(c.samples) > keptSamples {
		all, top := c.samples, c.highest()
		now, best, least := all[len(all)-1].at, 1, math.Inf(1)
		for i := 1; i+1 < len(all); i++ {
			cost := float64(all[i+1].at-all[i-1].at) / math.Pow(float64(now-all[i].at+1), 0.75)
			if cost < least && i != top {
				best, least = i, cost
			}
		}
		next := &all[best+1]
		next.pause, next.read = max(next.pause, all[best].pause), max(next.read, all[best].read)
		c.samples = slices.Delete(all, best, best+1)
	}
}

// highest returns the index of the last sample with the highest certain lag.
func (c *course) highest() (index int) {
	for i, s := range c.samples {
		if top := &c.samples[index]; s.lag-s.lagBlur >= top.lag-top.lagBlur {
			index = i
		}
	}
	return index
}

// moving returns the samples after the rest.
func (c *course) moving() []sample {
	if len(c.samples) > 0 && c.samples[0].isRest {
		return c.samples[1:]
	}
	return c.samples
}

func (c *course) longestPause() (longest time.Duration) {
	for _, s := range c.moving() {
		longest = max(longest, s.pause)
	}
	return longest
}

// recurringPause returns the longest pause that has occurred twice, as in a crash loop.
func (c *course) recurringPause() (second time.Duration) {
	all := c.moving()
	for i, a := range all {
		for _, b := range all[:i] {
			if both := min(a.pause, b.pause); time.Duration(a.at-b.at) >= both {
				second = max(second, both)
			}
		}
	}
	return second
}

// before returns the last sample of some that is at least a time older than their last one, or else the first.
func before(all []sample, length time.Duration) sample {
	last := all[len(all)-1]
	for _, s := range slices.Backward(all[:len(all)-1]) {
		if time.Duration(last.at-s.at) >= length {
			return s
		}
	}
	return all[0]
}

// stretch is the part of a course between two samples.
type stretch struct{ from, to sample }

func (s stretch) length() time.Duration { return time.Duration(s.to.at - s.from.at) }
func (s stretch) read() int64           { return s.to.done - s.from.done }
func (s stretch) rise() int64           { return s.to.lag - s.from.lag }
func (s stretch) written() int64        { return max(s.read()+s.rise(), 0) }

// perSecond returns the rate of a number of records.
func (s stretch) perSecond(n int64) float64 {
	return float64(n) / max(s.length(), sampleStep).Seconds()
}

// noise returns by how much the lag can differ between the ends of a stretch without a trend. It consists of the
// sawtooth of the commits, of chance in the arrivals, and of the blur of the points.
func (c *course) noise(s stretch) int64 {
	tooth := s.perSecond(s.written()) * max(c.recurringPause(), s.from.blur, s.to.blur).Seconds()
	return int64(tooth+2*math.Sqrt(float64(s.written()))) + s.from.lagBlur + s.to.lagBlur + 1
}

// isLevel reports whether the delay has stayed the same for long enough to show that it is constant.
func (c *course) isLevel(least time.Duration) bool {
	all := c.moving()
	if len(all) < leastSamples || c.isLossy {
		return false
	}
	last := all[len(all)-1]
	length := max(last.delay, least, time.Duration(last.at-all[0].at)/4)
	from := before(all, length)
	all = all[slices.Index(all, from):]
	if time.Duration(last.at-from.at) < length || slices.ContainsFunc(all, func(s sample) bool { return !s.isMeasured }) {
		return false
	}
	// The lows of both halves are compared. With few commits, none of them needs to be at a trough of the sawtooth.
	middle := max(slices.Index(all, before(all, time.Duration(last.at-from.at)/2)), 1)
	margin := max(last.delay/20, slack/2) + last.blur + c.recurringPause()/time.Duration(min(middle, len(all)-middle)+1)
	return (lowestDelay(all[:middle]) - lowestDelay(all[middle:])).Abs() <= margin
}

func lowestDelay(all []sample) time.Duration {
	return slices.MinFunc(all, func(a, b sample) int { return cmp.Compare(a.delay, b.delay) }).delay
}

// leastSamples are needed for a trend.
const leastSamples = 3

// recovery returns the time in which the flow catches up. A reader that is too slow also gains while its producer
// pauses, so after a relapse it must get further than it did before.
func (c *course) recovery() (s stretch, ok bool) {
	s, ok = c.fall()
	return s, ok && (c.relapse == 0 || s.to.lag < c.relapse)
}

// fall returns the later half of the time in which the lag has fallen from its highest value, if it still does.
func (c *course) fall() (s stretch, ok bool) {
	all := c.samples[c.highest():]
	whole := stretch{all[0], all[len(all)-1]}
	// A gap in the arrivals also lowers the lag for a moment. The longer the flow was behind, the longer that can be.
	const leastShare = 8
	least := max(leastDecline, time.Duration(whole.to.at-c.moving()[0].at)/leastShare)
	if whole.length() < least || -whole.rise() <= c.noise(whole) || c.isLossy {
		return s, false
	}
	s = stretch{before(all, whole.length()/2), whole.to}
	// Otherwise it has come down to a level, or rises again.
	return s, s.rise() < 0 && -8*s.rise() >= -whole.rise()
}

// decline returns the time in which the flow has fallen behind, if it has. Its delay shows that however slowly it
// happens, but the lag shows it sooner, and also if the times of the records are unknown.
func (c *course) decline() (s stretch, ok bool) {
	all := c.moving()
	if len(all) < 2 {
		return s, false
	}
	last := all[len(all)-1]
	if c.base.at != 0 && len(all) >= leastSamples && time.Duration(last.at-all[0].at) >= leastDecline {
		s = stretch{c.base, last}
		if c.lowestLately(s.length()/4)-c.least > max(leastRise, c.least/2)+last.blur {
			return s, true
		}
	}
	s = stretch{c.samples[c.lowest()], last}
	// A reader that has only waited for its constant delay rises up to its first commit, and no further.
	whole := stretch{c.opening, last}
	hasOpening := c.opening.at != 0 && (!c.opening.isRest || time.Duration(last.at-all[0].at) >= leastDecline/2)
	if hasOpening && whole.rise() > s.rise() && 2*s.perSecond(s.rise()) >= whole.perSecond(whole.rise()) {
		s = whole
	}
	// The lag of a constant delay follows the traffic.
	hasSlowed := !s.from.isMeasured || !last.isMeasured || last.delay-s.from.delay > s.length()/20+slack
	return s, hasSlowed && c.rises(s)
}

// rises reports whether the lag has grown in a stretch by more than chance explains.
func (c *course) rises(s stretch) bool {
	return s.length() >= leastDecline && s.rise() > max(c.noise(s), leastRecords)
}

// sinceStop returns the time after the last pause that has reached a limit, if the flow was at rest before its backlog.
func (c *course) sinceStop(limit time.Duration) (s stretch, ok bool) {
	all := c.moving()
	for _, end := range slices.Backward(all) {
		if end.pause >= limit {
			return stretch{end, all[len(all)-1]}, c.samples[0].isRest && !c.isLossy
		}
	}
	return s, false
}

// lowest returns the index of the last sample with the lowest possible lag.
func (c *course) lowest() (index int) {
	for i, s := range c.samples {
		if low := &c.samples[index]; s.lag+s.lagBlur <= low.lag+low.lagBlur {
			index = i
		}
	}
	return index
}

// lowestLately returns the lowest delay in the last part of the course, which has at least two samples.
func (c *course) lowestLately(length time.Duration) time.Duration {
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
