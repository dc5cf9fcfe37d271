package records

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// leaps are the jumps of one kind that the committed offsets of a group have made in a topic.
type leaps struct {
	model.Evidence
	cursors []*model.Cursor
	first   model.Leap // of the first cursor
	offsets []finding.Range
	texts   []string
	size    int64         // offsets
	spared  int64         // of these; see model.Leap
	isBound bool          // more can have been spared
	most    int           // leaps in one partition
	stood   time.Duration // the shortest time before one of them; see model.Leap
	areSet  bool
	areLate bool
	// isPolled reports that one of them is only the difference between two rounds.
	isPolled bool
}

// leapsOf returns the leaps of a kind for which a condition holds. If a group has had members between two moves by tools,
// the moves stay apart, because each can have ended another stop.
func leapsOf(q *check.Pass, kind model.LeapKind, holds func(*model.Cursor, model.Leap) bool) (all []*leaps) {
	of := func(u *model.Cursor) []model.Leap {
		return lists.Where(u.Leaps, func(x model.Leap) bool { return x.Kind == kind && holds(u, x) })
	}
	vacancyOf := func(x model.Leap) int64 { return x.Vacated.UnixMilli() }
	for _, same := range signs.ByReader(q, func(u *model.Cursor) bool { return len(of(u)) > 0 }) {
		byVacancy := map[int64]*leaps{}
		for _, u := range same {
			for _, some := range lists.GroupBy(of(u), vacancyOf) {
				first := some[0]
				l := byVacancy[vacancyOf(first)]
				if l == nil {
					l = &leaps{first: first, stood: first.Stood, areSet: true, areLate: true}
					byVacancy[vacancyOf(first)] = l
					all = append(all, l)
				}
				l.addCursor(u, some)
			}
		}
	}
	return all
}

func isForward(_ *model.Cursor, x model.Leap) bool { return x.To > x.From }

func (l *leaps) addCursor(u *model.Cursor, some []model.Leap) {
	l.cursors = append(l.cursors, u)
	l.most = max(l.most, len(some))
	for _, x := range some {
		l.add(u.Partition.Place, x)
	}
}

func (l *leaps) add(p model.Place, x model.Leap) {
	first, end := min(x.From, x.To), max(x.From, x.To)
	l.Add(x.Seen, 1)
	if !x.Since.IsZero() {
		l.Add(model.Seen{At: x.Since}, 0)
	}
	l.offsets = append(l.offsets, finding.Range{Partition: p.Index, First: first, Last: end - 1})
	l.texts = append(l.texts, fmt.Sprintf("from %d to %d in %s", x.From, x.To, p))
	l.size += end - first
	l.areSet = l.areSet && x.IsSet
	l.spared += x.Spared
	l.isBound = l.isBound || x.IsBound
	l.isPolled = l.isPolled || x.IsPolled
	l.areLate = l.areLate && x.IsLate
	l.stood = min(l.stood, x.Stood)
}

// report adds a finding with the offsets that the leaps have passed.
func (l *leaps) report(q *check.Pass, format string, args ...any) *check.Draft {
	f := signs.Reads(q, &l.Evidence, l.cursors, format, args...)
	f.Offsets = l.offsets
	if l.first.Kind == model.Recommitted && l.isPolled {
		f.Say("Between two polls, the offset moved %s", words.Some(l.texts))
	} else if l.first.Kind == model.Recommitted {
		f.Say("The offset moved %s", words.Some(l.texts))
	}
	if l.areSet {
		f.Is(caseSetByTool)
		f.Say("The group had no members at %s, so its offsets were set from outside", words.Clock(l.First))
	}
	return f
}
