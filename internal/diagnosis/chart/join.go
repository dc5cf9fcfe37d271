package chart

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Add adds a partition with the lines that a function returns for each stage and time.
func (h *Data) Add(p *Partition, offset func(stage int, at time.Time) int64) {
	for stage := range p.Lines {
		var all []int64
		for at := h.Start; !at.After(h.End); at = at.Add(h.Step) {
			all = append(all, offset(stage, at))
		}
		p.Lines[stage] = Line{append(all, offset(stage, h.End)), h.End}
	}
	h.Partitions = append(h.Partitions, p)
}

// Then returns the data of partitions that goes on with later data.
func (h *Data) Then(later *Data) *Data {
	type name struct {
		place model.Place
		group string
	}
	both := &Data{Start: h.Start, End: model.Later(h.End, later.End), Asked: h.Asked, IsFull: h.IsFull || later.IsFull}
	both.Step = max(both.End.Sub(both.Start)/maxSamples, h.Step)
	add := func(first, second *Partition) {
		joined := new(*cmp.Or(second, first))
		joined.Detail = cmp.Or(first, second).Detail
		both.Add(joined, func(stage int, at time.Time) int64 {
			if first == nil || second != nil && at.After(h.End) {
				return later.offsetAt(&second.Lines[stage], at)
			}
			return h.offsetAt(&first.Lines[stage], at)
		})
	}
	rest := map[name]*Partition{}
	for _, p := range later.Partitions {
		rest[name{p.Place, p.Group}] = p
	}
	for _, p := range h.Partitions {
		add(p, rest[name{p.Place, p.Group}])
		if rest[name{p.Place, p.Group}] == nil {
			for stage, l := range p.Lines {
				both.Partitions[len(both.Partitions)-1].Lines[stage].Until = l.Until
			}
		}
		delete(rest, name{p.Place, p.Group})
	}
	for _, p := range later.Partitions {
		if rest[name{p.Place, p.Group}] != nil {
			add(nil, p)
		}
	}
	return both
}

func (h *Data) offsetAt(l *Line, at time.Time) int64 {
	switch {
	case at.Before(h.Start):
		return Unknown
	case at.Before(h.End):
		return l.Offsets[min(int(at.Sub(h.Start)/h.Step), len(l.Offsets)-1)]
	}
	return l.Last()
}
