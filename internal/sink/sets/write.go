package sets

import (
	"bufio"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/sink/column"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/text/term"
	"github.com/kscope/kscope/jsonform"
)

// Table returns a table with a row for each of some groups. Unless Full is set for the columns, long values are shortened.
func (c *Counts) Table(groups []*Group, now time.Time) *term.Grid {
	grid := &term.Grid{}
	for _, of := range c.Columns.Columns {
		title := of.Name
		if !strings.ContainsAny(title, ".[") {
			title = strings.ToUpper(title)
		}
		grid.Columns = append(grid.Columns, term.GridColumn{Title: term.OneLine(title), Readable: term.KeyWidth})
	}
	grid.Columns = append(grid.Columns, term.GridColumn{Title: "RECORDS", Right: true}, term.GridColumn{Title: "SHARE", Right: true},
		term.GridColumn{Title: "FIRST", Rank: 1}, term.GridColumn{Title: "LAST", Rank: 1})
	times := timeTexts{layout: layoutFor(groups, now), unit: time.Second, zone: now.Location(), none: "-"}
	for _, g := range groups {
		cells := make([]string, 0, len(grid.Columns))
		for _, v := range g.Values() {
			text := v.String()
			if !c.Columns.Full {
				text = prose.Cut(text, column.ValueWidth)
			}
			cells = append(cells, text)
		}
		share := prose.Percent(int64(g.Records), int64(c.Total))
		grid.Rows = append(grid.Rows, append(cells, prose.Number(g.Records), share, times.of(g.First), times.of(g.Last)))
	}
	return grid
}

// layoutFor returns the layout for the times of some groups, which has no date if all are of today.
func layoutFor(groups []*Group, now time.Time) string {
	year, month, day := now.Date()
	today := time.Date(year, month, day, 0, 0, 0, 0, now.Location())
	from, to := today.UnixMilli(), today.AddDate(0, 0, 1).UnixMilli()
	for _, g := range groups {
		if g.First >= 0 && (g.First < from || g.Last >= to) {
			return time.DateTime
		}
	}
	return time.TimeOnly
}

// timeTexts formats timestamps. It keeps the last text, because many groups have their first and last record at one time.
type timeTexts struct {
	layout, none string
	unit         time.Duration // of the last digit in the layout
	zone         *time.Location

	last int64
	text string
}

func (t *timeTexts) of(timestamp int64) string {
	if timestamp < 0 {
		return t.none
	}
	if count := timestamp / t.unit.Milliseconds(); t.text == "" || count != t.last {
		t.last = count
		t.text = time.UnixMilli(timestamp).In(t.zone).Format(t.layout)
	}
	return t.text
}

const utcLayout = "2006-01-02T15:04:05.000Z"

// WriteCSV writes a line for each group, with its values, its number of records, and its first and last time.
func (c *Counts) WriteCSV(out io.Writer) error {
	titles := c.Columns.AppendCSVTitles(nil)
	titles = append(titles[:len(titles)-1], ",records,first,last\n"...)
	times := timeTexts{layout: utcLayout, unit: time.Millisecond, zone: time.UTC}
	return c.write(out, titles, func(line []byte, g *Group) []byte {
		for _, v := range g.Values() {
			line = append(v.AppendCSV(line), ',')
		}
		line = append(strconv.AppendInt(line, int64(g.Records), 10), ',')
		line = append(append(line, times.of(g.First)...), ',')
		return append(line, times.of(g.Last)...)
	})
}

// WriteJSON is like WriteCSV for JSON Lines. The name of each column is that of its field.
func (c *Counts) WriteJSON(out io.Writer) error {
	times := timeTexts{layout: `"` + utcLayout + `"`, unit: time.Millisecond, zone: time.UTC, none: "null"}
	return c.write(out, nil, func(line []byte, g *Group) []byte {
		line = append(line, '{')
		for i, v := range g.Values() {
			line = append(jsonform.AppendString(line, []byte(c.Columns.Columns[i].Name)), ':')
			line = append(v.AppendJSON(line), ',')
		}
		line = strconv.AppendInt(append(line, `"records":`...), int64(g.Records), 10)
		line = append(append(line, `,"first":`...), times.of(g.First)...)
		return append(append(append(line, `,"last":`...), times.of(g.Last)...), '}')
	})
}

func (c *Counts) write(out io.Writer, head []byte, appendGroup func([]byte, *Group) []byte) error {
	w := bufio.NewWriterSize(out, 64<<10)
	_, _ = w.Write(head) // Flush returns the first error
	for _, g := range c.Groups() {
		_, _ = w.Write(append(appendGroup(w.AvailableBuffer(), g), '\n'))
	}
	return w.Flush()
}
