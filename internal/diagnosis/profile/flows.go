package profile

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
)

// passage is a record with the time at which its id has arrived in a later topic.
type passage struct {
	*entry
	later    int64
	position int // in the arrivals of its flow
}

// flow compares the times at which two topics first have each id.
type flow struct {
	arrivals []int64   // of all ids of the earlier topic, in ascending order
	passages []passage // of those that the later one has too
}

func flowOf(earlier, later map[string][]*entry) (f flow) {
	ids := slices.SortedFunc(maps.Keys(earlier), func(x, y string) int {
		a, b := earlier[x][0], earlier[y][0]
		return cmp.Or(cmp.Compare(a.arrival, b.arrival), cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
	})
	for i, id := range ids {
		f.arrivals = append(f.arrivals, earlier[id][0].arrival)
		if later[id] != nil {
			f.passages = append(f.passages, passage{earlier[id][0], later[id][0].arrival, i})
		}
	}
	return f
}

// isPossible reports whether the records of the later topic can follow those of the earlier one. Two topics about the same
// customers also share ids, but each has its own order and its own pace.
func (f flow) isPossible() bool { return keepsOrder(f.passages) && keepsPace(f.passages) }

// isEvident reports whether the later topic repeats the irregular pauses of the earlier one. Two unrelated writers can go through
// the same ids at the same pace, but then the time between two ids in one topic fits that between other ids in the other as well.
// It tries ever more distant ids, because the delay can vary by more than the pause between close ones.
func (f flow) isEvident() bool {
	const leastWindows, factor = 16, 3
	for distance := 1; distance*leastWindows <= len(f.passages); distance *= 2 {
		if own, shifted := f.errors(distance); factor*own < shifted {
			return true
		}
	}
	return false
}

// errors returns the median milliseconds by which the time between two passages in the later topic differs from that in the
// earlier one, and from that between as many ids after them. These are adjacent, so that a daily rhythm differs little.
func (f flow) errors(distance int) (own, shifted int64) {
	const resolution = 2 // of the difference of two timestamps
	var owns, shifts []int64
	for i, last := range f.passages[distance:] {
		first := f.passages[i]
		if next := 2*last.position - first.position; next < len(f.arrivals) {
			passed := last.later - first.later
			owns = append(owns, distanceOf(passed, last.arrival-first.arrival))
			shifts = append(shifts, distanceOf(passed, f.arrivals[next]-last.arrival))
		}
	}
	if owns == nil {
		return 0, 0
	}
	slices.Sort(owns)
	slices.Sort(shifts)
	return max(owns[len(owns)/2], resolution), shifts[len(shifts)/2]
}

func distanceOf(a, b int64) int64 { return max(a-b, b-a) }

// keepsOrder reports whether few ids of a partition are swapped; by chance, half of them are. It compares distant ones, because
// parallel workers swap close ones.
func keepsOrder(all []passage) bool {
	const swappedPart = 5
	pairs, swapped := 0, 0
	for _, log := range lists.GroupBy(all, func(p passage) int32 { return p.partition }) {
		for i, p := range log[(len(log)+1)/2:] {
			pairs++
			if p.later < log[i].later {
				swapped++
			}
		}
	}
	return swapped*swappedPart <= pairs
}

// keepsPace reports whether the delay has been steady for some time, or the ids have come in a burst that was then worked off.
func keepsPace(all []passage) bool {
	const parts, driftPart, burstFactor = 6, 8, 20
	const jitter = 2000 // milliseconds
	var times, delays []int64
	for part := range slices.Chunk(all, len(all)/parts+1) {
		sorted := slices.Sorted(slices.Values(lists.Map(part, func(p passage) int64 { return p.later - p.arrival })))
		times, delays = append(times, part[len(part)/2].arrival), append(delays, sorted[len(part)/2])
	}
	for i := range len(times) - 1 {
		passed, drift := times[i+1]-times[i], delays[i+1]-delays[i]
		if max(drift, -drift) <= max(passed/driftPart, jitter) || drift >= burstFactor*passed {
			return true
		}
	}
	return false
}
