package finding

import (
	"bufio"
	"encoding/json"
	"io"
	"strings"

	"github.com/kscope/kscope/internal/prose"
)

// WriteText writes findings for people. Lines are wrapped at a width, unless that is 0.
func WriteText(w io.Writer, all []Finding, width int) error {
	p := printer{bufio.NewWriter(w), width}
	incidents := Incidents(all)
	for i := range incidents {
		in := &incidents[i]
		p.paragraph("", "  ", in.Severity.String()+": "+in.Text)
		for _, text := range in.Evidence {
			p.paragraph("  ", "  ", text)
		}
		p.paragraph("  ", "  ", in.Cited())
		for _, effect := range in.Effects {
			text := effect.Text
			if cited := effect.Cited(); cited != "" {
				text += " (" + cited + ")"
			}
			p.paragraph("  effect: ", "    ", text)
		}
		if in.SameRemedy {
			continue
		}
		if p.paragraph("  ", "  ", in.Remedy); i < len(incidents)-1 {
			p.out.WriteByte('\n')
		}
	}
	return p.out.Flush()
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
