package sim_test

import (
	"flag"
	"fmt"
	"runtime/debug"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/sim"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
)

const lawLength = 2 * time.Hour

var (
	firstSeed = flag.Uint64("lawseed", 1, "the first seed of the flows for which the laws must hold")
	seeds     = flag.Uint64("lawseeds", 0, "the number of these seeds (default 1)")
)

// world has the flows of a seed, which its laws share.
type world struct {
	*testing.T
	lab   *sim.Lab
	seed  uint64
	flows map[uint64]*sim.Flow // by their numbers
}

func newLab(t *testing.T) *sim.Lab {
	former := debug.SetGCPercent(400) // the heap is small, and collecting it would take a fifth of the time
	t.Cleanup(func() { debug.SetGCPercent(former) })
	return sim.NewLab()
}

// Each law is a subtest for each seed, such as TestEachSeed/Scale/4.
func TestEachSeed(t *testing.T) {
	laws := []struct {
		name  string
		check func(*world)
	}{
		{"CheckAndNewWatch", lawAgreementOfCheckAndNewWatch},
		{"AgreementOnStops", lawAgreementOnStops},
		{"Independence", lawIndependence},
		{"IndependenceOfAWatch", lawIndependenceOfAWatch},
		{"Persistence", lawPersistence},
		{"WatchKnowsWhatACheckKnows", lawWatchKnowsWhatACheckKnows},
		{"Scale", lawScale},
		{"Honesty", lawHonesty},
		{"OneAnswer", lawOneAnswer},
		{"WholeLife", lawWholeLife},
	}
	lab := newLab(t)
	for i := range max(*seeds, 1) {
		w := &world{lab: lab, seed: *firstSeed + i, flows: map[uint64]*sim.Flow{}}
		for _, law := range laws {
			t.Run(fmt.Sprintf("%s/%d", law.name, w.seed), func(t *testing.T) {
				w.T = t
				law.check(w)
			})
		}
	}
}

// draw returns the first n flows for which a condition holds, or a twentieth as many in the quick size.
func (w *world) draw(n int, holds func(*sim.Flow) bool) []*sim.Flow {
	return w.drawOf(n, func(*sim.Plan) bool { return true }, holds)
}

// drawOf is like draw, but only runs the plans that fit, which saves time.
func (w *world) drawOf(n int, fits func(*sim.Plan) bool, holds func(*sim.Flow) bool) (all []*sim.Flow) {
	n = testsize.Of((n+19)/20, n)
	for number := uint64(0); len(all) < n; number++ {
		plan := sim.Draw(w.seed, number, lawLength)
		if !fits(&plan) {
			continue
		}
		if w.flows[number] == nil {
			w.flows[number] = plan.Run()
		}
		if holds(w.flows[number]) {
			all = append(all, w.flows[number])
		}
	}
	return all
}

func (w *world) check(flows []*sim.Flow, c sim.Check) *report.Report {
	w.Helper()
	r, err := w.lab.Check(flows, c)
	if err != nil {
		w.Fatal(err)
	}
	return r
}

func (w *world) watch(flows []*sim.Flow, watch sim.Watch, look func(time.Duration, *report.Report)) {
	w.Helper()
	if err := w.lab.Watch(flows, watch, look); err != nil {
		w.Fatal(err)
	}
}

// The limits are what this small sample gets, with a margin. They detect a large regression; make simulate measures the rates.
func TestRates(t *testing.T) {
	trial := sim.Trial{Seed: 2, Flows: testsize.Of(3, 80), Length: lawLength, Interval: time.Minute, Sources: []sim.Source{sim.Watched, sim.Checked}}
	score, err := trial.Run(newLab(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range trial.Sources {
		r := score.Rates(s, "")
		t.Logf("%s: %+v", s, r)
		if 10*r.Named < 9*r.Faults || r.Faults == 0 || r.Needless > 3 {
			t.Errorf("%s: got %+v, want nine tenths of the faults, and at most three needless warnings", s, r)
		}
	}
}
