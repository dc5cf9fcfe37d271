package model

import (
	"slices"
	"time"
)

// Seen is the place in the traffic that showed something. It is zero if there is none.
type Seen struct {
	At       time.Time
	Exchange int // its number; 0 for the end of a connection
}

// Known reports whether there is such a place.
func (s Seen) Known() bool { return !s.At.IsZero() }

// Value is a value with its source.
type Value[T any] struct {
	V T
	Seen
}

// maxCited is the number of exchanges in Evidence.
const maxCited = 5

// Evidence counts the places that showed the same thing.
type Evidence struct {
	Count       int64 // with weights
	First, Last time.Time
	Exchanges   []int // the first ones, in ascending order
}

// Add adds a place that represents a number of them.
func (v *Evidence) Add(s Seen, weight int64) {
	v.Count += weight
	later := s.At.After(v.Last)
	if later {
		v.Last = s.At
	}
	if v.First.IsZero() || !later && s.At.Before(v.First) {
		v.First = s.At
	}
	if n := len(v.Exchanges); s.Exchange <= 0 || n == maxCited && s.Exchange >= v.Exchanges[n-1] {
		return
	}
	if i, found := slices.BinarySearch(v.Exchanges, s.Exchange); !found { // tables have another order than captures
		v.Exchanges = slices.Insert(slices.Clip(v.Exchanges), i, s.Exchange) // a copy, as Evidence is a value
		v.Exchanges = v.Exchanges[:min(len(v.Exchanges), maxCited)]
	}
}

// Merge adds other evidence.
func (v *Evidence) Merge(o *Evidence) {
	if o.Count == 0 {
		return
	}
	v.Add(Seen{At: o.First}, o.Count)
	v.Add(Seen{At: o.Last}, 0)
	all := slices.Concat(v.Exchanges, o.Exchanges)
	slices.Sort(all)
	all = slices.Compact(all)
	v.Exchanges = all[:min(len(all), maxCited)]
}

// Span returns the time from the first to the last place.
func (v *Evidence) Span() time.Duration { return v.Last.Sub(v.First) }

// Rate returns the count in each second, or in all if that took less than a second.
func (v *Evidence) Rate() float64 { return float64(v.Count) / max(v.Span().Seconds(), 1) }

// Period is a time with a beginning, and an end unless it still lasts.
type Period struct{ From, To time.Time }

// Until returns the end of the period, or now if it still lasts.
func (p Period) Until(now time.Time) time.Time {
	if p.To.IsZero() {
		return now
	}
	return p.To
}

// Length returns how long the period has lasted.
func (p Period) Length(now time.Time) time.Duration { return p.Until(now).Sub(p.From) }

// keepLast appends to a history, and drops its older half when it has a number of entries.
func keepLast[T any](history []T, v T, most int) []T {
	if len(history) >= most {
		history = slices.Delete(history, 0, most/2)
	}
	return append(history, v)
}

// MaxListed is the length of the short lists of names.
const MaxListed = 16

// remember adds a name to a short list, unless it is empty or there already.
func remember[T comparable](list []T, v T) []T {
	var zero T
	if v == zero || len(list) >= MaxListed || slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}
