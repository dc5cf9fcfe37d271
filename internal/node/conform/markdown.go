package conform

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/view"
)

func (o *Overview) writeMarkdown(w io.Writer, s Summary) {
	writeMarkdownTable(w, verdictColumns, verdictCells(s.APIs))
	rows := lists.Each(o.entries, func(e entry) []string { return []string{e.result(), e.id, e.title, e.words} })
	writeMarkdownTable(w, []string{"RESULT", "CHECK", "REQUIREMENT", "FOUND"}, rows)
	if len(o.entries) > 0 {
		fmt.Fprintf(w, "%s\n\n    %s\n\n", showsWhole, o.Command(o.entries[0].id))
	}
	for _, line := range slices.Concat(o.skips(), totals(s, o.failed, view.Options{})) {
		fmt.Fprintln(w, "-", escapeMarkdown(line))
	}
}

// writeMarkdownTable writes a table and an empty line, or nothing without rows.
func writeMarkdownTable(w io.Writer, columns []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(w, "| %s |\n|%s\n", strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
	for _, cells := range rows {
		fmt.Fprintf(w, "| %s |\n", strings.Join(lists.Each(cells, escapeMarkdown), " | "))
	}
	fmt.Fprintln(w)
}

// markup matches the characters with a meaning in Markdown. An underscore inside a word has none.
var markup = lazy.Compile("[\\\\`*\\[\\]<>|&~$]|\\b_|_\\b")

// escapeMarkdown makes a text literal, because parts of it come from the node.
func escapeMarkdown(text string) string { return markup().ReplaceAllString(text, `\$0`) }
