package diff

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/kscope/kscope/view"
)

// Links returns the addresses of pages, or "" if there is no page.
type Links interface {
	// Message returns the page of an API or message at a version; -1 stands for
	// no particular version.
	Message(name string, version int16) string
	// KIP returns the description of a Kafka improvement proposal.
	KIP(number int) string
	// Error returns the description of an error code.
	Error(code int16) string
}

// Title names both releases: "Kafka 3.9 → 4.0".
func (r *Release) Title() string { return fmt.Sprintf("Kafka %s → %s", r.From, r.To) }

// notes returns what precedes the sections.
func (r *Release) notes() (notes []string) {
	if len(r.Sections) == 0 {
		notes = append(notes, "No difference in messages, versions or error codes.")
	}
	if r.Note != "" {
		notes = append(notes, r.Note)
	}
	return notes
}

// Text writes the comparison for a terminal or a file.
func (r *Release) Text(w io.Writer, o view.Options) error {
	p := printer{opt: o}
	p.line(view.Heading, r.Title())
	for _, note := range r.notes() {
		p.paragraph(note)
	}
	for _, section := range r.Sections {
		p.line(view.Plain, "")
		p.line(view.Heading, section.Title)
		for _, x := range section.Items {
			line := "  " + x.title() + "  " + strings.Join(x.Text, "; ")
			for i, n := range x.KIPs {
				line += pick(i == 0, " (", ", ") + kipName(n)
			}
			p.line(view.Plain, strings.TrimRight(line, " ")+pick(len(x.KIPs) > 0, ")", ""))
		}
	}
	return p.writeTo(w)
}

// title names an item: "Fetch v17", "74 FENCED_LEADER_EPOCH".
func (x Item) title() string {
	switch n := len(x.Versions); {
	case x.Code != nil:
		return strconv.Itoa(int(x.Code.Code)) + " " + x.Name
	case n == 1:
		return x.Name + " " + version(x.Versions[0])
	case n > 1:
		return fmt.Sprintf("%s v%d-%d", x.Name, x.Versions[0], x.Versions[n-1])
	}
	return x.Name
}

func kipName(number int) string { return "KIP-" + strconv.Itoa(number) }

// HTML writes the comparison as sections with lists. Without links, names are
// plain text.
func (r *Release) HTML(w io.Writer, links Links) error {
	if links == nil {
		links = noLinks{}
	}
	var b strings.Builder
	for _, note := range r.notes() {
		fmt.Fprintf(&b, "<p>%s</p>\n", escape(note))
	}
	for _, section := range r.Sections {
		fmt.Fprintf(&b, "<section>\n<h2>%s</h2>\n<dl class=\"by\">\n", escape(section.Title))
		for _, x := range section.Items {
			fmt.Fprintf(&b, "<dt>%s</dt><dd>%s", link(x.title(), x.address(links)), escape(strings.Join(x.Text, "; ")))
			for _, n := range x.KIPs {
				b.WriteString(" " + link(kipName(n), links.KIP(n)))
			}
			b.WriteString("</dd>\n")
		}
		b.WriteString("</dl>\n</section>\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (x Item) address(links Links) string {
	switch {
	case x.Code != nil:
		return links.Error(x.Code.Code)
	case len(x.Versions) > 0:
		return links.Message(x.Name, x.Versions[len(x.Versions)-1])
	}
	return links.Message(x.Name, -1)
}

func link(text, address string) string {
	if address == "" {
		return escape(text)
	}
	return `<a href="` + escape(address) + `">` + escape(text) + "</a>"
}

type noLinks struct{}

func (noLinks) Message(string, int16) string { return "" }

func (noLinks) KIP(int) string { return "" }

func (noLinks) Error(int16) string { return "" }
