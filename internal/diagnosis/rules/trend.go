package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// rise returns the last part of the history of a cursor in which its lag has grown, or nil.
func (q *inquiry) rise(u *model.Cursor) []model.Sample {
	if u.Group == nil || len(q.IDs) > 1 {
		return nil
	}
	return q.riseIn(u.History(), u)
}

// riseIn is rise for the history of some cursors. As in Burrow, a consumer is fine as long as it
// reaches its usual lag again.
func (q *inquiry) riseIn(all []model.Sample, of ...*model.Cursor) []model.Sample {
	if len(all) < 2 {
		return nil
	}
	lowest := 0
	for i, s := range all {
		if s.Lag() <= all[lowest].Lag() {
			lowest = i
		}
	}
	if all = all[lowest:]; q.grows(of, all) {
		return all
	}
	// A recent rise is small among all that the group has read in a long time.
	if i := knee(all); q.grows(of, all[i:]) && all[len(all)-1].Lag() > 2*peakLag(all[:i+1]) {
		return all[i:]
	}
	return nil
}

// knee returns the index of the sample that is furthest below a line from the first to the last lag.
func knee(all []model.Sample) (index int) {
	first, last, deepest := all[0], all[len(all)-1], 0.0
	slope := float64(last.Lag()-first.Lag()) / max(last.At.Sub(first.At).Seconds(), 1)
	for i, s := range all {
		if depth := float64(first.Lag()-s.Lag()) + slope*s.At.Sub(first.At).Seconds(); depth > deepest {
			index, deepest = i, depth
		}
	}
	return index
}

func peakLag(all []model.Sample) int64 { return slices.Max(each(all, model.Sample.Lag)) }

// grows reports whether the lag rises throughout a part of a history.
func (q *inquiry) grows(of []*model.Cursor, all []model.Sample) bool {
	first, last := all[0], all[len(all)-1]
	least := q.atMost(8 * time.Second)
	if len(all) < 2 || last.At.Sub(first.At) < least || last.Committed <= first.Committed {
		return false
	}
	age := slices.Max(each(of, func(u *model.Cursor) time.Duration {
		age, _ := u.Partition.Age(sampleAt(u, last.At).Committed, last.At)
		return age
	}))
	middle := all[min(len(all)/2, len(all)-2)]
	read, written := last.Committed-first.Committed, last.End-first.End
	if len(all) == 2 && (2*read > written || of[0].Group.OnlyDescribed()) { // KafkaJS commits after a whole batch, so the slower it is, the fewer commits there are
		return false
	}
	return age >= least/2 && last.Lag() >= first.Lag()+10 && last.Lag()*10 >= peakLag(all)*9 && last.Lag() > middle.Lag() && read*10 <= written*9
}

// sampleAt returns the progress of a cursor at a time, which must not be before its history.
func sampleAt(u *model.Cursor, t time.Time) model.Sample {
	all, next := u.History(), model.Sample{At: u.Partition.End.At, End: u.Partition.End.V}
	i := slices.IndexFunc(all, func(s model.Sample) bool { return s.At.After(t) })
	if i < 0 {
		i = len(all)
	} else {
		next = all[i]
	}
	s := all[max(i-1, 0)]
	if gap := next.At.Sub(s.At); gap > 0 {
		s.End += int64(float64(next.End-s.End) * min(t.Sub(s.At).Seconds()/gap.Seconds(), 1))
	}
	if s.At = t; !t.Before(u.Moved) {
		s.Committed = u.Committed.V
	}
	return s
}

// jointHistory returns the sums of the histories of cursors, at their last commits.
func jointHistory(all []*model.Cursor) (sums []model.Sample) {
	const most, sameCommit = 32, time.Second / 2
	var times []time.Time
	var from time.Time
	for _, u := range all {
		if first := u.History()[0].At; first.After(from) {
			from = first
		}
		times = append(append(times, u.Moved), each(u.History(), func(s model.Sample) time.Time { return s.At })...)
	}
	slices.SortFunc(times, time.Time.Compare)
	for _, t := range slices.Backward(times) {
		if n := len(sums); t.Before(from) || n == most || n > 0 && sums[n-1].At.Sub(t) < sameCommit {
			continue
		}
		sum := model.Sample{At: t}
		for _, u := range all {
			s := sampleAt(u, t)
			sum.Committed, sum.End = sum.Committed+s.Committed, sum.End+max(s.End, s.Committed)
		}
		sums = append(sums, sum)
	}
	slices.Reverse(sums)
	return sums
}

// growth is a rise of the lag of some cursors.
type growth struct {
	part []model.Sample
}

// growths has the rise that each cursor is part of. A consumer that reads one partition after the
// other catches up with each in turn, so that only the sum of its partitions shows it.
var growths = &fact[map[*model.Cursor]*growth]{findGrowths}

func findGrowths(q *inquiry) map[*model.Cursor]*growth {
	grown := map[*model.Cursor]*growth{}
	for _, read := range q.byReader(func(u *model.Cursor) bool { return u.Group != nil && len(u.History()) > 0 && u.Committed.V >= 0 }) {
		for _, all := range groupBy(read, func(u *model.Cursor) *model.Client { return u.Client }) {
			var lag, explained int64
			for _, u := range all {
				if lag += waiting(u); q.rise(u) != nil {
					grown[u], explained = &growth{q.rise(u)}, explained+waiting(u)
				}
			}
			isStalled := func(u *model.Cursor) bool { return q.stalledFor(u) > 0 || q.isStuck(u) }
			if 3*explained >= 2*lag || len(all) < 2 || all[0].Client == nil || len(q.IDs) > 1 || slices.ContainsFunc(all, isStalled) {
				continue
			}
			if joint := (&growth{q.riseIn(jointHistory(all), all...)}); len(joint.part) > 2 {
				for _, u := range all {
					grown[u] = joint
				}
			}
		}
	}
	return grown
}
