package profiles

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// pacing returns the milliseconds between a record and the next one.
type pacing func(r *rand.Rand, i int) float64

func timer(r *rand.Rand, _ int) float64     { return 1000 + 3*r.Float64() }
func customers(r *rand.Rand, _ int) float64 { return 1000 * r.ExpFloat64() }
func crowd(r *rand.Rand, _ int) float64     { return 100 * r.ExpFloat64() }
func rhythm(r *rand.Rand, i int) float64    { return customers(r, i) * (1 + 0.8*math.Sin(float64(i)/60)) }

// times returns the timestamps of 400 records from some milliseconds after a common beginning.
func (p pacing) times(r *rand.Rand, at float64) (all []int64) {
	for i := range 400 {
		all = append(all, now-900e3+int64(at))
		at += p(r, i)
	}
	return all
}

// isToldAsFlow reports whether the profile of a topic claims that its records arrive in another one. Both have the same ids.
func isToldAsFlow(first, second []int64) bool {
	topicAt := func(times []int64) *madeTopic {
		ordered := slices.Sorted(slices.Values(times))
		ids := make([]int, len(times))
		for i := range ids {
			ids[i] = i
		}
		slices.SortStableFunc(ids, func(a, b int) int { return int(times[a] - times[b]) })
		return eachSecond(int64(len(times)), func(i int64, m *message) {
			m.millis, m.key, m.value = ordered[i], fmt.Appendf(nil, "k-%d", ids[i]), []byte("{}")
		})
	}
	c := clusterWith(topicAt(first))
	c.topics["baskets"] = topicAt(second)
	l := c.profileOf().Links[0]
	return l.Followed > 0 && !l.MayBeChance
}

func TestTheSamePaceIsNoEvidenceOfAFlow(t *testing.T) {
	for name, p := range map[string]pacing{"timer": timer, "customers": customers, "crowd": crowd, "rhythm": rhythm} {
		for seed := range testsize.Of[uint64](12, 50) {
			r := rand.New(rand.NewPCG(seed, 1))
			if isToldAsFlow(p.times(r, 0), p.times(r, 30e3*r.Float64())) {
				t.Errorf("%s, seed %d: unrelated topics are told as a flow", name, seed)
			}
		}
	}
}

func TestRepeatedPausesAreEvidenceOfAFlow(t *testing.T) {
	for name, c := range map[string]struct {
		pacing
		jitter int64 // of the delay, in milliseconds
	}{"a quick consumer": {customers, 50}, "a slow one": {customers, 2000}, "parallel workers": {crowd, 200}} {
		for seed := range uint64(50) {
			r := rand.New(rand.NewPCG(seed, 2))
			first := c.times(r, 0)
			if !isToldAsFlow(first, lists.Map(first, func(at int64) int64 { return at + 5000 + r.Int64N(c.jitter) })) {
				t.Errorf("%s, seed %d: the flow is not told", name, seed)
			}
		}
	}
}
