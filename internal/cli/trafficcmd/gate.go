package trafficcmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/gate"
	"github.com/kscope/kscope/internal/diagnosis/incident"
	"github.com/kscope/kscope/internal/junit"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/term"
)

// gateFlags let findings fail a build.
type gateFlags struct {
	focusFlags
	failOn string
	junit  string

	gate gate.Gate
	name string // of the command
}

// severities are the values of --fail-on, in the order of finding.Severity.
func severities() []string { return []string{"notice", "warning", "error"} }

func (f *gateFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.failOn, "fail-on", "", "exit with 1 for a finding of this `severity` or worse (error, warning or notice), or if traffic is missing or unreadable")
	f.focusFlags.add(cmd)
	flags.StringVar(&f.junit, "junit", "", "write the findings to `file` as JUnit XML")
	env.Complete(cmd, "fail-on", severities())
	f.name = cmd.Name()
}

func (f *gateFlags) given() bool { return f.needsEnd() || f.focusFlags.given() }

func (f *gateFlags) needsEnd() bool { return f.failOn != "" || f.junit != "" }

// apply checks the flags, and adds the rules to a pipeline. Others are files that the command uses.
func (f *gateFlags) apply(p *pipeline, others ...string) error {
	if !f.needsEnd() {
		return f.focusFlags.apply(p)
	}
	least := cmp.Or(f.failOn, "error")
	if err := env.OneOf("--fail-on", least, severities()); err != nil {
		return err
	}
	f.gate.Least = finding.Severity(slices.Index(severities(), least))
	p.diagnosis().Window = 0 // no finding is too old
	if err := f.focusFlags.apply(p); err != nil {
		return err
	}
	return reserveJUnit(p, f.junit, f.name, others...)
}

// reserveJUnit writes a failure to a file, unless its name is "". So a long run is not wasted on a wrong path,
// and one that is killed does not leave an earlier result. Others are files that the command uses.
func reserveJUnit(p *pipeline, name, command string, others ...string) error {
	if name != "" && (p.reads(name, others) || slices.Contains(others, name)) {
		return fmt.Errorf("--junit %s: the file has another use here; choose another name", name)
	}
	return writeJUnit(name, command, (&gate.Verdict{Blind: []string{"kscope has not finished"}}).Cases())
}

// writeJUnit writes the cases of a command to a file, unless its name is "".
func writeJUnit(name, command string, cases []junit.Case) error {
	if name == "" {
		return nil
	}
	file, err := os.Create(name)
	if err == nil {
		err = errors.Join(junit.Write(file, "kscope "+command, "kscope."+command, cases), file.Close())
	}
	if err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	return nil
}

// judge returns the error of a command, given its error without the flags. That is ErrDamage for findings
// that are errors.
func (f *gateFlags) judge(p *pipeline, usual error) error {
	if !f.given() {
		return usual
	}
	whole := p.report.Verdict()
	blind, hasFailed := whole.Gaps, usual != nil && !errors.Is(usual, env.ErrDamage)
	if hasFailed {
		blind = append(blind, usual.Error())
	}
	v := f.gate.Judge(p.report.Decisive(), blind)
	p.app.noteUnused(p.report)
	f.maxLag.noteUnused(p.app, p.report)
	if n := len(v.Allowed); n > 0 && f.baselines == nil {
		p.app.Note("%s allowed", prose.CountOf(n, "finding is", "findings are"))
	}
	err := writeJUnit(f.junit, f.name, v.Cases())
	switch {
	case hasFailed || err != nil:
		return cmp.Or(err, usual)
	case f.failOn == "" && v.Failed != nil:
		return usual
	case f.failOn == "":
		return nil
	case v.Answer() == finding.Fine:
		for _, clause := range whole.Pending {
			p.app.Tell(fmt.Sprintf("kscope: nothing has failed (--fail-on %s), but %s", f.failOn, term.OneLine(clause)))
		}
		return nil
	}
	f.tell(p.app, v)
	return env.ErrDamage
}

// tell says why the build fails.
func (f *gateFlags) tell(a *app, v gate.Verdict) {
	const most = 5
	for _, reason := range v.Blind {
		a.Tell(fmt.Sprintf("kscope: failed (--fail-on %s): %s", f.failOn, reason))
	}
	var words []string
	for i := range v.Failed {
		word := prose.Visible(prose.Command("--allow", incident.Narrowest(&v.Failed[i]).String()))
		if len(words) < most && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	if words != nil {
		expected := term.OneLine(strings.Join(words, " "))
		a.Tell(fmt.Sprintf("kscope: failed (--fail-on %s): %s; if expected, add %s", f.failOn, prose.Count(len(v.Failed), "finding"), expected))
	}
}
