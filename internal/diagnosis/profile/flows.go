package profile

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
)

// passage is a record with the time at which its id has arrived in a later topic.
type passage struct {
	*entry
	later int64
}

// isFlow reports whether the records of a later topic follow those with their ids in an earlier one. Two topics about the same
// customers also share ids, but each has its own order and its own pace.
func isFlow(earlier, later map[string][]*entry) bool {
	var all []passage
	for id, same := range earlier {
		if later[id] != nil {
			all = append(all, passage{same[0], later[id][0].arrival})
		}
	}
	slices.SortFunc(all, func(a, b passage) int {
		return cmp.Or(cmp.Compare(a.arrival, b.arrival), cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
	})
	return keepsOrder(all) && keepsPace(all)
}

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
