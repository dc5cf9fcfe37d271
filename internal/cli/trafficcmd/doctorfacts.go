package trafficcmd

import (
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/dossier"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

// addSettings gives a report the configs of the application, if --command-config has some.
func (f *doctorFlags) addSettings(r *report.Report) error {
	p, err := f.Application()
	if p == nil {
		return err
	}
	r.SetSettings(lists.Each(p.Keys(), func(name string) dossier.Setting {
		value, _ := p.Get(name)
		return dossier.Setting{Name: name, Value: value}
	}))
	return nil
}

// printFacts writes those about the named groups or topics, and reports whether there are any.
func (p *pipeline) printFacts(out *finding.Printer) bool {
	s := p.report.Sheet()
	if !p.app.isLong() {
		s.Facts = dossier.Short(s.Facts, s.HasProblem)
	}
	lines := lists.Each(s.Facts, func(f dossier.Fact) finding.Line {
		if f.Kind != dossier.Log {
			f.Text += "."
		}
		return finding.Line{Label: words.Capital(string(f.Kind)), Text: f.Text}
	})
	if len(lines) > 0 {
		out.List("Facts about "+s.Subject+":", lines)
	}
	return len(lines) > 0
}

// writeFactsJSON writes a line with the facts in the long form. Programs that read the short one do not expect it.
func (a *app) writeFactsJSON(r *report.Report) error {
	if !a.explains {
		return nil
	}
	if s := r.Sheet(); s.Facts != nil {
		return env.WriteJSON(a.Out, map[string]any{"facts": s.Facts})
	}
	return nil
}
