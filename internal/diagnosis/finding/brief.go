package finding

import (
	"io"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/view"
)

// Doubt is the label of the reason why an explanation may be wrong.
const Doubt = "Doubt"

// Brief is the evidence in the short form of a problem in a log. Any of its fields can be empty.
type Brief struct {
	Subject string   // such as "topic orders, group billing"
	Quote   string   // the decisive words of the log, which can quote records
	Meaning []string // sentences, of which the short form has as many as fit
	When    []string // sentences about its times and its state
	Cause   string   // what the title does not say about it
	Doubt   string
}

// withSubject returns the headline of a finding that has a Brief.
func (f *Finding) withSubject() string {
	if f.Brief.Subject == "" {
		return f.headline()
	}
	return f.headline() + " (" + f.Brief.Subject + ")"
}

// addBrief adds the evidence of an incident whose cause is in a log.
func (in *Incident) addBrief(b *Block, excerpts bool) {
	root := in.root()
	brief, rest := root.Brief, slices.Concat(root.Brief.When, in.times(), in.further())
	room := EvidenceLines - linesOf(rest...)
	if excerpts && brief.Quote != "" {
		b.Add(Plainly, brief.Quote)
		room -= linesOf(brief.Quote)
	}
	facts := brief.Meaning
	if root != &in.Finding {
		facts = slices.Concat(in.Evidence.short(Decisive), facts)
	}
	b.Add(Plainly, strings.Join(Fitting(room, facts), " "))
	b.Add(Plainly, rest...)
	b.Add(Cause, brief.Cause)
	b.Add(Also, in.loggedEffects())
	b.Add(Doubt, brief.Doubt)
}

// Fitting returns the first sentences of a paragraph that fit into a number of lines, which can be none.
func Fitting(lines int, sentences []string) []string {
	for len(sentences) > 0 && linesOf(strings.Join(sentences, " ")) > lines {
		sentences = sentences[:len(sentences)-1]
	}
	return sentences
}

// loggedEffects returns a sentence about the effects that a log shows, or "". A reader often knows only these.
func (in *Incident) loggedEffects() string {
	const most = 2
	var titles []string
	for _, f := range in.Effects {
		if f.Brief != nil && f.Severity > Notice && f.Title != in.root().Title {
			titles = lists.AppendNew(titles, f.headline())
		}
	}
	switch {
	case len(titles) == 0:
		return ""
	case len(titles) == 1:
		return "Probable effect: " + titles[0] + "."
	case len(titles) > most:
		titles = append(titles[:most], "and "+prose.Number(len(titles)-most)+" more")
	}
	return "Probable effects: " + strings.Join(titles, "; ") + "."
}

// Screen writes blocks so that the first one is still visible after the last. As far as they would take more than a
// number of lines, those at the end only get their titles.
func (p *Printer) Screen(lines int, all []Block) {
	whole := len(all)
	for ; whole > 1; whole-- {
		trial := NewPrinter(io.Discard, view.Options{Width: ShortWidth})
		if trial.screen(all, whole); trial.lines <= lines {
			break
		}
	}
	p.screen(all, whole)
}

func (p *Printer) screen(all []Block, whole int) {
	var before []Line
	isList := false
	for i, b := range all {
		if i >= whole {
			b.Lines = nil
		}
		if isList && b.Lines == nil {
			p.started = false // titles need no empty lines between them
		}
		b.Lines, isList = slices.Clone(b.Lines), b.Lines == nil
		before = b.shareFix(before)
		p.Block(b)
	}
}
