package trafficcmd

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/sink/lagtable"
	"github.com/kscope/kscope/internal/term"
)

// addForms adds the flags --explain and --all to a command that prints findings.
func (a *app) addForms(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.explains, "explain", false, env.ExplainUsage)
	cmd.Flags().BoolVar(&a.showsAll, "all", false, "like --explain, with summarized findings in full, and the reasons for each severity")
}

// isLong reports whether the user has asked for the long form of findings.
func (a *app) isLong() bool { return a.explains || a.showsAll }

// print writes the result of the rules for people.
func (p *pipeline) print(to *term.Screen) error {
	if p.app.isLong() {
		return p.printLong(to)
	}
	return p.printShort(to)
}

// printShort writes what a reader needs in order to act. The problems and the verdict are last, because the last screen stays.
func (p *pipeline) printShort(to *term.Screen) (err error) {
	out, all, v := env.NewPrinter(to), p.report.Findings(), p.report.Verdict()
	hasTable := false
	if p.report.IsAsked() {
		if hasTable, err = lagtable.WriteShort(to, p.report, p.namesGroups); hasTable {
			out.Continue()
		}
	}
	err = cmp.Or(err, printEncrypted(to, out, p.report.Encrypted()))
	hasFacts := p.printFacts(out)
	urgent, notices := finding.Urgent(all)
	hasReminder := out.Short(urgent)
	out.Lines(hasReminder || hasTable && urgent == nil && !hasFacts, report.Sentences(v.Limits)...)
	out.Lines(true, p.verdictLine(&v, all))
	in := v.Inquest
	if in != nil && in.Silence != "" {
		out.Lines(true, in.Silence+".")
	}
	out.Lines(true, p.moreLine(notices, urgent != nil))
	if in != nil && in.IsSymptom {
		out.Lines(true, in.Title+".")
	}
	if in != nil && (in.Silence == "" || in.IsSymptom) {
		out.Next(in.Command)
	}
	return cmp.Or(err, out.Flush())
}

// verdictLine returns the answer, with the source and the time that it is about.
func (p *pipeline) verdictLine(v *report.Verdict, all []finding.Finding) string {
	text := cmp.Or(finding.OverviewOf(all).Verdict(), v.Text) + "."
	if in := v.Inquest; v.Answer == finding.HasProblem && in != nil && !in.IsSymptom { // the findings are about others
		text += " " + in.Title + "."
	}
	period := p.report.Period()
	switch {
	case period == "":
		return text
	case p.report.IsAsked():
		return text + " " + cmp.Or(p.name, p.source.Info().Name) + ", " + period + "."
	}
	return text + " " + period + "."
}

// moreLine returns the sentences about what the short form leaves out.
func (p *pipeline) moreLine(notices []finding.Incident, hasProblems bool) string {
	var sentences []string
	if p.report.IsAsked() && !p.report.HasLogs() {
		sentences = append(sentences, "Errors of clients were not checked.")
	}
	if text := finding.NoticesText(notices); text != "" {
		return strings.Join(append(sentences, "--explain has "+text+"."), " ")
	}
	if !hasProblems {
		return strings.Join(append(sentences, "--explain lists the checks."), " ")
	}
	return strings.Join(append(sentences, "--explain has the details."), " ")
}

// printLong writes the findings with all of their evidence. Without errors and warnings, it begins with what was checked.
func (p *pipeline) printLong(to *term.Screen) error {
	out, all := env.NewPrinter(to), p.report.Findings()
	overview := finding.OverviewOf(all)
	if p.app.showsAll {
		out.All, overview = true, finding.Unfolded(all)
	}
	out.Clock = lagtable.Clock(p.report)
	v := p.report.Verdict()
	if v.Answer != finding.HasProblem {
		out.Paragraph(v.Text+".", report.Sentences(v.Notes)...)
		out.Overview(overview)
		printInquest(out, v.Inquest)
	} else {
		if in := v.Inquest; in != nil && in.IsSymptom {
			out.Overview(overview)
			printInquest(out, in)
		} else {
			printInquest(out, in) // the findings are about others
			out.Overview(overview)
		}
		if gaps := p.report.Coverage().Gaps; len(gaps) > 0 {
			out.Paragraph("Not everything was checked.", report.Sentences(gaps)...)
		}
		for _, text := range p.report.Coverage().Remarks {
			out.Paragraph(text + ".")
		}
	}
	p.printFacts(out)
	err := printEncrypted(to, out, p.report.Encrypted())
	if p.report.IsAsked() {
		err = cmp.Or(err, out.Flush(), lagtable.WriteAll(to, p.report, p.namesGroups), lagtable.WritePast(to, p.report))
	}
	if last := p.report.Totals(); last != "" {
		out.Paragraph(last)
	}
	return cmp.Or(err, out.Flush())
}

func printInquest(out *finding.Printer, in *report.Inquest) {
	if in == nil {
		return
	}
	lines := report.Sentences(in.Lines)
	lines[len(lines)-1] = in.Lines[len(lines)-1] + ":"
	out.Paragraph(in.Title+".", lines...)
	out.Command(in.Command)
}

func printEncrypted(to *term.Screen, out *finding.Printer, e *report.Encrypted) error {
	if e == nil {
		return nil
	}
	out.Paragraph(e.Title + ":")
	err := cmp.Or(out.Flush(), e.Table.Write(to, to.Width()))
	for _, note := range e.Notes {
		out.Paragraph(note)
	}
	return err
}
