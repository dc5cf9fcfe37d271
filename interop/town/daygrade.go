package town

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// quietPart owns the alerts and lines that are about no fault.
const quietPart = "quiet"

// IsDay reports whether a folder has the files of [Town.ObserveDay].
func IsDay(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, dayFile))
	return err == nil
}

// GradeDay judges the alerts and the lines of the watch in a folder.
func GradeDay(dir string) ([]Row, error) {
	data, err := os.ReadFile(filepath.Join(dir, dayFile))
	if err != nil {
		return nil, err
	}
	var d dayTruth
	if err := json.Unmarshal(data, &d); err != nil {
		return nil, fmt.Errorf("%s: %w", dayFile, err)
	}
	rows := d.gradeAlerts()
	output, err := readOutput(dir, dayWatch)
	if err != nil {
		return append(rows, Row{Name: "--watch", Result: err.Error()}), nil
	}
	return append(rows, d.countLines(string(output))...), nil
}

// ownerOf returns the fault that a text names first, among those that have begun at a time. Without one, it returns quietPart.
func (d *dayTruth) ownerOf(text string, at time.Time) string {
	owner, first := quietPart, len(text)
	for _, f := range d.Faults {
		if at.Before(f.Began.Truncate(time.Second)) { // lines have whole seconds
			continue
		}
		names := regexp.MustCompile(`(?i)\b(` + strings.Join(lists.Map(f.Parties, regexp.QuoteMeta), "|") + `)\b`)
		if match := names.FindStringIndex(text); match != nil && match[0] < first {
			owner, first = f.Name, match[0]
		}
	}
	return owner
}

// subject returns the labels of an alert that can name the party of a fault.
func (a *alert) subject() string { return a.Labels["consumergroup"] + ", node " + a.Labels["node"] }

// gradeAlerts returns a row for the quiet part, and one for each fault.
func (d *dayTruth) gradeAlerts() []Row {
	fired, details := map[string][]*alert{}, map[string][]string{}
	for _, a := range d.Alerts {
		owner := d.ownerOf(a.subject(), a.ActiveAt)
		details[owner] = append(details[owner], d.describe(a))
		if !a.Fired.IsZero() {
			fired[owner] = append(fired[owner], a)
		}
	}
	quiet := fired[quietPart]
	ofFirstTest := lists.Where(quiet, func(a *alert) bool { return d.FirstTest != "" && a.Labels["consumergroup"] == d.FirstTest })
	rows := []Row{{
		Name: "alerts, " + quietPart, Details: details[quietPart], Passed: len(quiet) <= 1 && len(ofFirstTest) == len(quiet),
		Result: fmt.Sprintf("%d for the first test group (at most 1); %d other (none)", len(ofFirstTest), len(quiet)-len(ofFirstTest)),
	}}
	for _, f := range d.Faults {
		all := fired[f.Name]
		row := Row{Name: "alerts, " + f.Name, Details: details[f.Name], Passed: len(all) == 1, Result: fmt.Sprint(len(all), " (exactly 1)")}
		if len(all) > 0 {
			first := slices.MinFunc(all, func(a, b *alert) int { return a.Fired.Compare(b.Fired) })
			row.Result += fmt.Sprint(", after ", first.Fired.Sub(f.Began).Round(time.Second))
		}
		if row.Passed && all[0].Ended.IsZero() == ends(f) {
			row.Passed = false
			row.Result += ", but it does not end together with the fault"
		}
		rows = append(rows, row)
	}
	return rows
}

// ends reports whether a fault of a day is over before the day is.
func ends(f Fault) bool { return f.Name == frozenBroker }

// describe returns an alert with its times.
func (d *dayTruth) describe(a *alert) string {
	clock := func(at time.Time) string { return at.In(d.Began.Location()).Format(time.TimeOnly) }
	text := fmt.Sprintf("%s: pending from %s", a, clock(a.ActiveAt))
	if !a.Fired.IsZero() {
		text += ", FIRING from " + clock(a.Fired)
	}
	if !a.Ended.IsZero() {
		text += " to " + clock(a.Ended)
	}
	return text
}

// countLines returns a row without a goal for the lines of the watch about the quiet part, and one for each fault.
func (d *dayTruth) countLines(output string) (rows []Row) {
	lines := map[string][]string{}
	for line := range strings.Lines(output) {
		stamp, text, _ := strings.Cut(line, "  ")
		at, _ := time.ParseInLocation(time.DateTime, stamp, d.Began.Location()) // a line without a time precedes all faults
		owner := d.ownerOf(text, at)
		lines[owner] = append(lines[owner], strings.TrimSpace(line))
	}
	add := func(owner, expected string) {
		all := lines[owner]
		over := len(lists.Where(all, func(line string) bool { return strings.Contains(line, "  over  ") }))
		result := fmt.Sprintf("%d warnings or errors, %d ends (%s)", len(all)-over, over, expected)
		rows = append(rows, Row{Name: "lines, " + owner, Extra: true, Details: all, Result: result})
	}
	add(quietPart, "at most 1 and 1 expected")
	for _, f := range d.Faults {
		if ends(f) {
			add(f.Name, "1 and 1 expected")
		} else {
			add(f.Name, "1 and 0 expected")
		}
	}
	return rows
}
