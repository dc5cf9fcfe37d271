package sim_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/sim"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/dev/testkit/truth"
)

// toldStories are shared by the laws, because telling them takes seconds.
var toldStories = sync.OnceValues(func() (all sim.Stories, err error) {
	for i := range max(*seeds, 1) {
		some, err := sim.TellStories(*firstSeed+i, testsize.Of(4, 100))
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

// Each of these sequences is too rare for the drawn stories of a short run.
func TestRareStories(t *testing.T) {
	const reset = "reset to the end"
	type steps map[int]string // by their seconds
	for name, c := range testsize.SampleMap(map[string]struct {
		steps  steps
		length int
	}{
		"resets are no habit":            {steps{280: sim.Slow, 490: reset, 640: reset}, 860},
		"a silence is no backlog":        {steps{210: "producer pauses", 300: sim.Slow}, 480},
		"partitions excuse no other one": {steps{120: sim.Hang, 296: sim.Crash, 453: sim.Start, 572: sim.Crash}, 780},
		"an absence excuses no hang":     {steps{180: sim.Stop, 480: sim.Start, 540: sim.Hang}, 660},
	}, 4) {
		for kind := range testsize.Of[uint64](1, 4) {
			p := sim.DrawStory(1, kind)
			p.Steps, p.Length = nil, time.Duration(c.length)*time.Second
			for _, at := range slices.Sorted(maps.Keys(c.steps)) {
				p.Steps = append(p.Steps, sim.Step{Action: c.steps[at], At: time.Duration(at) * time.Second, Length: 20 * time.Second, Deficit: 0.7})
			}
			s, err := newLab(t).Tell(p)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range s.Mistakes() {
				t.Errorf("%s (%s): %s", name, s, m)
			}
		}
	}
}
