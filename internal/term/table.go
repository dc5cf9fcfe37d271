package term

import (
	"bytes"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/prose"
)

// measured is the number of rows from which a table takes the widths of its columns. Later
// rows are written at once, so that memory does not grow with the table.
const measured = 1000

// Table writes rows of cells as aligned columns. On a terminal, lines that are too long end
// after a word, because the last column usually is a description.
type Table struct {
	Out    io.Writer
	Width  int  // of the terminal in characters, or 0
	Wraps  bool // the last column continues on more lines
	widths []int
	Held   [][]string // rows before the widths are known; nil after that
	buf    []byte
	err    error
}

// Row adds a row.
func (t *Table) Row(cells ...string) {
	for i := range cells {
		cells[i] = OneLine(cells[i])
	}
	if t.Held == nil {
		t.write(cells)
		return
	}
	if t.Held = append(t.Held, cells); len(t.Held) == measured {
		t.release()
	}
}

// release writes the rows that were held to measure them.
func (t *Table) release() {
	for _, row := range t.Held {
		for i, cell := range row {
			if i == len(t.widths) {
				t.widths = append(t.widths, 0)
			}
			t.widths[i] = max(t.widths[i], utf8.RuneCountInString(cell))
		}
	}
	for _, row := range t.Held {
		t.write(row)
	}
	t.Held = nil
}

func (t *Table) write(cells []string) {
	line, start := "", 0
	for i, cell := range cells {
		if i == len(cells)-1 {
			start = utf8.RuneCountInString(line)
		}
		line += cell
		if i < len(t.widths) {
			line += strings.Repeat(" ", max(0, t.widths[i]-utf8.RuneCountInString(cell)))
		}
		line += "  "
	}
	line = strings.TrimRight(line, " ")
	if t.Wraps && t.Width > 0 && utf8.RuneCountInString(line) > t.Width {
		line = t.wrap(line, start)
	}
	for part := range strings.SplitSeq(line, "\n") {
		t.buf = append(append(t.buf, prose.Cut(part, t.Width)...), '\n')
	}
	const enough = 32 << 10
	if len(t.buf) >= enough {
		t.flush()
	}
}

// wrap continues the last cell, which starts at a column, below itself. If it has little
// room there, it has lines of its own.
func (t *Table) wrap(line string, start int) string {
	const enough, indent = 30, 6
	runes := []rune(line)
	before, last := string(runes[:start]), string(runes[start:])
	if t.Width-start < enough {
		before, start = strings.TrimRight(before, " ")+"\n"+strings.Repeat(" ", indent), indent
	}
	return before + strings.ReplaceAll(prose.Wrap(last, t.Width-start), "\n", "\n"+strings.Repeat(" ", start))
}

func (t *Table) flush() {
	if t.err == nil && len(t.buf) > 0 {
		_, t.err = t.Out.Write(t.buf)
	}
	t.buf = t.buf[:0]
}

// Close writes what is left, and returns the first error of the output.
func (t *Table) Close() error {
	t.release()
	t.flush()
	return t.err
}

// Cutter shortens the lines of a text to the width of the terminal.
type Cutter struct {
	W     io.Writer
	Width int
	line  []byte // the beginning of a line that the next write continues
}

// Write writes the complete lines of a text.
func (c *Cutter) Write(text []byte) (int, error) {
	var out []byte
	for part := range bytes.Lines(text) {
		if part[len(part)-1] != '\n' {
			c.line = append(c.line, part...)
			break
		}
		out = append(out, prose.Cut(string(append(c.line, part[:len(part)-1]...)), c.Width)...)
		out = append(out, '\n')
		c.line = c.line[:0]
	}
	if _, err := c.W.Write(out); err != nil {
		return 0, err
	}
	return len(text), nil
}
