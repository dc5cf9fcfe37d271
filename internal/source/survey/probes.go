package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
)

// A broker reads from its disk for each probe, so their number is limited.
const (
	evenProbes            = 50_000 // the probes at even steps, in all partitions together
	leastSteps, mostSteps = 12, 240
	leastProbes           = 4 // the fewest probes of a partition in the background
	leastStep             = 5 * time.Second
	backgroundSteps       = 24 // the steps in a history that the user has not asked for
	backgroundPauses      = 4  // the pauses that are probed in each partition of a background history
	// leastDistance is the age of the newest probe in such a history. The age doubles from each probe to the next.
	leastDistance = 10 * time.Second

	longPause       = 10 * time.Second // between two commits or records, whose ends are probed
	exactSilences   = 3                // the silences of a partition, whose beginnings are searched
	precision       = time.Second / 4  // the precision of the search for the beginning of a silence
	mostNarrowings  = 8                // the most waves of the search for a silence's beginning, each with narrowingProbes in the silence
	narrowingProbes = 7
	afterCommit     = time.Second // a probe then shows whether the commit was beyond the end
)

// prober chooses the times for which a partition is asked.
type prober struct {
	*traffic.LogHistory
	// reached is the end of the log at the end of the history, or 0 if only a later end is known.
	reached    int64
	hasEnd     bool
	hasFailed  bool
	planned    []int64
	narrowings int // the waves that are left to narrow down silences
}

// pause is the time between two commits or records.
type pause struct{ from, to int64 }

func longerFirst(a, b pause) int { return cmp.Compare(b.to-b.from, a.to-a.from) }

// byInterest orders pauses by their length, beginning with the pauses whose incidents are reported.
func (q *inquiry) byInterest(a, b pause) int {
	switch {
	case q.isAskedFor(a) == q.isAskedFor(b):
		return longerFirst(a, b)
	case q.isAskedFor(a):
		return -1
	}
	return 1
}

// pauses returns the partitions to probe, with the times in which one of some groups has not moved there: long pauses,
// pauses without an offset, and pauses with a change of members.
func (q *inquiry) pauses(groups []*traffic.GroupHistory) map[partition][]pause {
	h := q.result
	all := map[partition][]pause{}
	for topic, list := range q.topics {
		if h.Background || !q.isExamined(topic) || strings.HasPrefix(topic, "__") {
			continue
		}
		for _, p := range list {
			all[partition{topic, p.index}] = nil
		}
	}
	var unpacker traffic.Unpacker
	for _, g := range groups {
		for _, u := range g.Cursors {
			p := partition{u.Topic, u.Partition}
			to := h.To.UnixMilli()
			if q.topics[u.Topic] == nil {
				continue // the topic was deleted, or the user may not see it
			}
			commits := unpacker.Marks(u)
			if h.Background && (len(commits) < 2 || u.Last < h.From.UnixMilli()) {
				continue // the commits show no rhythm
			}
			if _, ok := all[p]; !ok && h.Background {
				all[p] = nil // a group can fall behind without any pause
			}
			for _, c := range slices.Backward(commits) {
				isLast := to == h.To.UnixMilli() && c.At < to && !h.Background // the last pause shows whether the lag has grown since
				isHandover := !h.Background && hasChanged(g, pause{c.At, to})
				isBreak := to-c.At >= longPause.Milliseconds() || c.Offset == traffic.NoOffset || isHandover
				isWithinHistory := to > h.From.UnixMilli() && c.At < h.End().UnixMilli()
				if isLast || isBreak && isWithinHistory {
					all[p] = append(all[p], pause{c.At, to})
				}
				to = c.At
			}
		}
	}
	return all
}

// hasChanged reports whether the members of a group have changed in a pause.
func hasChanged(g *traffic.GroupHistory, p pause) bool {
	i, _ := slices.BinarySearchFunc(g.Changes, p.from, func(c traffic.GroupChange, at int64) int { return cmp.Compare(c.At, at) })
	return i < len(g.Changes) && g.Changes[i].At < p.to
}

// plan returns the probers of a history. In the background, the partitions of some suspects get all their probes, and the
// others share evenProbes.
func (q *inquiry) plan(suspects []string) map[partition]*prober {
	h := q.result
	pauses := q.pauses(q.result.Groups)
	all := map[partition]*prober{}
	steps := min(max(evenProbes/max(len(pauses), 1), leastSteps), mostSteps)
	if !h.Background {
		h.Step = max(h.End().Sub(h.From)/time.Duration(steps), leastStep).Round(time.Second)
	}
	begins, committed := q.spansOfCommits()
	remote := q.remotelyRead(suspects)
	suspected := lists.Where(h.Groups, func(g *traffic.GroupHistory) bool { return h.Background && isIn(suspects, g.Name) })
	urgent := q.pauses(suspected)
	for _, p := range slices.SortedFunc(maps.Keys(pauses), partition.compare) {
		x := &prober{LogHistory: &traffic.LogHistory{Topic: p.topic, Partition: p.index, Compacted: q.retention[p.topic].compacts}}
		h.Logs = append(h.Logs, x.LogHistory)
		all[p] = x
		q.probers[p] = x
		if log, ok := q.extents.get(p); ok {
			x.reached = max(log.end, committed[p]) // the clock of a coordinator can be a little behind
		}
		slices.SortStableFunc(pauses[p], q.byInterest)
		if !h.Background {
			x.planAll(pauses[p], steps/2, h)
			continue
		}
		x.planRecent(pauses[p], max(h.From.UnixMilli(), begins[p]), h)
		if !remote[p] {
			x.planned = slices.DeleteFunc(x.planned, func(at int64) bool { return !q.isLocalAt(p, at) })
		}
		if _, isUrgent := urgent[p]; !isUrgent {
			x.planned = x.planned[:min(len(x.planned), max(evenProbes/len(pauses), leastProbes))]
		}
	}
	q.planKnees(suspected, all)
	return all
}

// remotelyRead returns the logs in which one of some groups needs remote segments itself, or has waited beyond the tolerance.
func (q *inquiry) remotelyRead(suspects []string) map[partition]bool {
	all := map[partition]bool{}
	for _, name := range suspects {
		c := q.recall.groups[name]
		if c == nil {
			continue
		}
		for _, at := range c.positions {
			if at.offset < q.localStart(at.partition) || q.waitAt(at) >= flow.Default {
				all[at.partition] = true
			}
		}
	}
	return all
}

// spansOfCommits returns for each partition the earliest time from which a group has all its commits, and the highest offset
// that a group has at the end of the history.
func (q *inquiry) spansOfCommits() (begins, offsets map[partition]int64) {
	begins, offsets = map[partition]int64{}, map[partition]int64{}
	var unpacker traffic.Unpacker
	for _, g := range q.result.Groups {
		for _, u := range g.Cursors {
			p := partition{u.Topic, u.Partition}
			if at, ok := begins[p]; !ok || g.Complete < at {
				begins[p] = g.Complete
			}
			for _, c := range slices.Backward(unpacker.Marks(u)) {
				if c.At <= q.result.To.UnixMilli() {
					offsets[p] = max(offsets[p], c.Offset)
					break
				}
			}
		}
	}
	return begins, offsets
}

// longest returns the first n of some sorted pauses, and each of the next n pauses that still goes on.
func longest(all []pause, n int, h *traffic.History) (chosen []pause) {
	for i, v := range all {
		if i < n || v.to == h.To.UnixMilli() && i < 2*n {
			chosen = append(chosen, v)
		}
	}
	return chosen
}

// planAll plans the probes for a history that the user has asked for.
func (x *prober) planAll(pauses []pause, mostPauses int, h *traffic.History) {
	x.planned = h.Times(h.Step)
	if !h.Until.IsZero() {
		x.planned = append(x.planned, h.Until.UnixMilli())
	}
	for _, v := range longest(pauses, mostPauses, h) {
		x.planned = append(x.planned, v.from, v.to-1, min(v.from+afterCommit.Milliseconds(), v.to-1))
	}
	slices.Sort(x.planned)
	x.narrowings = mostNarrowings
}

// planRecent plans the probes from a time on, for a history in the background. The most useful probes are first, because a
// partition may get only the first few probes.
func (x *prober) planRecent(pauses []pause, from int64, h *traffic.History) {
	to := h.To.UnixMilli()
	chosen := longest(pauses, backgroundPauses, h)
	x.planned = nil
	// These probes show whether records have waited in the pauses, and so the rhythm.
	for _, v := range chosen {
		x.planned = append(x.planned, v.from)
	}
	// These probes show a decline and its onset, each with a precision that suits its age.
	for distance := leastDistance.Milliseconds(); to-distance > from; distance *= 2 {
		x.planned = append(x.planned, to-distance)
	}
	x.planned = append(x.planned, from)
	for _, v := range chosen {
		x.planned = append(x.planned, v.to-1)
	}
	if len(pauses) == 0 {
		return
	}
	// Even steps show how long records wait in the other pauses.
	from = max(from, slices.MinFunc(pauses, func(a, b pause) int { return cmp.Compare(a.from, b.from) }).from)
	for at := from; at < to; at += max((to-from)/backgroundSteps, longPause.Milliseconds()) {
		x.planned = append(x.planned, at)
	}
}

// probeLogs finds out when the logs of the groups have reached their offsets.
func (q *inquiry) probeLogs(ctx context.Context, suspects []string) {
	q.probe(ctx, q.plan(suspects))
	if q.result.IsJudged() {
		q.probeClosely(ctx)
	}
}

// probe makes the planned probes in a few waves, and empties its argument. The first wave asks for the end of a log before
// the probes. Each wave asks for the log's start after the probes, because retention goes on.
func (q *inquiry) probe(ctx context.Context, all map[partition]*prober) {
	for ctx.Err() == nil {
		times := map[partition][]int64{}
		for p, x := range all {
			next := x.next(q.result.Background)
			if !x.hasEnd {
				next = slices.Insert(next, 0, latest)
			}
			if len(next) == 0 || x.hasFailed {
				delete(all, p)
			} else {
				times[p] = append(next, earliest)
			}
		}
		if len(times) == 0 {
			return
		}
		found := q.lookUp(times)
		for p, x := range all {
			x.take(found[p], q.result.To.UnixMilli())
		}
	}
}

// take adds the results of a wave, which are nil after an error.
func (x *prober) take(found []traffic.Probe, now int64) {
	x.hasFailed = found == nil
	if x.hasFailed {
		x.Probes = nil
	}
	for _, v := range found {
		switch v.Asked {
		case latest:
			x.End = min(v.Offset, cmp.Or(x.reached, v.Offset))
			x.hasEnd = true
		case earliest:
			x.Start = v.Offset
			x.End = max(x.End, v.Offset)
		default:
			if !x.covers(v.Asked) {
				x.add(v, now)
			}
		}
	}
}

// covers reports whether a probe for a time would repeat the result of another.
func (x *prober) covers(at int64) bool {
	n := sort.Search(len(x.Probes), func(i int) bool { return x.Probes[i].Asked > at })
	return n > 0 && at <= x.Probes[n-1].Written
}

// next returns the times of the next wave. Most logs in a long history are quiet, which their first probe shows.
func (x *prober) next(isBackground bool) (times []int64) {
	x.planned = slices.DeleteFunc(x.planned, x.covers)
	n := len(x.planned)
	if !x.hasEnd && !isBackground {
		n = min(n, 1)
	}
	times, x.planned = slices.Clone(x.planned[:n]), x.planned[n:]
	if n > 0 {
		slices.Sort(times)
		return slices.Compact(times)
	}
	if x.narrowings == 0 {
		return nil
	}
	x.narrowings--
	return x.silenceTimes()
}

// silenceTimes returns times that narrow down the beginnings of the longest silences.
func (x *prober) silenceTimes() (times []int64) {
	var silent []int
	silence := func(i int) pause { return pause{x.Probes[i].Asked, x.Probes[i].Written} }
	for i, v := range x.Probes {
		if i > 0 && v.Written-v.Asked >= longPause.Milliseconds() {
			silent = append(silent, i)
		}
	}
	slices.SortStableFunc(silent, func(a, b int) int { return longerFirst(silence(a), silence(b)) })
	for _, i := range silent[:min(len(silent), exactSilences)] {
		before, v := x.Probes[i-1], x.Probes[i]
		width := v.Asked - before.Written
		if v.Offset <= before.Offset+1 || width <= precision.Milliseconds() {
			continue
		}
		times = append(times, before.Written+precision.Milliseconds()) // the records can be a single batch
		if x.narrowings+1 == mostNarrowings {
			continue
		}
		for step := range int64(narrowingProbes) {
			times = append(times, before.Written+width*(step+1)/(narrowingProbes+1))
		}
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// add adds a response. Of the probes with the same result, only the earliest is kept.
func (x *prober) add(v traffic.Probe, now int64) {
	if v.Offset < 0 || v.Offset >= x.End {
		v.Offset = x.End
		v.Written = now
	}
	i, _ := slices.BinarySearchFunc(x.Probes, v, func(a, b traffic.Probe) int { return cmp.Compare(a.Asked, b.Asked) })
	if i < len(x.Probes) && x.Probes[i].Offset == v.Offset {
		x.Probes[i] = v
	} else {
		x.Probes = slices.Insert(x.Probes, i, v)
	}
}
