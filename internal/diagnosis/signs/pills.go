package signs

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// Pills are the poison pills that the sample of a partition has, from its first suspect on.
type Pills struct {
	// First has the suspect, and the pills that follow it without a usual record in between.
	First traffic.Streak
	// Later has the other pills, by ascending offset. Of records that keep coming, it has only the first one.
	Later []traffic.Streak
	// Unplaced counts further pills, whose offsets the sample lacks because it is old or has too many.
	Unplaced int64
}

// Pills returns the odd record, which must be a suspect, with the later records that are suspects too.
func (o *Oddity) Pills() (p Pills) {
	var streaks, changes []traffic.Streak
	suspect := lists.Where(o.comparison.differences(), o.isTelling)
	for _, same := range lists.GroupBy(suspect, func(d traffic.Difference) int64 { return d.Offset }) {
		d := o.mark(same)
		if d.Offset > o.Offset && o.persists(d) {
			changes = append(changes, traffic.StreakOf(d.Offset))
			continue
		}
		known := lists.Or(d.Streaks, []traffic.Streak{traffic.StreakOf(d.Offset)})
		streaks = append(streaks, known...)
		p.Unplaced += d.Alike + 1 - lists.Total(known, func(r traffic.Streak) int64 { return r.Count })
	}
	streaks = joinStreaks(streaks)
	p.First = streaks[0]
	p.Later = joinStreaks(slices.Concat(streaks[1:], changes))
	return p
}

// mark returns the one of a record's differences by which later records count as poison pills like it. That is the rarest
// one, so that a skip passes no more records than it must.
func (c *comparison) mark(all []traffic.Difference) traffic.Difference {
	v, ok := c.formatAt(all[0].Offset)
	if ok && v.Kind != c.usual.Kind { // all else follows from another kind of value
		return all[0]
	}
	return slices.MinFunc(all, func(a, b traffic.Difference) int { return cmp.Compare(a.Alike, b.Alike) })
}

// joinStreaks sorts streaks, and joins those that touch or overlap.
func joinStreaks(all []traffic.Streak) (joined []traffic.Streak) {
	slices.SortFunc(all, func(a, b traffic.Streak) int { return cmp.Compare(a.First, b.First) })
	for _, r := range all {
		n := len(joined)
		if n == 0 || r.First > joined[n-1].Last+1 {
			joined = append(joined, r)
			continue
		}
		if last := &joined[n-1]; r.Last > last.Last {
			last.Count += min(r.Count, r.Last-last.Last)
			last.Last = r.Last
		}
	}
	return joined
}

// Persists reports whether enough later records are like the odd one to show that a producer has changed. A few at the end
// of a partition recur, but leave that open.
func (o *Oddity) Persists() bool { return slices.ContainsFunc(o.differences, o.persists) }

func (c *comparison) persists(d traffic.Difference) bool {
	return d.Alike+1 >= LeastValues && c.recurs(d)
}

// afterBurst returns a difference without the records that directly follow its first one, if enough records come after
// them. A burst of poison pills that has ended shows no change of a producer.
func afterBurst(d traffic.Difference) traffic.Difference {
	if d.Streaks == nil || d.IsAddition() { // an addition only matters if it recurs
		return d
	}
	followers := d.Streaks[0].Count - 1
	if d.Later-followers >= LeastValues {
		d.Alike -= followers
		d.Later -= followers
	}
	return d
}
