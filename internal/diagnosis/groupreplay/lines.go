package groupreplay

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	lineSteps = 240
	mostLines = 1000 // partitions in the pictures
	lagSteps  = 120
)

// LagCurve is the lag of a group through a history.
type LagCurve struct {
	Group    string    `json:"group"`
	Complete time.Time `json:"completeSince"`
	// Curve has an estimate of the highest lag in each of the equal parts of the history, or -1 where it is unknown.
	Curve  []int64   `json:"lag"`
	Peak   int64     `json:"peak"`
	PeakAt time.Time `json:"peakAt,omitzero"`
	// AtLeast reports that the lag is unknown for some times or partitions, so that it can have been higher than Peak.
	AtLeast bool `json:"peakAtLeast,omitzero"`
	// Deleted are the topics in which the reason is that the records of those times are gone.
	Deleted []string `json:"-"`
}

// Point is the lag of a group at a time.
type Point struct {
	At      time.Time
	Records int64
}

// Lags returns the sum of the partitions of a group from a time on, as far as it is known. It has even steps, and the
// last moment of each long pause. Between the probes of a log, it is an estimate.
func (r *Replay) Lags(from time.Time) (all []Point) {
	r.load()
	first, end := max(from.UnixMilli(), r.history.from), r.history.end
	times := append(slices.Clone(r.Probed), end)
	for i := range int64(lagSteps) {
		times = append(times, first+(end-first)*(2*i+1)/(2*lagSteps))
	}
	for _, t := range r.tracks {
		times = append(times, t.pauseEnds()...)
		if len(t.commits) > 1 { // the first commit can be far behind
			times = append(times, t.commits[1].At-1)
		}
	}
	for _, at := range lists.Distinct(times) {
		isCovered := max(first, r.begin) <= at && at <= end
		if lag := r.lagAt(at); lag >= 0 && isCovered {
			all = append(all, Point{time.UnixMilli(at), lag})
		}
	}
	return slices.Clone(all) // a watch keeps the points of all groups, so spare capacity counts
}

// LagCurve returns the lags of the whole history.
func (r *Replay) LagCurve() LagCurve {
	p, lags := r.history, r.Lags(r.history.From)
	c := LagCurve{Group: r.Name, Complete: r.Begin().UTC(), Curve: slices.Repeat([]int64{chart.Unknown}, lagSteps)}
	c.Deleted, c.AtLeast = r.unknownLags()
	if len(lags) == 0 {
		c.Peak = chart.Unknown
		return c
	}

	for _, v := range lags {
		c.Peak = max(c.Peak, v.Records)
		part := min(lagSteps*(v.At.UnixMilli()-p.from)/max(p.end-p.from, 1), lagSteps-1)
		c.Curve[part] = max(c.Curve[part], v.Records)
	}

	c.PeakAt = slices.MaxFunc(lags, func(a, b Point) int { return cmp.Compare(a.Records, b.Records) }).At.UTC()
	return c
}

// unknownLags returns LagCurve.Deleted and LagCurve.AtLeast.
func (r *Replay) unknownLags() (deleted []string, atLeast bool) {
	for _, t := range r.tracks {
		if t.hasLostTimes(r.begin) {
			deleted = lists.AppendNew(deleted, t.Topic)
		}
		atLeast = atLeast || slices.Contains(r.history.Untimed, t.Topic) || r.commitsLate(t)
	}
	return deleted, atLeast || deleted != nil || r.begin > r.history.from
}

// WithPeak returns the curve with the peak of an incident that has lasted for a period. That figure replaces the estimates of its time.
func (c LagCurve) WithPeak(lag int64, p model.Period) LagCurve {
	isThen := !c.PeakAt.Before(p.From) && c.PeakAt.Sub(p.To) <= longPause
	if isThen && !c.AtLeast {
		c.Peak = lag
	}
	return c.reaching(lag, p.To)
}

func (c LagCurve) reaching(lag int64, at time.Time) LagCurve {
	if lag > c.Peak {
		c.Peak, c.PeakAt = lag, at.UTC()
	}
	return c
}

// EndingWith returns the curve with the lag that a later round has measured. If that has partitions without a commit,
// the earlier lag was higher than the history shows.
func (c LagCurve) EndingWith(lag int64, at time.Time, lacksCommits bool) LagCurve {
	c.Curve, c.AtLeast = slices.Clone(c.Curve), c.AtLeast || lacksCommits && lag < c.Peak
	if last := &c.Curve[len(c.Curve)-1]; lag > *last {
		*last = lag
	}
	return c.reaching(lag, at)
}

// hasLostTimes reports whether the group has been at deleted records since a time. Nothing shows when these had arrived.
func (t *track) hasLostTimes(begin int64) bool {
	since := t.commits[max(t.commits.upTo(begin)-1, 0):]
	isAtDeleted := func(c traffic.Mark) bool {
		return c.Offset >= 0 && t.log.hasDeleted(c.Offset+consumerlag.Markers) && t.log.likelyEnd(max(c.At, begin)) < 0
	}
	return slices.ContainsFunc(since, isAtDeleted) || t.hasCompactedPause(since)
}

// hasCompactedPause reports whether some commits have a pause that can have been a stop, because compaction has removed
// all records that may have waited in it.
func (t *track) hasCompactedPause(commits marks) bool {
	if !t.log.Compacted || !t.log.isDated() {
		return false
	}
	for i := 1; i < len(commits); i++ {
		last, next := commits[i-1], commits[i]
		isPause := duration(next.At-last.At) >= consumerlag.Default && last.Offset >= 0 && next.Offset > last.Offset
		if isPause && t.log.reached(next.At+brokerClock.Milliseconds()) <= last.Offset {
			return true
		}
	}
	return false
}

// commitsLate reports whether records have waited for long before the first commit of a track, while the group had members.
func (r *Replay) commitsLate(t *track) bool {
	first := t.commits[0]
	before := first.At - consumerlag.Default.Milliseconds()
	i := slices.IndexFunc(r.Changes, func(c traffic.GroupChange) bool { return len(c.Members) > 0 })
	return i >= 0 && max(r.Changes[i].At, r.begin) < before && t.log.reached(before) > t.log.Start
}

func (r *Replay) lagAt(at int64) int64 {
	sum := int64(chart.Unknown)
	for _, t := range r.tracks {
		if offset, end := t.commits.at(at), t.log.likelyEnd(at); min(offset, end) >= 0 {
			sum = max(sum, 0) + max(end-offset, 0)
		}
	}
	return sum
}

// Lines returns the past of the partitions for pictures. If there are too many, it prefers some groups, which also have details.
func (p *History) Lines(prefers func(group string) bool) *chart.Data {
	h := &chart.Data{Start: p.From, End: p.End(), Step: max(p.End().Sub(p.From)/lineSteps, 1), Asked: true}
	isRead := map[model.Place]bool{}
	for _, isPreferred := range []bool{true, false} {
		for _, r := range p.Replays {
			for _, t := range r.tracks {
				isRead[t.Place] = true
				if prefers(r.Name) == isPreferred {
					addLines(h, t, r.Name, r.begin, isPreferred)
				}
			}
		}
	}
	for _, log := range p.Logs {
		place := model.Place{Topic: log.Topic, Index: log.Partition}
		if isRead[place] {
			continue
		}
		c := p.logs[place]
		c.load()
		if c.isDated() && c.first().Offset < log.End {
			addLines(h, &track{Place: place, log: c}, "", p.from, false)
		}
	}
	return h
}

func addLines(h *chart.Data, t *track, group string, begin int64, hasDetail bool) {
	h.IsFull = len(h.Partitions) == mostLines
	if h.IsFull {
		return
	}
	t.load()
	if !t.log.isDated() {
		return
	}
	log, commits := t.log, t.commits // the track has the model of its replay
	offset := func(stage int, when time.Time) int64 {
		switch at := when.UnixMilli(); {
		case stage == chart.Written && at >= log.first().At:
			return max(log.likelyEnd(at), min(commits.at(at), log.End))
		case stage == chart.Committed && at >= begin:
			return commits.at(at)
		}
		return chart.Unknown
	}
	lines := &chart.Partition{Place: t.Place, Group: group}
	if hasDetail {
		lines.Detail = &chart.Detail{Offset: offset, Until: h.End}
	}
	h.Add(lines, offset)
}
