package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/testkit/state"
	"github.com/kscope/kscope/internal/testkit/variant"
)

// ended returns a warning about the group billing that has lasted from one second to another.
func ended(rule string, from, to int) finding.Finding {
	return finding.Finding{
		Rule: rule, Severity: finding.Warning, Subject: finding.Subject{Group: "billing"},
		First: state.At(from), Last: state.At(to), Triage: finding.Triage{State: finding.Over},
	}
}

func afterAnHour(incidents ...[]finding.Finding) [][]finding.Finding {
	return InHindsight(incidents, model.Period{From: state.At(0), To: state.At(3600)})
}

func TestLagDuringAStallIsNoIncident(t *testing.T) {
	var stall finding.Finding
	var lag []finding.Finding
	vary(t, func() {
		stall, lag = ended("stalled", 100, 400), []finding.Finding{ended("lag-growing", 100, 500)}
	}, func() any { return len(afterAnHour([]finding.Finding{stall}, lag)) }, "1", variants{
		"2: it goes on":       func() { lag[0].Triage.State = finding.Ongoing },
		"2: a short stall":    func() { stall.Last = state.At(150) },
		"2: it has an effect": func() { lag = append(lag, ended("records-deleted", 400, 500)) },
	})
}

func TestSmallLagNearAFaultIsNoIncident(t *testing.T) {
	var fault, lag finding.Finding
	vary(t, func() {
		fault, lag = ended("rebalances", 100, 200), ended("lag-growing", 210, 300)
		lag.Extent.Backlog = &finding.Backlog{Wait: 10}
	}, func() any { return len(afterAnHour([]finding.Finding{fault}, []finding.Finding{lag})) }, "1", variants{
		"2: near a notice": func() { fault.Severity = finding.Notice },
		"2: long after it": func() { fault.Last = state.At(110) },
		"2: long waits":    func() { lag.Extent.Backlog.Wait = 90 },
	})
}

func TestTimeUpToTheFirstCommitIsNoIncident(t *testing.T) {
	var f finding.Finding
	vary(t, func() {
		f = ended("no-commits", 100, 120)
		f.Severity = finding.Notice
	}, func() any { return len(afterAnHour([]finding.Finding{f})) }, "0", variants{
		"1: a warning":       func() { f.Severity = finding.Warning },
		"1: half an hour":    func() { f.Last = state.At(1900) },
		"1: still no commit": func() { f.Triage.State = finding.Ongoing },
	})
}

func TestMinorIncidentsThatRecurAreListedOnce(t *testing.T) {
	var a, b finding.Finding
	vary(t, func() {
		a, b = ended("rebalances", 100, 120), ended("rebalances", 900, 990)
		a.Severity, b.Severity = finding.Notice, finding.Notice
	}, func() any { return len(afterAnHour([]finding.Finding{a}, []finding.Finding{b})) }, "1", variants{
		"2: the first is a warning":  func() { a.Severity = finding.Warning },
		"2: the second is a warning": func() { b.Severity = finding.Warning },
		"2: another rule":            func() { b.Rule = "idle-members" },
		"2: it names records":        func() { b.Offsets = []finding.Range{{Last: 9}} },
		"2: harm":                    func() { b.Kind = finding.Harm },
		"1: folded harm":             func() { b.Kind, b.Triage.Folded = finding.Harm, true },
	})
}

func TestSeriousEffectProlongsAPastIncident(t *testing.T) {
	var effect finding.Finding
	vary(t, func() {
		effect = ended("stalled", 100, 160)
	}, func() any {
		return periodOf([]finding.Finding{ended("rebalances", 100, 110), effect}).Length(state.At(900))
	}, "1m0s", variants{
		"10s: a notice": func() { effect.Severity = finding.Notice },
		"10s: a trend":  func() { effect.Rule = "lag-growing" },
	})
}

func TestPastIncidentThatStillShowsHasNoEnd(t *testing.T) {
	var f finding.Finding
	vary(t, func() {
		f = ended("commit-back", 100, 200)
		f.Triage.State = finding.Ongoing
	}, func() any { return afterAnHour([]finding.Finding{f})[0][0].Period.End.IsZero() }, "true", variants{
		"false: an event with records": func() { f.Offsets = []finding.Range{{Last: 9}} },
		"false: a habit":               func() { f.Triage.State = finding.Usual },
	})
}

func TestBriefAbsenceIsADeployment(t *testing.T) {
	var in []finding.Finding
	vary(t, func() {
		in = []finding.Finding{ended("no-members", 100, 160)}
	}, func() any {
		head := afterAnHour(in)[0][0]
		return variant.Join(head.Severity, head.Triage.Folded)
	}, "notice false", variants{
		"notice true: a handover":       func() { in[0].Last = state.At(120) },
		"notice true: folded before":    func() { in[0].Triage.Folded = true },
		"warning false: ten minutes":    func() { in[0].Last = state.At(700) },
		"warning false: still away":     func() { in[0].Triage.State = finding.Ongoing },
		"warning false: with an effect": func() { in = append(in, ended("records-deleted", 150, 160)) },
	})
}

func TestSmallLagWithAnEffectIsNotFolded(t *testing.T) {
	var in []finding.Finding
	vary(t, func() {
		in = []finding.Finding{ended("lag-growing", 100, 160), ended("records-deleted", 150, 160)}
		in[0].Extent.Backlog = &finding.Backlog{Wait: 10}
	}, func() any { return afterAnHour(in)[0][0].Triage.Folded }, "false", variants{
		"true: alone": func() { in = in[:1] },
	})
}

func TestOneFormOfAnIncidentInPastAndPresentStays(t *testing.T) {
	var old, now finding.Finding
	vary(t, func() {
		old, now = ended("stalled", 100, 200), ended("stalled", 150, 250)
		old.Text, now.Text, old.Period.End = "past", "present", old.Last
	}, func() any {
		all, _ := WithPast([]finding.Finding{now}, [][]finding.Finding{{old}})
		return slices.Sorted(slices.Values(lists.Each(all, func(f finding.Finding) string { return f.Text })))
	}, "[present]", variants{
		"[present]: the past has no end": func() { old.Period.End = time.Time{} },
		"[past present]: two times":      func() { now.First = state.At(240) },
		"[past]: it has the whole time":  func() { now.Last = old.Last },
		"[present]: that is more severe": func() { now.Last, now.Severity = old.Last, finding.Error },
		"[past]: that is more severe":    func() { now.Severity = finding.Notice },
		"[present]: a habit":             func() { now.Severity, now.Triage.State = finding.Notice, finding.Usual },
	})
}

func TestOngoingIncidentGetsItsBeginningFromThePast(t *testing.T) {
	var old, now finding.Finding
	vary(t, func() {
		old, now = ended("stalled", 100, 200), ended("stalled", 150, 250)
		old.Triage = finding.Triage{State: finding.Ongoing, Reason: "past"}
		now.Triage = finding.Triage{State: finding.Ongoing, Reason: "present"}
	}, func() any {
		all, _ := WithPast([]finding.Finding{now}, [][]finding.Finding{{old}})
		return all[0].Triage.Reason
	}, "past", variants{
		"present: both are over":         func() { old.Triage.State, now.Triage.State = finding.Over, finding.Over },
		"present: the past is over":      func() { old.Triage.State = finding.Over },
		"present: the reason for a fold": func() { now.Triage.Folded = true },
	})
}

func TestPresentEffectReplacesOnlyItsOwnPast(t *testing.T) {
	var old finding.Finding
	vary(t, func() {
		old = ended("stalled", 50, 200)
	}, func() any {
		present := []finding.Finding{ended("throttled", 100, 200), ended("stalled", 100, 200)}
		_, rest := absorb(present, [][]finding.Finding{{old}})
		return len(rest)
	}, "0", variants{
		"1: another group": func() { old.Subject.Group = "audit" },
		"1: it was worse":  func() { old.Severity = finding.Error },
	})
}
