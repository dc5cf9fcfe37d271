package incident

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

func TestPastFormOfEffectIsListedOnce(t *testing.T) {
	during := func(rule, cause string, from, to int64) finding.Finding {
		f := finding.Finding{Rule: rule, EffectOf: cause, Severity: finding.Warning, First: time.Unix(from, 0), Last: time.Unix(to, 0)}
		f.Subject.Group = "billing"
		return f
	}
	for end, want := range map[int64]int{50: 3, 200: 2} {
		present := []finding.Finding{during("throttled", "", 100, 200), during("stalled", "throttled", 100, 200)}
		if all, _ := WithPast(present, [][]finding.Finding{{during("stalled", "", 10, end)}}); len(all) != want {
			t.Errorf("with a stall until %d: got %v, want %d findings", end, all, want)
		}
	}
}

func TestPresentCauseExplainsPastLag(t *testing.T) {
	for name, change := range map[string]func(old, present *finding.Finding){
		"linked":        func(_, _ *finding.Finding) {},
		"over":          func(old, _ *finding.Finding) { old.Triage.State = finding.Over },
		"another group": func(old, _ *finding.Finding) { old.Subject.Group = "audit" },
		"no group":      func(old, present *finding.Finding) { old.Subject.Group, present.Subject.Group = "", "" },
		"no cause":      func(_, present *finding.Finding) { present.Rule = "mixed-releases" },
		"a notice":      func(_, present *finding.Finding) { present.Severity = finding.Notice },
	} {
		old := finding.Finding{Rule: "lag-growing", Severity: finding.Warning, Subject: finding.Subject{Group: "billing"}}
		old.Triage.State = finding.Ongoing
		present := old
		present.Rule, present.Remedy = "throttled", "Raise the quota."
		change(&old, &present)
		all, _ := WithPast([]finding.Finding{present}, [][]finding.Finding{{old}})
		if isLinked := all[1].EffectOf != "" && all[1].Remedy == present.Remedy; isLinked != (name == "linked") {
			t.Errorf("%s: got %+v", name, all)
		}
	}
}

func TestBriefPastLagIsFolded(t *testing.T) {
	for _, c := range []struct {
		rule  string
		state finding.State
		wait  float64
		want  bool
	}{
		{"lag-growing", finding.Over, 16, true},
		{"lag-growing", finding.Over, 30, false},
		{"lag-growing", finding.Ongoing, 16, false},
		{"stalled", finding.Over, 16, false},
	} {
		f := finding.Finding{Rule: c.rule, Severity: finding.Warning, First: time.Unix(10, 0), Last: time.Unix(300, 0)}
		f.Subject.Group, f.Triage.State, f.Extent.Backlog = "billing", c.state, &finding.Backlog{Wait: c.wait}
		got := InHindsight([][]finding.Finding{{f}}, model.Period{From: time.Unix(0, 0), To: time.Unix(900, 0)})[0][0]
		if got.Triage.Folded != c.want || (got.Severity == finding.Notice) != c.want {
			t.Errorf("%v: got %+v", c, got)
		}
	}
}

func TestPresentFormKeepsPastEffects(t *testing.T) {
	head := finding.Finding{Rule: "commit-back", Severity: finding.Warning, Last: time.Unix(9, 0)}
	head.Subject.Group = "billing"
	effect, usual := head, head
	effect.Rule, effect.EffectOf = "lag-growing", head.Rule
	usual.Severity, usual.Triage.State = finding.Notice, finding.Usual
	for _, c := range []struct {
		present []finding.Finding
		want    int
	}{{[]finding.Finding{head}, 2}, {[]finding.Finding{head, effect}, 2}, {[]finding.Finding{usual}, 1}} {
		if all, _ := WithPast(c.present, [][]finding.Finding{{head, effect}}); len(all) != c.want {
			t.Errorf("with %v: got %v, want %d findings", c.present, all, c.want)
		}
	}
}
