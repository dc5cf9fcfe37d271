package survey

import (
	"cmp"
	"context"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
)

// Limits of the stops whose records are read. The longest stops are chosen.
const (
	mostStops          = 100
	mostRecentStops    = 12 // the limit for a check that has not asked for the past
	mostPartitionStops = 3  // a job stops between all of its runs
)

// stop is a long time for which a group has stayed at an offset that it has left since.
type stop struct {
	position
	pause
}

// stops returns the longest stops in the history.
func (q *inquiry) stops() (chosen []stop) {
	var all []stop
	for _, g := range q.result.Groups {
		for _, u := range g.Cursors {
			commits := u.Marks()
			for i := 1; i < len(commits); i++ {
				before, after := commits[i-1], commits[i]
				if after.At > q.result.From.UnixMilli() && after.At-before.At >= flow.Strict.Milliseconds() {
					all = append(all, stop{position{partition{u.Topic, u.Partition}, before.Offset}, pause{before.At, after.At}})
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b stop) int { return q.byInterest(a.pause, b.pause) })
	offsets := map[partition][]int64{}
	most := mostStops
	if q.result.Background {
		most = mostRecentStops
	}
	for _, s := range all {
		log := q.extents.at(s.partition)
		known := offsets[s.partition]
		hasRecord := q.hasWaitedIn(s) && log.start <= s.offset && s.offset < log.stable
		hasRoom := len(chosen) < most && len(known) < mostPartitionStops
		if hasRecord && hasRoom && !slices.Contains(known, s.offset) {
			chosen = append(chosen, s)
			offsets[s.partition] = append(known, s.offset)
		}
	}
	return chosen
}

// hasWaitedIn reports whether the probes allow that a record has waited in a stop. The longest pauses on a quiet topic are
// not stops.
func (q *inquiry) hasWaitedIn(s stop) bool {
	x := q.probers[s.partition]
	return x != nil && !slices.ContainsFunc(x.Probes, func(v traffic.Probe) bool {
		return v.Offset == s.offset && v.Asked <= s.to && s.to-v.Written < flow.Strict.Milliseconds()
	})
}

// readStops describes the records at which groups have stopped, so that a stall keeps its cause after its end.
func (q *inquiry) readStops(ctx context.Context) {
	all := lists.Map(q.stops(), func(s stop) *errand {
		e := newErrand(s.partition, &backlog{})
		e.renew(s.offset, q.extents.at(s.partition), q.topicIDs[s.topic])
		// only the sample is wanted
		e.samplesAtOnce = true
		e.counted = true
		e.isDated = true
		e.isUnknown = true
		return e
	})
	q.newLook(q.budget, all).finish(ctx)
	slices.SortFunc(all, func(a, b *errand) int { return cmp.Compare(a.Offset, b.Offset) })
	for _, e := range all {
		if log := q.probers[e.partition]; e.Sample != nil {
			log.Stops = append(log.Stops, traffic.Stop{Offset: e.Offset, Sample: *e.Sample})
		}
	}
}
