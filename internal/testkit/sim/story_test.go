package sim_test

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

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

// Most stories in which brokers fail too are told right, and none lacks the harm or invents an outage.
func TestStoriesWithOutages(t *testing.T) {
	newLab(t)
	all, err := sim.TellStories(*firstSeed, 60, sim.WithCluster)
	if err != nil {
		t.Fatal(err)
	}
	wrong := lists.Where(all, func(s *sim.Story) bool { return s.Mistakes() != nil })
	if len(wrong) > 4 {
		t.Errorf("%d of %d stories are wrong", len(wrong), len(all))
	}
	for _, s := range wrong {
		for _, m := range s.Mistakes() {
			if strings.HasSuffix(m.Kind, " untold") || strings.HasSuffix(m.Kind, " invented") {
				t.Errorf("-cluster -seed %d -story %d: %s: %s", s.Seed, s.Number, s, m)
			}
		}
	}
}

// Each of these drawn stories has an overlap that a short run lacks.
func TestRareStoriesWithOutages(t *testing.T) {
	for name, c := range map[string]struct{ seed, number uint64 }{
		"repeated commits begin before the joins of other groups":   {90417, 146},
		"partitions with one replica fail in turn":                  {21, 280},
		"a pause begins with the first of two brokers":              {21, 334},
		"one group seems to go on in an outage":                     {22, 25},
		"a bystander resumes with the named group":                  {22, 622},
		"a member leaves just after an outage":                      {21, 883},
		"a member joins while kscope lacks a permission":            {21, 89},
		"a hang begins before two brokers fail":                     {22, 243},
		"a check at the end of an outage cannot date any record":    {23, 694},
		"a crash loop is older than the move of its coordinator":    {23, 312},
		"a slow group is moved back":                                {21, 83},
		"a group meets the next pill soon after a skip":             {23, 133},
		"a group stays one record behind because it cannot commit":  {21, 499},
		"a writer stays down after an outage, and copies old times": {22, 71},
		"two stops of a steady group are no habit":                  {61129, 189},
		"a stop resembles one that a new member has ended":          {61129, 828},
		"a retry of commits follows a long pause":                   {61129, 49},
		"a producer retries with its old timestamps":                {61129, 883},
		"a group is only listed after the outage":                   {61129, 738},
		"retention deletes the records of a new partition":          {32, 429},
		"a pill outlasts the history of the members":                {32, 463},
		"a check follows the skip of a pill in a share group":       {33, 674},
		"an outage ends during a check":                             {33, 37},
		"an outage covers most of a stop at a pill":                 {33, 539},
		"the producer of a slow group pauses":                       {33, 387},
		"a broker fails while kscope has no link":                   {34, 722},
		"a slow group has just come out of an outage":               {34, 372},
		"a watch begins in a crash loop":                            {35, 309},
		"members return just after a move":                          {81517, 707},
		"retention passes an offset that kscope may not read":       {81517, 688},
		"a partition with one replica fails without an election":    {70423, 835},
		"an odd record arrives when an outage stops the commits":    {70423, 729},
		"one commit after a restart shows no decline":               {31, 853},
	} {
		s, err := newLab(t).Tell(sim.DrawStory(c.seed, c.number, sim.WithCluster))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range s.Mistakes() {
			t.Errorf("%s (-cluster -seed %d -story %d): %s", name, c.seed, c.number, m)
		}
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
	for name, c := range map[string]struct {
		steps  steps
		length int
	}{
		"resets are no habit":            {steps{280: sim.Slow, 490: reset, 640: reset}, 860},
		"a silence is no backlog":        {steps{210: "producer pauses", 300: sim.Slow}, 480},
		"partitions excuse no other one": {steps{120: sim.Hang, 296: sim.Crash, 453: sim.Start, 572: sim.Crash}, 780},
		"an absence excuses no hang":     {steps{180: sim.Stop, 480: sim.Start, 540: sim.Hang}, 660},
	} {
		for kind := range uint64(4) {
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
