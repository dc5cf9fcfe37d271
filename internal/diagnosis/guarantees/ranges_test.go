package guarantees

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// bits returns a set of small offsets as a number.
func bits(t *testing.T, s Ranges) (all uint64) {
	t.Helper()
	for i, r := range s {
		if r.Len() == 0 || i > 0 && s[i-1].To >= r.From {
			t.Fatalf("%v has an empty range, or ranges that touch", s)
		}
		all |= 1<<r.To - 1<<r.From
	}
	return all
}

func TestRangesAreSets(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	random := func() (s Ranges, want uint64) {
		for range rng.IntN(6) {
			from := rng.Int64N(50)
			r, before := Range{from, from + rng.Int64N(10)}, s.Len()
			added := s.add(r)
			want |= 1<<r.To - 1<<r.From
			if bits(t, s) != want || added != s.Len()-before {
				t.Fatalf("%v after adding %v, of which %d were new", s, r, added)
			}
		}
		return s, want
	}
	for range 2000 {
		a, inA := random()
		b, inB := random()
		if got := a.without(b); bits(t, got) != inA&^inB {
			t.Fatalf("%v without %v is %v", a, b, got)
		}
		if got := a.both(b); bits(t, got) != inA&inB {
			t.Fatalf("%v and %v have %v in common", a, b, got)
		}
		if offset := rng.Int64N(60); a.Has(offset) != (inA>>offset&1 == 1) {
			t.Fatalf("%v and offset %d", a, offset)
		}
	}
}

func TestFullSetsKeepTheirEnd(t *testing.T) {
	var s Ranges
	for i := range int64(10 * maxRanges) {
		s.extend(Range{2 * i, 2*i + 1})
	}
	if len(s) > maxRanges || !slices.Contains(s, Range{20*maxRanges - 2, 20*maxRanges - 1}) {
		t.Errorf("%d ranges up to %d", len(s), s.End())
	}
}
