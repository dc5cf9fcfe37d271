package rules_test

import (
	"flag"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/testkit/golden"
	"github.com/kscope/kscope/view"
)

var formsFile = flag.String("forms", "", "write each different short form that the selected tests have found to this `file`")

// shortForm is an incident as the short form prints it.
type shortForm struct {
	rule, kind string
	severity   finding.Severity
	isAlone    bool // it has no cause or effect
	text       string
}

// shortForms has the first one of each kind that the tests have found.
var shortForms struct {
	sync.Mutex
	all []shortForm
}

// noteShortForms keeps the short forms of some findings, as incidents and each on its own.
func noteShortForms(all []finding.Finding) {
	shortForms.Lock()
	defer shortForms.Unlock()
	incidents := finding.Incidents(all)
	for _, f := range all {
		incidents = append(incidents, finding.Incident{Finding: f})
	}
	for _, in := range incidents {
		kind := []string{in.Rule, in.Cause, in.Severity.String(), in.Because}
		for _, reason := range in.Why {
			kind = append(kind, reason.Text)
		}
		if len(in.Causes) > 0 {
			kind = []string{in.Rule, in.Causes[len(in.Causes)-1].Rule}
		}
		if in.Triage.State == finding.Over {
			kind = append(kind, "over")
		}
		form := shortForm{rule: in.Rule, kind: strings.Join(kind, "/"), severity: in.Severity, isAlone: in.EffectOf == ""}
		if !slices.ContainsFunc(shortForms.all, func(o shortForm) bool { return o.kind == form.kind }) {
			form.text = printShort(in)
			shortForms.all = append(shortForms.all, form)
		}
	}
}

func printShort(in finding.Incident) string {
	var text strings.Builder
	p := finding.NewPrinter(&text, view.Options{Width: finding.ShortWidth})
	p.Short([]finding.Incident{in})
	_ = p.Flush() // a Builder has no errors
	return text.String()
}

// TestShortForms uses the findings of the other tests, like TestEveryCaseHasAScene. The golden file has the first
// and most severe finding of each rule. To read all kinds of findings in some scenes:
//
//	go test -short ./internal/diagnosis/rules -run 'TestScenes/^stalled|TestShortForms' -forms forms.txt
func TestShortForms(t *testing.T) {
	t.Parallel()
	shortForms.Lock()
	defer shortForms.Unlock()
	all := slices.Clone(shortForms.all)
	slices.SortStableFunc(all, func(a, b shortForm) int { return strings.Compare(a.rule, b.rule) })
	var texts []string
	for _, form := range all {
		if texts = append(texts, form.text); strings.Contains(form.text, "%!") {
			t.Errorf("a format does not fit its arguments:\n%s", form.text)
		}
	}
	if *formsFile != "" {
		if err := os.WriteFile(*formsFile, []byte(strings.Join(texts, "\n")), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if flag.Lookup("test.run").Value.String()+flag.Lookup("test.skip").Value.String() != "" {
		t.Skip("it needs all other tests of the package")
	}
	texts = nil
	for _, rule := range report.Descriptions() {
		if form, ok := typicalForm(all, rule.Name); ok {
			texts = append(texts, form.text)
		} else {
			t.Logf("no test of this package has a finding of %s", rule.Name)
		}
	}
	golden.File(t, "testdata/short.txt", []byte(strings.Join(texts, "\n")))
}

// typicalForm returns the first of the most severe forms of a rule. It prefers one that is no effect.
func typicalForm(all []shortForm, rule string) (best shortForm, ok bool) {
	for _, form := range all {
		isBetter := form.severity > best.severity || form.severity == best.severity && form.isAlone && !best.isAlone
		if form.rule == rule && (!ok || isBetter) {
			best, ok = form, true
		}
	}
	return best, ok
}
