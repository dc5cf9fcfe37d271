package episode

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Excuse is a time in which a reader could not make progress, such as an outage of its coordinator. Its bounds are in nanoseconds
// since 1970.
type Excuse struct {
	From, To int64
	// Grace is the time after To that clients need to return. It only excuses what has ended within it, so it is not added to a limit.
	Grace time.Duration
	// IsDoubtful reports that the outage is only possible then. That excuses no stop which shows a cause of its own.
	IsDoubtful bool
	// IsTurn reports that the reader has worked on its other partitions, which is a part of its rhythm.
	IsTurn bool
}

// end returns the end of the excuse for something that lasts until a time.
func (x Excuse) end(until int64) int64 {
	if until <= x.To+int64(x.Grace) {
		return x.To + int64(x.Grace)
	}
	return x.To
}

// Excuses are in the order of their beginnings, and can overlap.
type Excuses []Excuse

// With returns the excuses together with some others. It does not change the receiver.
func (all Excuses) With(others ...Excuse) Excuses {
	all = slices.Concat(all, others)
	slices.SortFunc(all, func(a, b Excuse) int { return cmp.Compare(a.From, b.From) })
	return all
}

// Certain returns the excuses without the doubtful ones.
func (all Excuses) Certain() Excuses {
	return lists.Without(all, func(x Excuse) bool { return x.IsDoubtful })
}

// forStop returns the excuses of a stop that counts from a time on. Once it has lasted for a while without any, it has a cause of its own.
// Later outages then only excuse their certain time.
func (all Excuses) forStop(from int64, while time.Duration) Excuses {
	i := slices.IndexFunc(all, func(x Excuse) bool { return x.From > from && all.Outside(from, x.From) >= while })
	if i < 0 {
		return all
	}
	own := slices.Clone(all[:i])
	for _, x := range all[i:].Certain() {
		x.Grace = 0
		own = append(own, x)
	}
	return own
}

// outages returns the excuses without the turns.
func (all Excuses) outages() Excuses {
	return lists.Without(all, func(x Excuse) bool { return x.IsTurn })
}

// Outside returns the part of the time between two moments that has no excuse.
func (all Excuses) Outside(from, to int64) (length time.Duration) {
	for _, x := range all {
		length += time.Duration(max(min(x.From, to)-from, 0))
		from = max(from, x.end(to))
	}
	return length + time.Duration(max(to-from, 0))
}

// Inside returns the part of the time between two moments that has an excuse.
func (all Excuses) Inside(from, to int64) time.Duration {
	return time.Duration(max(to-from, 0)) - all.Outside(from, to)
}

// Has reports whether a time has an excuse.
func (all Excuses) Has(at time.Time) bool {
	t := at.UnixNano()
	return slices.ContainsFunc(all, func(x Excuse) bool { return x.From <= t && t <= x.end(t) })
}

// Contain reports whether a time lies within the excuses themselves, without their grace.
func (all Excuses) Contain(from, to time.Time) bool {
	at := from.UnixNano()
	for _, x := range all {
		if x.From <= at {
			at = max(at, x.To)
		}
	}
	return at >= to.UnixNano()
}
