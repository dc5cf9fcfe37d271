package chart

import (
	"slices"
	"time"
)

// Total returns the first of some partitions with the sums of the lines of all, less the lowest sum. A sum is unknown
// while one of its parts is.
func Total(parts []*Partition) *Partition {
	sum, lowest := *parts[0], int64(Unknown)
	for stage := range sum.Lines {
		l := &sum.Lines[stage]
		l.Offsets = slices.Clone(l.Offsets)
		for _, p := range parts[1:] {
			l.add(&p.Lines[stage])
		}
		for _, offset := range l.Offsets {
			if offset != Unknown && (lowest == Unknown || offset < lowest) {
				lowest = offset
			}
		}
	}
	for _, l := range sum.Lines {
		for i, offset := range l.Offsets {
			if offset != Unknown {
				l.Offsets[i] -= lowest
			}
		}
	}
	return &sum
}

func (l *Line) add(other *Line) {
	for i, offset := range other.Offsets {
		if offset == Unknown || l.Offsets[i] == Unknown {
			l.Offsets[i] = Unknown
		} else {
			l.Offsets[i] += offset
		}
	}
	if other.Until.After(l.Until) { // a quiet partition must not end the line of the others
		l.Until = other.Until
	}
}

// Resolution returns the shortest step that Between can have.
func (h *Data) Resolution() time.Duration {
	const finest = 5 * time.Second // the usual time between commits
	if slices.ContainsFunc(h.Partitions, func(p *Partition) bool { return p.Detail != nil }) {
		return min(h.Step, finest)
	}
	return h.Step
}

// Between returns the partitions in the samples that cover a time. Data with clients stays whole.
func (h *Data) Between(from, to time.Time) *Data {
	overlaps := from.Before(h.End) && to.After(h.Start)
	if len(h.Clients) > 0 || h.Step <= 0 || !overlaps {
		return h
	}
	part := *h
	part.Partitions = nil
	part.Step = min(h.Step, max(h.Resolution(), to.Sub(from)/maxSamples))
	if from.After(h.Start) {
		part.Start = h.Start.Add(from.Sub(h.Start).Truncate(part.Step))
	}
	if to.Before(h.End) {
		part.End = to
	}
	for _, p := range h.Partitions {
		cut := new(*p)
		part.Add(cut, func(stage int, at time.Time) int64 {
			if p.Detail != nil && !at.After(p.Detail.Until) {
				return p.Detail.Offset(stage, at)
			}
			return h.offsetAt(&p.Lines[stage], at)
		})
		for stage, l := range p.Lines {
			cut.Lines[stage].Until = l.Until
		}
	}
	return &part
}
