package diff

import (
	"fmt"
	"html"
	"io"
	"strings"
)

// Style is the CSS of comparisons, in addition to [view.Style]. It adds colours
// to the signs, which say the same on paper.
const Style = `.k-compare{border-collapse:collapse;font-size:.875rem}
.k-compare th{text-align:left}
.k-compare td{padding:.15rem .9rem .15rem 0;border-bottom:1px solid var(--k-line);font-family:ui-monospace,SFMono-Regular,Menlo,Consolas,monospace;font-size:.8125rem;white-space:nowrap}
.k-compare th:first-child,.k-compare td:first-child{padding:.15rem .6rem;font-weight:700;text-align:center}
.k-compare td:nth-child(2){white-space:pre}
.k-compare td:last-child{font-family:inherit;white-space:normal;min-width:12rem}
.k-compare .n{text-align:right}
.k-compare th:nth-child(3),.k-compare th:nth-child(5){padding-left:.9rem}
.k-compare td:nth-child(3),.k-compare td:nth-child(5){padding-left:.9rem;border-left:1px solid var(--k-line)}
.k-compare tfoot td{font-weight:600;border-bottom:0}
.k-added td{background:var(--k-new)}
.k-removed td{background:var(--k-gone)}
.k-changed td{background:color-mix(in srgb,var(--k-batch) 11%,transparent)}
.k-added td:first-child,b.k-added{color:var(--k-request)}
.k-removed td:first-child,b.k-removed{color:var(--k-error)}
.k-changed td:first-child,b.k-changed{color:var(--k-batch)}
`

// HTML writes the comparison as a table of class k-compare, with a class for
// the sign of each row:
//
//	<tr class="k-added"><td>+</td><td>  LastFetchedEpoch</td>...
func (m *Message) HTML(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "<p>%s</p>\n", escape(strings.Join(append([]string{m.Summary()}, m.remarks()...), " ")))
	b.WriteString("<div class=\"scroll\"><table class=\"k-compare\">\n<thead><tr><th>±</th><th>Field</th>")
	for _, v := range []int16{m.From.Version, m.To.Version} {
		b.WriteString("<th>" + version(v) + "</th><th class=\"n\">bytes</th>")
	}
	b.WriteString("<th>Difference</th></tr></thead>\n<tbody>\n")
	for _, r := range m.Rows {
		fmt.Fprintf(&b, "<tr%s><td>%s</td><td>%s</td>", classes[r.Sign], r.Sign, escape(r.indented()))
		for _, c := range []*Cell{r.From, r.To} {
			fmt.Fprintf(&b, "<td>%s</td><td class=\"n\">%s</td>", escape(c.text()), c.size())
		}
		fmt.Fprintf(&b, "<td>%s</td></tr>\n", escape(r.Words()))
	}
	fmt.Fprintf(&b, "</tbody>\n<tfoot><tr><td></td><td>In all</td><td></td><td class=\"n\">%d</td><td></td><td class=\"n\">%d</td><td></td></tr></tfoot>\n</table></div>\n",
		m.Sizes[0], m.Sizes[1])
	_, err := io.WriteString(w, b.String())
	return err
}

var classes = map[Sign]string{Added: ` class="k-added"`, Removed: ` class="k-removed"`, Changed: ` class="k-changed"`}

func escape(s string) string { return html.EscapeString(printable(s)) }
