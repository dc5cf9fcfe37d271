package outages

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/node/obstacle"
	"github.com/kscope/kscope/internal/source/coordinatorlog"
	"github.com/kscope/kscope/internal/source/survey/gaps"
	"github.com/kscope/kscope/internal/source/survey/offsets"
	"github.com/kscope/kscope/internal/source/survey/past"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	// fencing is the longest time in milliseconds from the failure of a broker until it has left each ISR.
	fencing = int64(30 * time.Second / time.Millisecond)
	// mostSilences is the number of silences that get lookups in the logs of all coordinators. A broker reads from its disk for each.
	mostSilences = 64
)

// infer adds the elections and the outages that leader epochs show within an interval.
func (s *Search) infer(ctx context.Context, p *offsets.Present, r past.Result, within traffic.Interval) {
	d := r.History.Downtime
	isWithin := func(v traffic.Interval) bool { return within.From <= v.To && v.From < within.To }
	d.Elections = lists.Where(narrowest(slices.Concat(r.Elections, probedElections(r.History))), isWithin)
	all := candidates(lists.Where(r.Silences, isWithin), d.Elections)
	if len(all) > mostSilences {
		reason := fmt.Sprintf("the logs of the coordinators have more than %d silences; select a shorter time", mostSilences)
		s.pool.Gaps.Skip(gaps.Once(ctx), gaps.Outages, obstacle.NotSent(reason))
		all = all[len(all)-mostSilences:]
	}
	if len(all) == 0 {
		return
	}
	times := map[places.Place][]int64{}
	for log := range p.CoordinatorReplicas {
		times[log] = lists.Flat(all, func(v traffic.Interval) []int64 { return []int64{busySince(v), settled(v)} })
	}
	found := s.logs.LookUpOr(times, func(_ places.Place, why *obstacle.Obstacle) { s.pool.Gaps.Skip(gaps.Once(ctx), gaps.Outages, why) })
	var silent []traffic.Outage
	for i, v := range all {
		e := evidence{Present: p, history: r.History, silence: v, probes: map[places.Place][2]traffic.Probe{}}
		for log, probes := range found {
			e.probes[log] = [2]traffic.Probe(probes[2*i:])
		}
		for _, log := range e.stoppedLogs() {
			silent = addSilence(silent, log, v)
		}
	}
	d.Outages = append(joined(silent), d.Outages...)
}

// probedElections returns the times between two probes of a log with different leader epochs.
func probedElections(h *traffic.History) (all []traffic.Interval) {
	for _, log := range h.Logs {
		for i := 1; i < len(log.Probes); i++ {
			a, b := log.Probes[i-1], log.Probes[i]
			if 0 <= a.Epoch && a.Epoch < b.Epoch && a.Written <= b.Written {
				all = append(all, traffic.Interval{From: a.Written, To: b.Written})
			}
		}
	}
	return all
}

// narrowest returns the fewest intervals such that each of some intervals contains one. A broker changes the leaders of many
// partitions at once, and the busiest of them shows best when that was.
func narrowest(all []traffic.Interval) (found []traffic.Interval) {
	slices.SortFunc(all, func(a, b traffic.Interval) int { return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.From, b.From)) })
	for _, v := range all {
		if n := len(found); n > 0 && v.From <= found[n-1].To {
			found[n-1].From = max(found[n-1].From, v.From)
		} else {
			found = append(found, v)
		}
	}
	return found
}

// candidates returns the silences that begin or end with an election, beginning with the shortest. One stands for all that are alike.
func candidates(silences, elections []traffic.Interval) (all []traffic.Interval) {
	isAtElection := func(at int64) bool {
		return slices.ContainsFunc(elections, func(e traffic.Interval) bool { return e.From-fencing <= at && at <= e.To+fencing })
	}
	slices.SortFunc(silences, func(a, b traffic.Interval) int {
		return cmp.Or(cmp.Compare(a.To-a.From, b.To-b.From), cmp.Compare(a.To, b.To))
	})
	for _, v := range silences {
		isAlike := func(o traffic.Interval) bool {
			return max(o.From-v.From, v.From-o.From, o.To-v.To, v.To-o.To) <= fencing/3
		}
		if (isAtElection(v.From) || isAtElection(v.To)) && !slices.ContainsFunc(all, isAlike) {
			all = append(all, v)
		}
	}
	return all
}

// busySince returns the time from which the records before a silence are counted.
func busySince(v traffic.Interval) int64 { return v.From - coordinatorlog.BusyTime.Milliseconds() }

// settled returns a time in a silence by which the leaders that have survived refuse writes too.
func settled(v traffic.Interval) int64 { return v.From + min(fencing, (v.To-v.From)/2) }

// evidence is what the logs of all coordinators show about a silence in one of them.
type evidence struct {
	*offsets.Present
	history *traffic.History
	silence traffic.Interval
	probes  map[places.Place][2]traffic.Probe // at busySince and at settled
}

// stoppedLogs returns the logs for which the silence is an outage.
func (e *evidence) stoppedLogs() (stopped []places.Place) {
	logs := slices.SortedFunc(maps.Keys(e.probes), places.Place.Compare)
	busy, isAlone := 0, false
	for _, same := range lists.GroupBy(logs, func(log places.Place) string { return fmt.Sprint(e.CoordinatorReplicas[log]) }) {
		n := len(lists.Where(same, e.wasBusy))
		if n > 0 && !slices.ContainsFunc(same, e.wasWritten) {
			stopped = append(stopped, same...)
			busy += n
			isAlone = isAlone || len(e.CoordinatorReplicas[same[0]]) == 1
		}
	}
	if busy < 2 && !isAlone && e.groupsIn(stopped) < 2 {
		return nil
	}
	return stopped
}

func (e *evidence) wasBusy(log places.Place) bool {
	before, after := e.probes[log][0], e.probes[log][1]
	return before.Offset >= 0 && after.Offset-before.Offset >= coordinatorlog.BusyWrites
}

func (e *evidence) wasWritten(log places.Place) bool {
	next, v := e.probes[log][1], e.silence
	return next.Offset >= 0 && next.Written < v.To-min(fencing, (v.To-settled(v))/2)
}

// groupsIn returns the number of groups that have committed to some logs just before the silence.
func (e *evidence) groupsIn(logs []places.Place) int {
	isLast := func(c traffic.Mark) bool { return busySince(e.silence) <= c.At && c.At <= settled(e.silence) }
	return len(lists.Where(e.history.Groups, func(g *traffic.GroupHistory) bool {
		log, _ := e.OffsetsLogOf(g.Name)
		hasCommitted := func(u *traffic.CommitHistory) bool { return slices.ContainsFunc(u.Marks(), isLast) }
		return slices.Contains(logs, log) && slices.ContainsFunc(g.Cursors, hasCommitted)
	}))
}

// addSilence adds an outage of a log, unless it has one at that time.
func addSilence(all []traffic.Outage, log places.Place, v traffic.Interval) []traffic.Outage {
	overlaps := func(o traffic.Outage) bool {
		return o.Topic == log.Topic && o.Partitions[0] == log.Index && o.From < v.To && v.From < o.To
	}
	if slices.ContainsFunc(all, overlaps) {
		return all
	}
	return append(all, traffic.Outage{Interval: v, Kind: traffic.Silent, Topic: log.Topic, Partitions: []int32{log.Index}})
}
