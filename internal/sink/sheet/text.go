package sheet

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/text/term"
	"github.com/kscope/kscope/view"
)

// Painter returns a function that gives a text the color of a tone, as findings have it, unless colors is false.
func Painter(colors bool) func(text, tone string) string {
	tones := map[string]view.Tone{Error: view.Bad, Warning: view.Notice, Faint: view.Aside}
	return func(text, tone string) string { return view.Options{Color: colors}.Paint(tones[tone], text) }
}

// Write writes a sheet as text, in a width or in any for 0. It leaves out the problems, alerts and notes.
// For paint, see [Table.Lines].
func (s *Sheet) Write(w io.Writer, width int, paint func(text, tone string) string) error {
	var parts []string
	if s.Facts != nil {
		parts = append(parts, term.OneLine(s.Title)+"\n"+s.FactLines(width))
	}
	for _, t := range s.Tables {
		parts = append(parts, strings.Join(t.withoutLinks().Lines(width, paint), "\n"))
	}
	for _, t := range s.Texts {
		parts = append(parts, term.OneLine(t.Title)+"\n"+strings.Join(t.Lines, "\n"))
	}
	_, err := io.WriteString(w, strings.Join(parts, "\n\n")+"\n")
	return err
}

// withoutLinks returns a table without the column that only leads to the topic of each partition, which text cannot do.
func (t *Table) withoutLinks() *Table {
	partition, topic := t.column("Partition"), t.column("Topic")
	addsName := func(r Row) bool { return !strings.HasPrefix(r.Cells[partition].Text, r.Cells[topic].Text+"/") }
	if min(partition, topic) < 0 || slices.ContainsFunc(t.Rows, addsName) {
		return t
	}
	plain := *t
	plain.Columns = slices.Clone(t.Columns)
	plain.Rows = lists.Each(t.Rows, func(r Row) Row { return Row{r.Key, slices.Clone(r.Cells), r.Records} })
	return plain.without("Topic")
}

// FactLines returns the facts on as few lines as a width allows.
func (s *Sheet) FactLines(width int) string {
	const gap = "   "
	var lines []string
	for _, f := range s.Facts {
		fact, last := f.Label+": "+term.OneLine(f.Text), len(lines)-1
		if last < 0 || width > 0 && utf8.RuneCountInString(lines[last]+gap+fact) > width {
			lines = append(lines, fact)
		} else {
			lines[last] += gap + fact
		}
	}
	return strings.Join(lines, "\n")
}

// sparkWidth is the number of characters of a history.
const sparkWidth = 8

// listShare is the part of a line, 1 in 4, beyond which a list has only its first name.
const listShare = 4

// Lines returns the titles and a line for each row, or only Empty. If there is no room, it leaves out columns, and
// shortens the longest cells. Paint returns the text of a cell as it is shown; it may be nil.
func (t *Table) Lines(width int, paint func(text, tone string) string) []string {
	if len(t.Rows) == 0 {
		return []string{prose.Cut(t.Empty, width)}
	}
	grid := &term.Grid{Columns: slices.Clone(t.Columns)}
	for i := range grid.Columns {
		grid.Columns[i].Title = strings.ToUpper(grid.Columns[i].Title)
	}
	// A single long name must not displace the important columns.
	const important, readable = 2, 32
	room := min(t.room(width, 0), max(t.room(width, important), readable))
	names := term.ShortenEach(lists.Each(t.Rows, func(r Row) string { return term.OneLine(r.Cells[0].Text) }), room)
	for number, r := range t.Rows {
		cells := make([]string, len(r.Cells))
		for i, c := range r.Cells {
			if len(c.List) > 1 && width > 0 && len(c.Text) > width/listShare {
				c.Text = fmt.Sprintf("%s +%d", c.List[0].Name, len(c.List)-1)
			}
			if cells[i] = term.Shorten(term.OneLine(c.Text), room); i == 0 {
				cells[i] = names[number]
			}
			if c.History != nil {
				cells[i] = term.ScaledSparkline(c.Samples(sparkWidth), c.Top)
			} else if paint != nil {
				cells[i] = paint(cells[i], c.Tone)
			}
		}
		grid.Rows = append(grid.Rows, cells)
	}
	var b strings.Builder
	_ = grid.Write(&b, width) // a Builder has no errors
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

// room returns the greatest width of a cell with which the columns up to a rank fit, or 0 for any.
func (t *Table) room(width, rank int) int {
	const least, gap = 16, 2
	var widths []int
	for i, c := range t.Columns {
		most := len(c.Title)
		for _, r := range t.Rows {
			if most = max(most, utf8.RuneCountInString(r.Cells[i].Text)); r.Cells[i].History != nil {
				most = max(most, sparkWidth)
			}
		}
		if c.Rank <= rank {
			widths = append(widths, most)
		}
	}
	room := width
	for ; room > least; room-- {
		total := -gap
		for _, w := range widths {
			total += min(w, room) + gap
		}
		if total <= width {
			break
		}
	}
	return room
}
