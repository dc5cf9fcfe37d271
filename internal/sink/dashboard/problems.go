package dashboard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose"
)

// Problems is the result of the rules, as all pages show it.
type Problems struct {
	Incidents, Advice []finding.Incident // without the folded ones
	Folds             []*finding.Fold
	Alarm             string   // the verdict if there is an error or a warning
	Verdict           string   // "" if there is an error or a warning
	Notes             []string // what was checked, and what was left out
	Excerpts          bool     // whether the page may quote records

	pictures []*Picture // see Illustrate
}

// ProblemsOf returns the current result of a report, without quotes of records.
func ProblemsOf(r *report.Report) Problems { return problemsOf(r, finding.OverviewOf(r.WithEnded())) }

func problemsOf(r *report.Report, o *finding.Overview) (p Problems) {
	p.Incidents, p.Advice = slices.Collect(o.Incidents()), slices.Collect(o.Advice())
	p.Folds, p.Alarm = o.Folds, o.Verdict()
	v := r.Verdict()
	p.Verdict, p.Notes = v.Text, v.Notes
	if in := v.Inquest; in != nil {
		p.Notes = slices.Concat(p.Notes, []string{in.Title}, in.Lines)
		p.Notes[len(p.Notes)-1] += ": " + in.Command
	}
	if p.Alarm != "" {
		p.Verdict = ""
	}
	return p
}

// All returns the incidents, followed by the advice, without the folded ones.
func (p Problems) All() []finding.Incident { return slices.Concat(p.Incidents, p.Advice) }

// Findings returns those of the incidents, including the folded ones, without advice.
func (p Problems) Findings() (found []finding.Finding) {
	all := slices.Clone(p.Incidents)
	for _, f := range p.Folds {
		all = append(all, f.Incidents()...)
	}
	for _, in := range all {
		if in.Kind != finding.Advice {
			found = append(append(append(found, in.Finding), in.Causes...), in.Effects...)
		}
	}
	return found
}

// Entry is an incident on a page: a line with details that open on demand.
type Entry struct {
	finding.Block
	Picture  *Picture
	IsOpen   bool
	IsUrgent bool // it is an error or a warning, or it concerns what the user asked about
	// These are only set in a Ticket.
	Anchor string
	Facts  []Fact
}

// Gist returns the causes in one line, or else the evidence.
func (e Entry) Gist() string {
	var causes, evidence []string
	for _, l := range e.Lines {
		if l.Label == finding.Cause && l.Of != nil {
			causes = append(causes, l.Text+".")
		} else if l.Label == finding.Why {
			evidence = append(evidence, l.Text)
		}
	}
	return cmp.Or(strings.Join(causes, " "), strings.Join(evidence, " "))
}

// Entry returns the entry of advice or of a folded incident.
func (p Problems) Entry(in finding.Incident) Entry { return Entry{Block: in.Block(p.Excerpts)} }

// Entries returns those of the incidents.
func (p Problems) Entries() (all []Entry) {
	for i := range p.Incidents {
		in := &p.Incidents[i]
		isUrgent := in.Severity > finding.Notice || in.Explains || in.Unchecked != nil
		all = append(all, Entry{Block: in.Block(p.Excerpts), Picture: p.Picture(i), IsUrgent: isUrgent})
	}
	return all
}

// Urgent returns the entries that need no click to be seen. A single one is open.
func (p Problems) Urgent() []Entry {
	all := lists.Where(p.Entries(), func(e Entry) bool { return e.IsUrgent })
	if len(all) == 1 {
		all[0].IsOpen = true
	}
	return all
}

// Notices is the row with everything that is not urgent.
type Notices struct {
	Problems
	Title, Gist string
	Entries     []Entry
}

// Notices returns nil if there are none.
func (p Problems) Notices() *Notices {
	n := &Notices{Problems: p, Entries: lists.Where(p.Entries(), func(e Entry) bool { return !e.IsUrgent })}
	count := len(n.Entries) + len(p.Advice) + lists.Total(p.Folds, func(f *finding.Fold) int { return f.Count })
	if count == 0 {
		return nil
	}
	n.Title = prose.Count(count, "notice")
	n.Gist = strings.Join(slices.Concat(
		lists.Each(n.Entries, func(e Entry) string { return e.Title }),
		lists.Each(p.Folds, func(f *finding.Fold) string { return f.Label }),
		lists.Each(p.Advice, func(in finding.Incident) string { return in.Text }),
	), " · ")
	return n
}

// AdviceTitle returns the heading of the advice.
func (Problems) AdviceTitle() string { return finding.AdviceTitle }
