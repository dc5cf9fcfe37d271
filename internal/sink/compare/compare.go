package compare

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/term"
	"github.com/kscope/kscope/internal/traffic"
)

// Recording is what traffic shows about the behavior of clients. It is a traffic.Sink; the
// zero value is empty.
type Recording struct {
	apis  map[string]*usage
	steps []string // requests in order; repeated ones count once
	more  bool     // steps are missing because of maxSteps
}

// usage is how the clients used an API.
type usage struct {
	versions       []int
	count          int
	sent, received int // bytes
	errors         map[string]bool
}

// maxSteps bounds the requests whose order is compared, because that takes quadratic time.
const maxSteps = 3000

// Needs implements traffic.Sink.
func (r *Recording) Needs() traffic.Need { return traffic.Bodies | traffic.Messages }

// Add implements traffic.Sink.
func (r *Recording) Add(x *traffic.Event) error {
	if x.API == "" {
		return nil // only the response was captured
	}
	u := r.apis[x.API]
	if u == nil {
		if u = (&usage{errors: map[string]bool{}}); r.apis == nil {
			r.apis = map[string]*usage{}
		}
		r.apis[x.API] = u
	}
	if !slices.Contains(u.versions, x.Version) && x.IsRequest() {
		u.versions = append(u.versions, x.Version)
	}
	u.count, u.sent, u.received = u.count+1, u.sent+x.Sent, u.received+x.Received
	for _, e := range x.Error {
		u.errors[e] = true
	}
	step := strings.TrimSpace(x.API + " " + strings.Join(slices.Concat(x.Group, x.Transaction, x.Topic), ", "))
	step = term.OneLine(step)
	switch n := len(r.steps); {
	case n > 0 && r.steps[n-1] == step:
	case n < maxSteps:
		r.steps = append(r.steps, step)
	default:
		r.more = true
	}
	return nil
}

// Close implements traffic.Sink.
func (r *Recording) Close(*traffic.Summary) error { return nil }

// apis returns the names of the APIs in either recording.
func apis(from, to *Recording) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(from.apis)), maps.Keys(to.apis))
	slices.Sort(names)
	return slices.Compact(names)
}

// Table returns the heads of a table, and a row for each API.
func Table(from, to *Recording) [][]string {
	rows := [][]string{{"REQUEST", "VERSION", "COUNT", "SENT", "RECEIVED", "ERRORS"}}
	for _, name := range apis(from, to) {
		line, after := []string{name}, to.apis[name].cells()
		for i, before := range from.apis[name].cells() {
			line = append(line, change(before, after[i]))
		}
		rows = append(rows, line)
	}
	return rows
}

// JSON returns an object for each API.
func JSON(from, to *Recording) (all []any) {
	for _, name := range apis(from, to) {
		all = append(all, map[string]any{"request": name, "from": from.apis[name].json(), "to": to.apis[name].json()})
	}
	return all
}

// WriteOrder writes where the order of requests differs.
func WriteOrder(w io.Writer, from, to *Recording) error {
	b := bufio.NewWriter(w)
	writeSteps(b, from.steps, to.steps)
	if from.more || to.more {
		fmt.Fprintf(b, "Only the order of the first %s different requests was compared.\n", prose.Number(maxSteps))
	}
	return b.Flush()
}

// cells returns the values for a table. Sizes are averages.
func (u *usage) cells() []string {
	if u == nil {
		return []string{"none", "0", "", "", ""}
	}
	slices.Sort(u.versions)
	versions := strings.Trim(fmt.Sprint(u.versions), "[]")
	errors := strings.Join(slices.Sorted(maps.Keys(u.errors)), ", ")
	return []string{versions, prose.Number(u.count), row.SizeText(int64(u.sent / u.count)), row.SizeText(int64(u.received / u.count)), errors}
}

func (u *usage) json() any {
	if u == nil {
		return nil
	}
	slices.Sort(u.versions)
	return map[string]any{"versions": u.versions, "count": u.count, "sent": u.sent, "received": u.received, "errors": slices.Sorted(maps.Keys(u.errors))}
}

// change returns a value, or both if they differ.
func change(from, to string) string {
	switch {
	case from == to:
		return from
	case from == "":
		return "-> " + to
	case to == "":
		return from + " ->"
	}
	return from + " -> " + to
}

// stepsAround is how many equal steps surround the differences.
const stepsAround = 2

// writeSteps prints where the order of requests differs, as a diff of lines.
func writeSteps(w *bufio.Writer, from, to []string) {
	lines := compareSteps(from, to)
	if !slices.ContainsFunc(lines, func(l string) bool { return l[0] != ' ' }) {
		fmt.Fprintln(w, "\nThe requests have the same order.")
		return
	}
	fmt.Fprintln(w, "\nOrder of the requests:")
	printed := -1
	for i, line := range lines {
		near := lines[max(i-stepsAround, 0):min(i+stepsAround+1, len(lines))]
		if !slices.ContainsFunc(near, func(l string) bool { return l[0] != ' ' }) {
			continue
		}
		if i > printed+1 {
			fmt.Fprintln(w, "  ...")
		}
		fmt.Fprintln(w, line)
		printed = i
	}
	if printed < len(lines)-1 {
		fmt.Fprintln(w, "  ...")
	}
}

// compareSteps returns the steps of both lists. Those of only one list begin with - or +.
func compareSteps(from, to []string) (lines []string) {
	// common[i][j] is the length of the longest common part of from[i:] and to[j:].
	common := make([][]int32, len(from)+1)
	for i := range common {
		common[i] = make([]int32, len(to)+1)
	}
	for i := len(from) - 1; i >= 0; i-- {
		for j := len(to) - 1; j >= 0; j-- {
			if from[i] == to[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}
	i, j := 0, 0
	for i < len(from) || j < len(to) {
		switch {
		case i < len(from) && j < len(to) && from[i] == to[j]:
			lines = append(lines, "  "+from[i])
			i, j = i+1, j+1
		case j == len(to) || i < len(from) && common[i+1][j] >= common[i][j+1]:
			lines = append(lines, "- "+from[i])
			i++
		default:
			lines = append(lines, "+ "+to[j])
			j++
		}
	}
	return lines
}
