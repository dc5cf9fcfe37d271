package term

import (
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/prose"
)

// GridColumn is a column of a grid.
type GridColumn struct {
	Title string
	Right bool // for numbers
	Rank  int  // columns with a higher one are left out first if there is no room
}

// Grid is a table whose numbers are aligned to the right.
type Grid struct {
	Columns []GridColumn
	Rows    [][]string
	hidden  int // number of rows that limit has removed
}

// Compact removes columns without values.
func (g *Grid) Compact() {
	for i := len(g.Columns) - 1; i >= 0; i-- {
		if !slices.ContainsFunc(g.Rows, func(r []string) bool { return r[i] != "" }) {
			g.remove(i)
		}
	}
}

func (g *Grid) remove(column int) {
	g.Columns = slices.Delete(g.Columns, column, column+1)
	for i, r := range g.Rows {
		g.Rows[i] = slices.Delete(r, column, column+1)
	}
}

// Limit keeps as many rows as fit in a number of lines.
func (g *Grid) Limit(lines int) {
	if keep := max(lines-2, 1); len(g.Rows)+1 > lines && keep < len(g.Rows) {
		g.hidden += len(g.Rows) - keep
		g.Rows = g.Rows[:keep]
	}
}

func (g *Grid) widths() (widths []int, total int) {
	widths = make([]int, len(g.Columns))
	for i, c := range g.Columns {
		widths[i] = utf8.RuneCountInString(c.Title)
		for _, r := range g.Rows {
			widths[i] = max(widths[i], utf8.RuneCountInString(r[i]))
		}
		total += widths[i] + 2
	}
	return widths, total - 2
}

// Write writes the table in a width, or in any if it is 0.
func (g *Grid) Write(w io.Writer, width int) error {
	for i, r := range g.Rows {
		g.Rows[i] = slices.Clone(r)
		for j, cell := range r {
			g.Rows[i][j] = OneLine(cell)
		}
	}
	widths, total := g.widths()
	for width > 0 && total > width {
		least, at := 0, -1
		for i, c := range g.Columns {
			if c.Rank > least {
				least, at = c.Rank, i
			}
		}
		if at < 0 {
			break
		}
		g.remove(at)
		widths, total = g.widths()
	}
	titles := make([]string, len(g.Columns))
	for i, c := range g.Columns {
		titles[i] = c.Title
	}
	var b strings.Builder
	for _, r := range append([][]string{titles}, g.Rows...) {
		b.WriteString(prose.Cut(g.line(r, widths), width) + "\n")
	}
	if g.hidden > 0 {
		b.WriteString(prose.Number(g.hidden) + " more\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (g *Grid) line(cells []string, widths []int) string {
	var b strings.Builder
	for i, cell := range cells {
		gap := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell))
		if g.Columns[i].Right {
			b.WriteString(gap + cell)
		} else {
			b.WriteString(cell + gap)
		}
		b.WriteString("  ")
	}
	return strings.TrimRight(b.String(), " ")
}
