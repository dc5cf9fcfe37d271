package sim_test

import (
	"cmp"
	"strings"
	"sync"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/testkit/sim"
	"github.com/kscope/kscope/internal/testkit/testsize"
	"github.com/kscope/kscope/internal/testkit/truth"
)

// toldStories are shared by the laws, because telling them takes seconds.
var toldStories = sync.OnceValues(func() (all sim.Stories, err error) {
	for i := range cmp.Or(*seeds, testsize.Of[uint64](1, 3)) {
		some, err := sim.TellStories(*firstSeed+i, 100)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
})

func stories(t *testing.T) sim.Stories {
	t.Helper()
	newLab(t)
	all, err := toldStories()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// At least 99 of 100 stories are told right, and no mistake would make a user act wrongly.
func TestLawTruth(t *testing.T) {
	all := stories(t)
	wrong := lists.Where(all, func(s *sim.Story) bool { return s.Mistakes() != nil })
	misleading := lists.Where(wrong, (*sim.Story).Misleads)
	if 100*len(wrong) > len(all) || misleading != nil {
		t.Errorf("%d of %d stories are wrong, and %d of these mislead", len(wrong), len(all), len(misleading))
	}
	for _, s := range wrong {
		t.Logf("-seed %d -story %d: %s: %s", s.Seed, s.Number, s, s.Mistakes()[0])
	}
}

func checkLaw(t *testing.T, violations func(*sim.Story) []truth.Mistake) {
	t.Helper()
	for _, s := range stories(t) {
		if all := lists.Map(violations(s), func(m truth.Mistake) string { return m.Text }); len(all) > 0 {
			t.Errorf("-seed %d -story %d: %s:\n%s", s.Seed, s.Number, s, strings.Join(all, "\n"))
		}
	}
}

// An episode that has ended is the same in every longer history.
func TestLawFinal(t *testing.T) {
	checkLaw(t, func(s *sim.Story) []truth.Mistake { return s.Revisions })
}

// All views agree on an episode that has ended, within their bounds.
func TestLawOneStory(t *testing.T) {
	checkLaw(t, func(s *sim.Story) []truth.Mistake { return s.Disagreements })
}
