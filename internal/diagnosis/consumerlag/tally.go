package consumerlag

import (
	"math/bits"
	"slices"
	"time"
)

// span is the time between two moments, in nanoseconds since 1970.
type span struct{ from, to int64 }

func (s span) length() time.Duration { return time.Duration(s.to - s.from) }

// isSame reports whether two waits are one event, as when the partitions of a reader stand still together.
func (s span) isSame(o span) bool {
	common := time.Duration(min(s.to, o.to) - max(s.from, o.from))
	return 2*common > min(s.length(), o.length()) && sameShare*common > max(s.length(), o.length())
}

// tally counts waits that have ended, in classes whose lengths grow by half or a third.
type tally struct {
	classes []class // the longest first
	// steady is the longest time for which the flow has kept up without any long wait.
	steady time.Duration
}

type class struct {
	index   int
	count   int           // the number of separate events
	longest time.Duration // the longest wait in the class
	weight  float64       // the seconds of the life of the flow that the waits of the class stand for
	last    span
}

// classOf returns the index of a class, which consists of the highest bit of a length and the one after it.
func classOf(length time.Duration) int {
	n := uint64(max(length, 0) / resolution)
	if size := bits.Len64(n); size >= 2 {
		return 2*size - 2 + int(n>>(size-2)&1)
	}
	return int(n)
}

func (t *tally) add(s span, weight time.Duration) {
	index, isNew := classOf(s.length()), true
	for i := range t.classes {
		c := &t.classes[i]
		if index == 0 || c.count == 0 || !c.last.isSame(s) {
			continue
		}
		if c.index >= index {
			isNew = false
		} else {
			c.count, c.last = c.count-1, span{c.last.to, c.last.to} // the event was longer than its first part
		}
		break
	}
	i, found := t.find(index)
	if !found {
		t.classes = slices.Insert(t.classes, i, class{index: index, last: span{s.to, s.to}})
	}
	c := &t.classes[i]
	c.longest, c.weight = max(c.longest, s.length()), c.weight+weight.Seconds()
	if isNew {
		c.count, c.last = c.count+1, s
	}
	if first := &t.classes[0]; time.Duration(s.to-first.last.to) > max(memory, rememberedWaits*first.longest) {
		t.classes = slices.Delete(t.classes, 0, 1)
	}
}

// addWeight adds some time in which a reader has waited for no longer than that time. It counts as no wait.
func (t *tally) addWeight(length time.Duration) {
	index := classOf(length)
	i, found := t.find(index)
	if !found {
		t.classes = slices.Insert(t.classes, i, class{index: index, longest: length})
	}
	t.classes[i].weight += length.Seconds()
}

func (t *tally) find(index int) (i int, found bool) {
	return slices.BinarySearchFunc(t.classes, index, func(c class, index int) int { return index - c.index })
}

func (t *tally) clone() tally { return tally{slices.Clone(t.classes), t.steady} }

// reweigh gives the waits another total weight, in the same proportions.
func (t *tally) reweigh(total float64) {
	old := t.weightFrom(0)
	for i := range t.classes {
		t.classes[i].weight *= total / max(old, 1)
	}
}

// count returns the number of separate waits.
func (t *tally) count() (n int) {
	for _, c := range t.classes {
		n += c.count
	}
	return n
}

// recurring returns the longest wait that has ended at least twice, or 0.
func (t *tally) recurring() time.Duration { return t.longestOf(leastRecurrences) }

// longestOf returns the longest wait that has ended at least a number of times, or 0.
func (t *tally) longestOf(times int) time.Duration {
	count := 0
	for _, c := range t.classes {
		count += c.count
		if c.count > 0 && count >= times {
			return c.longest
		}
	}
	return 0
}

// rhythm summarizes the pauses of a flow.
type rhythm struct {
	// usual is the longest pause that recurs, and is typical.
	usual   time.Duration
	isKnown bool
	// once is a longer pause that has taken most of the time, so that it may be the first of a job. It is 0 without one.
	once time.Duration
	// isTwice reports that there was a second long pause, and that the two are still no habit.
	isTwice bool
}

// rhythm returns the habit among pauses. Two outages in a night are not a habit: the rarer a pause is, the more of the time
// it must take. A job is idle for far longer than it keeps up, so a pause of a flow that has been steady must be routine.
func (t *tally) rhythm() (r rhythm) {
	total, count := t.weightFrom(0), 0
	for _, c := range t.classes {
		if c.count == 0 {
			continue
		}
		count += c.count
		if c.longest >= Default && c.longest < idleFactor*t.steady && count < routineRecurrences {
			continue
		}
		others := 1.0
		if weight := t.weightFrom(c.longest / 2); weight < total {
			one := weight / float64(count) // one pause can be an outage, so the other pauses must be typical without it
			others = (weight - one) / (total - one)
		}
		if count >= leastRecurrences && float64(count-1)*others >= typicalShare {
			r.usual, r.isKnown = c.longest, true
			return r
		}
		if count <= leastRecurrences && t.takesMostTime(c.longest) {
			r.once, r.isTwice = max(r.once, c.longest), count > 1
		}
	}
	return r
}

// takesMostTime reports whether the waits of about a length, and longer waits, take most of the time. Waits of half the
// length do not count: one missed commit doubles a pause, so the precision of the points would decide whether all other
// pauses are like it.
func (t *tally) takesMostTime(length time.Duration) bool {
	weight, total := t.weightFrom(length*2/3), t.weightFrom(0)
	return weight == total || weight > typicalShare*total
}

// weightFrom returns the weight of the waits that have at least a length.
func (t *tally) weightFrom(length time.Duration) (sum float64) {
	for _, c := range t.classes {
		if c.longest >= length {
			sum += c.weight
		}
	}
	return sum
}

// isRoutine reports whether a pause is usual, and has recurred too often for a series of outages.
func (t *tally) isRoutine(pause time.Duration) bool {
	count := 0
	for _, c := range t.classes {
		if c.longest >= pause/2 {
			count += c.count
		}
	}
	return count >= routineRecurrences && pause <= overdue(t.rhythm().usual)
}
