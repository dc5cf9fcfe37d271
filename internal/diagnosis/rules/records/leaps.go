package records

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// leaps are the jumps of one kind that the committed offsets of a group have made in a topic.
type leaps struct {
	model.Evidence
	cursors []*model.Cursor
	first   model.Leap // of the first cursor
	offsets []finding.Range

	size int64 // offsets
}

// leapsOf returns the leaps of a kind for which a condition holds.
func leapsOf(q *check.Pass, kind model.LeapKind, holds func(*model.Cursor, model.Leap) bool) (all []*leaps) {
	of := func(u *model.Cursor) []model.Leap {
		return lists.Where(u.Leaps, func(x model.Leap) bool { return x.Kind == kind && holds(u, x) })
	}
	for _, same := range signs.ByReader(q, func(u *model.Cursor) bool { return len(of(u)) > 0 }) {
		l := &leaps{cursors: same, first: of(same[0])[0]}
		for _, u := range same {
			for _, x := range of(u) {
				l.add(u.Partition.Place, x)
			}
		}
		all = append(all, l)
	}
	return all
}

func isForward(_ *model.Cursor, x model.Leap) bool { return x.To > x.From }

func (l *leaps) add(p model.Place, x model.Leap) {
	first, end := min(x.From, x.To), max(x.From, x.To)
	l.Add(x.Seen, 1)
	if !x.Since.IsZero() {
		l.Add(model.Seen{At: x.Since}, 0)
	}
	l.offsets = append(l.offsets, finding.Range{Partition: p.Index, First: first, Last: end - 1})

	l.size += end - first

}

// report adds a finding with the offsets that the leaps have passed.
func (l *leaps) report(q *check.Pass, format string, args ...any) *check.Draft {
	f := signs.Reads(q, &l.Evidence, l.cursors, format, args...)
	f.Offsets = l.offsets

	return f
}
