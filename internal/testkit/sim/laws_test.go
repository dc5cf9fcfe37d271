package sim_test

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/history"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/sink/inventory"
	"github.com/kscope/kscope/internal/testkit/sim"
)

const lawLength = 2 * time.Hour

var lawSeed = flag.Uint64("lawseed", 2, "the seed of the flows for which the laws must hold")

func newLab(t *testing.T) *sim.Lab {
	if testing.Short() {
		t.Skip("the simulation takes about a second")
	}
	return sim.NewLab()
}

// draw returns the first flows for which a condition holds.
func draw(n int, holds func(*sim.Flow) bool) (all []*sim.Flow) {
	for number := uint64(0); len(all) < n; number++ {
		if f := sim.Draw(*lawSeed, number, lawLength).Run(); holds(f) {
			all = append(all, f)
		}
	}
	return all
}

// isStop reports whether a whole flow stops after its rhythm was visible, and is due well before the end.
func isStop(f *sim.Flow) bool {
	isVisible := f.Due > 0 && f.Due < f.Length-time.Hour/2 && f.ShowsRhythm(sim.Span{From: f.Length - sim.Lead, To: f.Length})
	return isVisible && (f.Fault == sim.Killed || f.Fault == sim.Hangs)
}

// isBusy reports whether a flow gets a record each second, so that its lag cannot be taken for markers.
func isBusy(f *sim.Flow) bool { return f.Rate >= 1 }

func check(t *testing.T, lab *sim.Lab, flows []*sim.Flow, c sim.Check) *report.Report {
	t.Helper()
	r, err := lab.Check(flows, c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func watch(t *testing.T, lab *sim.Lab, flows []*sim.Flow, w sim.Watch, look func(time.Duration, *report.Report)) {
	t.Helper()
	if err := lab.Watch(flows, w, look); err != nil {
		t.Fatal(err)
	}
}

func stateOf(f *sim.Flow, r *report.Report) flow.State {
	s, _ := f.StandingIn(r.Groups())
	return s.State
}

// verdictOf returns the state of a flow with the rules and severities of its warnings.
func verdictOf(f *sim.Flow, r *report.Report) string {
	return fmt.Sprint(stateOf(f, r), lists.Each(f.Warnings(r.Findings()), func(x finding.Finding) string {
		return fmt.Sprint(x.Severity, " ", x.Rule)
	}))
}

// A check and the first round of a watch have the same evidence, if they read the same history.
func TestAgreementOfCheckAndNewWatch(t *testing.T) {
	lab := newLab(t)
	for _, f := range draw(40, func(*sim.Flow) bool { return true }) {
		one, at := []*sim.Flow{f}, f.Length-time.Second
		want := stateOf(f, check(t, lab, one, sim.Check{At: at, History: one}))
		watch(t, lab, one, sim.Watch{Span: sim.Span{From: at, To: at}, Interval: time.Minute}, func(_ time.Duration, r *report.Report) {
			if got := stateOf(f, r); got != want {
				t.Errorf("flow %d: a watch has %q, and a check %q", f.Number, got, want)
			}
		})
	}
}

func TestAgreementOnStops(t *testing.T) {
	lab, flows := newLab(t), draw(12, isStop)
	watched, end := map[*sim.Flow]flow.State{}, sim.Lead+lawLength
	watch(t, lab, flows, sim.Watch{Span: sim.Span{From: sim.Lead, To: end}, Interval: time.Minute}, func(at time.Duration, r *report.Report) {
		for _, f := range flows {
			if at == end {
				watched[f] = stateOf(f, r)
			}
		}
	})
	plain, since := check(t, lab, flows, sim.Check{At: end, History: flows}), check(t, lab, flows, sim.Check{At: end, History: flows, Since: true})
	for _, f := range flows {
		captured, err := lab.Capture(f, sim.Span{From: end - sim.Lead, To: end})
		got := []flow.State{stateOf(f, plain), watched[f], stateOf(f, since), stateOf(f, captured)}
		if err != nil || slices.ContainsFunc(got, func(s flow.State) bool { return s != flow.Stopped }) {
			t.Errorf("flow %d: a check, a watch, --since and traffic have %q (%v)", f.Number, got, err)
		}
	}
}

func TestIndependence(t *testing.T) {
	const subjects = 8
	lab, flows := newLab(t), draw(subjects, func(*sim.Flow) bool { return true })
	others := draw(20, func(f *sim.Flow) bool { return f.Number >= subjects && f.Fault == sim.Healthy })
	for _, f := range flows {
		one := []*sim.Flow{f}
		for _, c := range []sim.Check{{At: f.Length}, {At: f.Length, History: one}, {At: f.Length, History: one, Since: true}} {
			alone, among := verdictOf(f, check(t, lab, one, c)), verdictOf(f, check(t, lab, append(one, others...), c))
			if alone != among {
				t.Errorf("flow %d (history %t, since %t): %s alone, but %s among others", f.Number, c.History != nil, c.Since, alone, among)
			}
		}
	}
}

// A flow that is too slow does catch up in the first silence of its producer, so it must have steady traffic here.
func TestPersistence(t *testing.T) {
	lab := newLab(t)
	goesOn := func(f *sim.Flow) bool {
		return f.Due > 0 && (f.Deficit == 0 || isBusy(f) && f.Silence.Period+f.Burst.Period == 0) && f.ShowsRhythm(sim.Span{To: f.Length})
	}
	flows := draw(40, goesOn)
	incidents := map[*sim.Flow]int{}
	worst, ended := map[*sim.Flow]finding.Severity{}, map[*sim.Flow]bool{}
	w := sim.Watch{Span: sim.Span{From: sim.Lead, To: sim.Lead + lawLength}, Interval: time.Minute, Seed: *lawSeed}
	watch(t, lab, flows, w, func(at time.Duration, r *report.Report) {
		found := r.Findings()
		changes, _ := r.Changes()
		for _, f := range lists.Where(flows, func(f *sim.Flow) bool { return at >= f.Due && !ended[f] }) {
			severity := finding.Notice
			for _, x := range f.Warnings(found) {
				severity = max(severity, x.Severity)
			}
			isNewAlert := false
			for _, c := range changes {
				if c.Event != finding.Ends && len(f.Warnings([]finding.Finding{c.Finding})) > 0 {
					incidents[f] = cmp.Or(incidents[f], c.Incident)
					isNewAlert = isNewAlert || c.Incident != incidents[f]
				}
			}
			if ended[f] = severity < worst[f] || isNewAlert; ended[f] {
				t.Errorf("flow %d (%s) at %v: %v after %v; new alert: %t", f.Number, f.Fault, at, severity, worst[f], isNewAlert)
			}
			worst[f] = severity
		}
	})
}

func TestIndependenceOfAWatch(t *testing.T) {
	const subjects = 6
	lab, flows := newLab(t), draw(subjects, func(f *sim.Flow) bool { return f.Due > 0 })
	others := draw(15, func(f *sim.Flow) bool { return f.Fault == sim.Healthy })
	verdicts := func(watched []*sim.Flow) (all []string) {
		w := sim.Watch{Span: sim.Span{From: sim.Lead, To: sim.Lead + lawLength}, Interval: 2 * time.Minute}
		watch(t, lab, watched, w, func(at time.Duration, r *report.Report) {
			all = append(all, fmt.Sprint(at, lists.Each(flows, func(f *sim.Flow) string { return verdictOf(f, r) })))
		})
		return all
	}
	few, many := verdicts(flows), verdicts(slices.Concat(flows, others))
	for i := range few {
		if few[i] != many[i] {
			t.Fatalf("among few: %s\namong many: %s", few[i], many[i])
		}
	}
}

// A check can know less about a decline, because its history has few lookups.
func TestWatchKnowsWhatACheckKnows(t *testing.T) {
	lab, end := newLab(t), sim.Lead+lawLength
	flows := draw(30, func(f *sim.Flow) bool { return f.Due > 0 && f.ShowsRhythm(sim.Span{To: f.Length}) })
	checked := check(t, lab, flows, sim.Check{At: end, History: flows}).Findings()
	watch(t, lab, flows, sim.Watch{Span: sim.Span{From: sim.Lead, To: end}, Interval: time.Minute}, func(at time.Duration, r *report.Report) {
		for _, f := range flows {
			if at == end && len(f.Warnings(checked)) > 0 && len(f.Warnings(r.Findings())) == 0 {
				t.Errorf("flow %d (%s): only the check warns; the watch has %s", f.Number, f.Fault, verdictOf(f, r))
			}
		}
	})
}

func TestScale(t *testing.T) {
	const factor, interval = 60, time.Minute
	lab := newLab(t)
	// A stop depends on the pauses between commits, so these must exceed the tolerance at both speeds.
	isSlow := func(f *sim.Flow) bool {
		return max(f.Interval, f.Period) > 5*flow.Default && f.Replay == 0 && isBusy(f)
	}
	for _, f := range draw(6, isSlow) {
		states := func(f *sim.Flow, interval time.Duration) (all []flow.State) {
			w := sim.Watch{Span: sim.Span{From: f.Length / 2, To: f.Length}, Interval: interval, NoHistory: true}
			watch(t, lab, []*sim.Flow{f}, w, func(_ time.Duration, r *report.Report) { all = append(all, stateOf(f, r)) })
			return all
		}
		rhythm, ok := f.RhythmAt(f.Length / 2)
		fast, slow := states(f, interval), states(f.Slower(factor), factor*interval)
		for i := int((rhythm-f.Length/2)/interval) + 1; ok && i < len(fast); i++ {
			if ok = fast[i] == slow[i]; !ok {
				t.Errorf("flow %d in round %d: %q, but %q if it is slower", f.Number, i, fast[i], slow[i])
			}
		}
	}
}

// The law only holds for busy flows. Without further evidence, the judge takes a lag of up to two offsets for markers.
func TestHonesty(t *testing.T) {
	const blur = 15 * time.Second
	lab, flows, at := newLab(t), draw(40, isBusy), sim.Lead+lawLength
	for _, c := range []sim.Check{{At: at, NoBacklogs: true}, {At: at}, {At: at, History: flows, NoBacklogs: true}, {At: at, History: flows}} {
		groups := check(t, lab, flows, c).Groups()
		for _, f := range flows {
			if s, ok := f.StandingIn(groups); ok && !s.AtLeast && s.Wait < f.Wait(at)/2-blur {
				t.Errorf("flow %d (history %t, backlogs %t): got a wait of %v, want %v", f.Number, c.History != nil, !c.NoBacklogs, s.Wait, f.Wait(at))
			}
		}
	}
}

// All outputs copy the figures of the judge.
func TestOneAnswer(t *testing.T) {
	lab, flows := newLab(t), draw(30, func(f *sim.Flow) bool { return f.Due > 0 })
	r := check(t, lab, flows, sim.Check{At: sim.Lead + lawLength, History: flows, Since: true})
	found, courses := r.Findings(), r.History().Groups
	rows := inventory.GroupsOf(r, found)
	for _, f := range flows {
		s, ok := f.StandingIn(r.Groups())
		if !ok {
			continue
		}
		row := rows[slices.IndexFunc(rows, func(g *inventory.Group) bool { return g.Name == f.Group() })]
		if row.Status.State != s.State || row.Records != nil && row.Wait != s.Wait {
			t.Errorf("flow %d: its row has %q and %v, and the judge %q and %v", f.Number, row.Status.State, row.Wait, s.State, s.Wait)
		}
		i := slices.IndexFunc(courses, func(c history.Course) bool { return c.Group == f.Group() })
		if i >= 0 && row.Records != nil && courses[i].Peak < *row.Records {
			t.Errorf("flow %d: its highest lag is %d, and its lag %d", f.Number, courses[i].Peak, *row.Records)
		}
		for _, x := range lists.Where(f.Warnings(found), func(x finding.Finding) bool { return x.IsState && x.Triage.State != finding.Over }) {
			if s.State == flow.KeepsUp {
				t.Errorf("flow %d keeps up, but %s goes on", f.Number, x.Rule)
			}
			if s.State >= flow.FallsBehind && x.Period.Start.After(s.Since) {
				t.Errorf("flow %d has been in its state since %v, but %s began at %v", f.Number, s.Since, x.Rule, x.Period.Start)
			}
		}
	}
}

// From before a stop until after its repair, there is one incident, and it ends with the rule that has explained it.
func TestWholeLife(t *testing.T) {
	isSteady := func(f *sim.Flow) bool { return f.Silence.Period+f.Burst.Period == 0 && f.Peak <= flow.Default }
	isRepairable := func(f *sim.Flow) bool {
		return isStop(f) && isBusy(f) && isSteady(f) && f.Life == sim.Service && f.Members > 0 && f.Due < f.Length-time.Hour
	}
	lab := newLab(t)
	for _, broken := range draw(10, isRepairable) {
		plan := broken.Plan
		plan.Repair = sim.Span{From: broken.Due, To: broken.Due + flow.Default/2}
		f := plan.Run()
		var before string
		var events []finding.Change
		catchesUp := false
		w := sim.Watch{Span: sim.Span{From: f.Onset - 2*flow.Default, To: f.Length}, Interval: flow.Strict, Seed: *lawSeed}
		watch(t, lab, []*sim.Flow{f}, w, func(at time.Duration, r *report.Report) {
			if found := f.Warnings(r.Findings()); at < plan.Repair.From && found != nil {
				before = found[0].Rule
			}
			catchesUp = stateOf(f, r) == flow.CatchesUp
			changes, _ := r.Changes()
			events = append(events, lists.Where(changes, func(c finding.Change) bool { return c.Severity > finding.Notice })...)
		})
		story := lists.Each(events, func(c finding.Change) string { return fmt.Sprint(c.Incident, " ", c.Event, " ", c.Rule) })
		isOther := func(c finding.Change) bool { return c.Incident != events[0].Incident || c.Rule == "lag-growing" }
		isEnd := func(c finding.Change) bool { return c.Event == finding.Ends && c.Rule == before }
		if slices.ContainsFunc(events, isOther) || !slices.ContainsFunc(events, isEnd) && !catchesUp {
			t.Errorf("flow %d (%s, explained by %s) has the events %q", f.Number, f.Fault, before, story)
		}
	}
}

// The limits are what this small sample gets, with a margin. They detect a large regression; make simulate measures the rates.
func TestRates(t *testing.T) {
	trial := sim.Trial{Seed: *lawSeed, Flows: 40, Length: 2 * time.Hour, Interval: time.Minute, Sources: []sim.Source{sim.Watched, sim.Checked}}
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
