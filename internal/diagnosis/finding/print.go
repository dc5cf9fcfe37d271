package finding

import (
	"bufio"
	"encoding/json"
	"io"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/prose"
)

// WriteText writes findings for people. Lines are wrapped at a width, unless that is 0.
func WriteText(w io.Writer, all []Finding, width int) error {
	p := printer{bufio.NewWriter(w), width}
	incidents := Incidents(all)
	same := 0 // incidents of the current rule so far
	for i := range incidents {
		in := &incidents[i]
		if same++; i > 0 && (in.Rule != incidents[i-1].Rule || in.Severity != incidents[i-1].Severity) {
			same = 1
		}
		isLast := i == len(incidents)-1 || in.Rule != incidents[i+1].Rule || in.Severity != incidents[i+1].Severity
		switch {
		case same <= mostAlike:
			p.incident(in)
		case isLast:
			p.paragraph("", "  ", in.Severity.String()+": "+more(same-mostAlike, "finding")+" of the rule "+in.Rule)
		default:
			continue
		}
		if in.SameRemedy && (same <= mostAlike || !isLast) {
			continue
		}
		if p.paragraph("  ", "  ", in.Remedy); i < len(incidents)-1 {
			p.out.WriteByte('\n')
		}
	}
	return p.out.Flush()
}

// mostAlike is the number of findings of one rule in a text, and mostEffects that for the
// effects of one cause. JSON has all of them.
const (
	mostAlike   = 50
	mostEffects = 3
)

func more(n int, unit string) string { return "-o json has " + prose.Count(n, "more "+unit) }

// incident writes an incident without its remedy.
func (p printer) incident(in *Incident) {
	p.paragraph("", "  ", in.Severity.String()+": "+in.Text)
	p.paragraph("  ", "  ", strings.TrimSpace(strings.Join(in.Evidence, " ")+" "+in.Excerpt))
	p.paragraph("  ", "  ", in.Cited())
	shown, hidden := map[string]int{}, 0
	for _, effect := range in.Effects {
		if shown[effect.Rule]++; shown[effect.Rule] > mostEffects {
			hidden++
			continue
		}
		text := effect.Text
		if len(effect.Exchanges) > 0 {
			text += " (exchange " + strconv.Itoa(effect.Exchanges[0]) + ")"
		}
		p.paragraph("  effect: ", "    ", text)
	}
	if hidden > 0 {
		p.paragraph("  ", "  ", more(hidden, "effect")+" like these")
	}
}

type printer struct {
	out   *bufio.Writer
	width int
}

// paragraph writes a text after a prefix, unless it is empty. Further lines are indented.
func (p printer) paragraph(prefix, indent, text string) {
	if text == "" {
		return
	}
	// Names from the traffic could otherwise add lines that look like findings.
	text = strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(text)
	if p.width > 0 {
		text = strings.ReplaceAll(prose.Wrap(text, max(p.width-max(len(prefix), len(indent)), 1)), "\n", "\n"+indent)
	}
	p.out.WriteString(prefix + text + "\n")
}

// WriteJSON writes an object on a line for each finding.
func WriteJSON(w io.Writer, all []Finding) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	for i := range all {
		if err := e.Encode(all[i].JSON()); err != nil {
			return err
		}
	}
	return nil
}
