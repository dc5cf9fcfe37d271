package history

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	lineSteps = 240
	mostLines = 1000 // partitions in the pictures
	lagSteps  = 120
)

// Course is the lag of a group through a history.
type Course struct {
	Group    string    `json:"group"`
	Complete time.Time `json:"completeSince"`
	// Curve has the highest lag in each of the equal parts of the history, or -1 where it is unknown.
	Curve  []int64   `json:"lag"`
	Peak   int64     `json:"peak"`
	PeakAt time.Time `json:"peakAt,omitzero"`
	// AtLeast reports that the lag is unknown for some times or partitions, so that it can have been higher than Peak.
	AtLeast bool `json:"peakAtLeast,omitzero"`
	// Deleted are the topics in which the reason is that the records of those times are gone.
	Deleted []string `json:"-"`
}

// Lag returns the sum of the partitions of a group. Between the probes of a log, it is an estimate.
func (r *Replay) Lag() Course {
	p := r.history
	l := Course{Group: r.Name, Complete: r.Begin().UTC(), Curve: slices.Repeat([]int64{chart.Unknown}, lagSteps), Peak: chart.Unknown}
	var times []int64
	for i := range int64(lagSteps) {
		times = append(times, p.from+scale(p.to-p.from, 2*i+1, 2*lagSteps))
	}
	for _, t := range r.tracks {
		times = append(times, t.pauseEnds()...)
		hasLostTimes, commitsLate := t.hasLostTimes(r.begin), r.commitsLate(t)
		if hasLostTimes || commitsLate { // the commits are then the best evidence of the lag
			times = append(times, t.beforeLargestStep(r.begin))
		}
		if hasLostTimes {
			l.Deleted = lists.AppendNew(l.Deleted, t.Topic)
		}
		l.AtLeast = l.AtLeast || slices.Contains(p.Untimed, t.Topic) || commitsLate
	}
	l.AtLeast = l.AtLeast || l.Deleted != nil || r.begin > p.from
	slices.Sort(times)
	for _, at := range append(slices.Compact(times), p.to) {
		if at < r.begin || at > p.to {
			continue
		}
		i, lag := min(scale(lagSteps, at-p.from, max(p.to-p.from, 1)), lagSteps-1), r.lagAt(at)
		if l.Curve[i] = max(l.Curve[i], lag); lag > l.Peak {
			l.Peak, l.PeakAt = lag, time.UnixMilli(at).UTC()
		}
	}
	return l
}

// EndingWith returns the course with the lag that a later round has measured. If that has partitions without a commit,
// the earlier lag was higher than the history shows.
func (c Course) EndingWith(lag int64, at time.Time, lacksCommits bool) Course {
	c.Curve, c.AtLeast = slices.Clone(c.Curve), c.AtLeast || lacksCommits && lag < c.Peak
	if last := &c.Curve[len(c.Curve)-1]; lag > *last {
		*last = lag
	}
	if lag > c.Peak {
		c.Peak, c.PeakAt = lag, at.UTC()
	}
	return c
}

// LastLags calls a function with the lag at evenly spaced times in the last part of the history, as far as it is known.
// The steps of Lag would be too coarse for that, and have their highest values.
func (r *Replay) LastLags(length time.Duration, visit func(at time.Time, lag int64)) {
	to := r.history.to
	from := max(to-length.Milliseconds(), r.begin)
	for i := int64(1); i <= lagSteps && from < to; i++ {
		at := from + scale(to-from, i, lagSteps)
		if lag := r.lagAt(at); lag >= 0 {
			visit(time.UnixMilli(at), lag)
		}
	}
}

// beforeLargestStep returns the moment before the commit that has passed most offsets since a time.
func (t *track) beforeLargestStep(begin int64) int64 {
	at, most := begin, int64(0)
	for i := max(t.commits.upTo(begin), 1); i < len(t.commits); i++ {
		if before, c := t.commits[i-1], t.commits[i]; before.Offset >= 0 && c.Offset-before.Offset > most {
			at, most = c.At-1, c.Offset-before.Offset
		}
	}
	return at
}

// hasLostTimes reports whether the group has been at deleted records since a time. Nothing shows when these had arrived.
func (t *track) hasLostTimes(begin int64) bool {
	since := t.commits[max(t.commits.upTo(begin)-1, 0):]
	isAtDeleted := func(c traffic.Mark) bool {
		return c.Offset >= 0 && t.log.hasDeleted(c.Offset+flow.Markers) && t.log.estimate(max(c.At, begin)) < 0
	}
	return slices.ContainsFunc(since, isAtDeleted)
}

// commitsLate reports whether records have waited for long before the first commit of a track, while the group had members.
func (r *Replay) commitsLate(t *track) bool {
	first := t.commits[0]
	before := first.At - flow.Default.Milliseconds()
	i := slices.IndexFunc(r.Changes, func(c traffic.GroupChange) bool { return len(c.Members) > 0 })
	return i >= 0 && max(r.Changes[i].At, r.begin) < before && t.log.ends.at(before) > t.log.Start
}

func (r *Replay) lagAt(at int64) int64 {
	sum := int64(chart.Unknown)
	for _, t := range r.tracks {
		if offset, end := t.commits.at(at), t.log.estimate(at); min(offset, end) >= 0 {
			sum = max(sum, 0) + max(end-offset, 0)
		}
	}
	return sum
}

// Lines returns the course of the partitions for pictures. If there are too many, it prefers some groups.
func (p *History) Lines(prefers func(group string) bool) *chart.Data {
	h := &chart.Data{Start: p.From, End: p.To, Step: max(p.To.Sub(p.From)/lineSteps, 1), Asked: true}
	isRead := map[model.Place]bool{}
	for _, isPreferred := range []bool{true, false} {
		for _, r := range p.Replays {
			for _, t := range r.tracks {
				if isRead[t.Place] = true; prefers(r.Name) == isPreferred {
					addLines(h, t, r.Name, r.begin)
				}
			}
		}
	}
	for _, log := range p.Logs {
		place := model.Place{Topic: log.Topic, Index: log.Partition}
		if c := p.curves[place]; !isRead[place] && len(c.ends) > 0 && c.ends[0].Offset < log.End {
			addLines(h, &track{Place: place, log: c}, "", p.from)
		}
	}
	return h
}

func addLines(h *chart.Data, t *track, group string, begin int64) {
	if h.IsFull = len(h.Partitions) == mostLines; h.IsFull || len(t.log.ends) == 0 {
		return
	}
	h.Add(&chart.Partition{Place: t.Place, Group: group}, func(stage int, when time.Time) int64 {
		switch at := when.UnixMilli(); {
		case stage == chart.Written && at >= t.log.ends[0].At:
			return max(t.log.estimate(at), min(t.commits.at(at), t.log.End))
		case stage == chart.Committed && at >= begin:
			return t.commits.at(at)
		}
		return chart.Unknown
	})
}
