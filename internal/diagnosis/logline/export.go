package logline

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxExport is the size in bytes of the pieces of an export that are put into the order of time.
const maxExport = 32 << 20

// row is an entry of an export, with its stack trace.
type row struct {
	line int // the number of its first line
	text []byte
}

// isNewestFirst reports whether the times in some rows mostly fall. Those of threads can fall a little in any log.
func isNewestFirst(rows []row) bool {
	const least, ratio = 2, 4
	var last moment
	falls, rises := 0, 0
	for i, r := range rows {
		now := momentOf(r.text, i+1)
		if now.clock == noClock {
			continue
		}
		if d, ok := now.since(last); ok && d < 0 {
			falls++
		} else if ok && d > 0 {
			rises++
		}
		last = now
	}
	return falls >= least && falls > ratio*rises
}

// rowsOf divides a text before each line that has a time and is no part of a stack trace.
func rowsOf(text []byte, firstLine int) (rows []row) {
	start, end := 0, 0
	for line := range bytes.Lines(text) {
		isHead := momentOf(line, 1).clock != noClock && !isException(line) && !isLink(line)
		if isHead || rows == nil {
			rows, start = append(rows, row{line: firstLine}), end
		}
		end += len(line)
		rows[len(rows)-1].text = text[start:end]
		firstLine++
	}
	return rows
}

// addRows adds some rows in the order of time.
func (l *Log) addRows(rows []row) {
	if isNewestFirst(rows) {
		slices.Reverse(rows)
	}
	for _, r := range rows {
		l.at.Line = r.line
		for line := range bytes.Lines(r.text) {
			for piece := range slices.Chunk(line, MaxLine) {
				l.addLine(bytes.TrimRight(piece, "\r\n"), &piece[0] != &line[0])
			}
			l.at.Line++
		}
	}
}

// readReversed adds the lines of a file that has the newest entry first.
func (l *Log) readReversed(r io.Reader) error {
	in := bufio.NewReaderSize(r, MaxLine)
	for next := 1; ; {
		text, err := io.ReadAll(io.LimitReader(in, maxExport))
		isLast := len(text) < maxExport
		if !isLast {
			rest, _ := in.ReadSlice('\n') // an error recurs in the next read
			text = append(text, rest...)
		}
		rows := rowsOf(text, next)
		for range bytes.Lines(text) {
			next++
			l.report.Lines++
		}
		l.addRows(rows)
		if isLast || err != nil {
			return err
		}
	}
}

// table has the columns of a log in CSV, as Kibana, Datadog, Grafana, Splunk and CloudWatch export it.
type table struct {
	comma                rune
	time, level, message int // level can be -1
}

// tableOf returns the columns that the first line of a text names, if these are the columns of a log.
func tableOf(text []byte) (t table, ok bool) {
	header, _, _ := bytes.Cut(text, []byte("\n"))
	for _, t.comma = range ",;\t" {
		names, err := t.reader(bytes.NewReader(bytes.ToLower(header))).Read()
		if err != nil {
			continue
		}
		column := func(known ...string) int {
			return slices.IndexFunc(names, func(name string) bool {
				return slices.Contains(known, strings.Trim(name[strings.LastIndexByte(name, '.')+1:], "@_ "))
			})
		}
		t.time, t.level = column("timestamp", "time", "date", "datetime"), column("level", "status", "severity", "loglevel")
		t.message = column("message", "msg", "content", "log", "line", "raw")
		if t.time >= 0 && t.message >= 0 {
			return t, true
		}
	}
	return table{}, false
}

func (t table) reader(r io.Reader) *csv.Reader {
	in := csv.NewReader(r)
	in.Comma, in.FieldsPerRecord, in.LazyQuotes = t.comma, -1, true
	return in
}

// timeIn returns the time in a field, if that has a date, or counts seconds or a smaller unit since 1970.
func timeIn(field string) (at time.Time, ok bool) {
	n, err := strconv.ParseInt(field, 10, 64)
	if unit := map[int]time.Duration{10: time.Second, 13: time.Millisecond, 16: time.Microsecond, 19: 1}[len(field)]; err == nil && unit > 0 {
		return time.Unix(0, n*int64(unit)).UTC(), true
	}
	if m := momentOf([]byte(field+" "), 1); m.isDated() {
		return m.time(), true
	}
	return at, false
}

// text returns the fields of a row as the lines of a log. The time has the form of a prefix of kubectl, so that
// a stack trace with a row for each line is joined again.
func (t table) text(fields []string) []byte {
	if len(fields) <= max(t.time, t.level, t.message) {
		return []byte(strings.Join(fields, " "))
	}
	text := []byte(fields[t.time] + " ")
	if at, ok := timeIn(fields[t.time]); ok {
		text = at.AppendFormat(text[:0], "2006-01-02T15:04:05.000 ")
	}
	first, trace, _ := strings.Cut(fields[t.message], "\n")
	if start := bytes.TrimSpace([]byte(first)); isFrame(start) || isLink(start) {
		return append(text, fields[t.message]...)
	}
	if t.level >= 0 && levelOf([]byte(first)) == noLevel && !isException([]byte(first)) {
		text = append(text, strings.ToUpper(fields[t.level])+" "...)
	}
	text = append(text, first...)
	for i, field := range fields {
		switch {
		case i == t.time, i == t.level, i == t.message, field == "", field == "-":
		case strings.Contains(field, "\n"):
			trace += "\n" + field
		default:
			text = append(text, " ("+strings.Trim(field, `"`)+")"...)
		}
	}
	return append(text, "\n"+trace...)
}

// readTable adds the rows of a log in CSV.
func (l *Log) readTable(t table, r io.Reader) error {
	var rows []row
	in, size, before := t.reader(r), 0, l.report.Lines
	for isHeader := true; ; isHeader = false {
		fields, err := in.Read()
		if err != nil {
			l.addRows(rows)
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		first, _ := in.FieldPos(0)
		last, _ := in.FieldPos(len(fields) - 1)
		l.report.Lines = before + last + strings.Count(fields[len(fields)-1], "\n")
		if isHeader {
			continue
		}
		rows = append(rows, row{first, t.text(fields)})
		size += len(rows[len(rows)-1].text)
		if size > maxExport {
			l.addRows(rows)
			rows, size = nil, 0
		}
	}
}
