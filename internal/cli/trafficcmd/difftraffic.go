package trafficcmd

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
)

// recording is what a capture file says about the behavior of clients.
type recording struct {
	apis  map[string]*usage
	steps []string // requests in order; repeated ones count once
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

// IsFile reports whether the argument is a file, and not the name of a message.
func IsFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// DiffTraffic compares the requests in two capture files.
func DiffTraffic(ctx context.Context, e *env.Env, files []string, output string) error {
	a := &app{e}
	if output != "table" && output != "json" {
		return fmt.Errorf("-o %s is for messages and releases; captures have table and json", output)
	}
	var both [2]*recording
	for i, file := range files {
		var err error
		if both[i], err = a.record(ctx, file); err != nil {
			return err
		}
	}
	names := map[string]bool{}
	for _, r := range both {
		for name := range r.apis {
			names[name] = true
		}
	}
	w := bufio.NewWriter(a.Out)
	rows := [][]string{{"REQUEST", "VERSION", "COUNT", "SENT", "RECEIVED", "ERRORS"}}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		cells := [2][]string{both[0].apis[name].cells(), both[1].apis[name].cells()}
		line := []string{name}
		for i := range cells[0] {
			line = append(line, change(cells[0][i], cells[1][i]))
		}
		rows = append(rows, line)
		if output == "json" {
			env.WriteJSON(w, map[string]any{"request": name, "from": both[0].apis[name].json(), "to": both[1].apis[name].json()})
		}
	}
	if output == "json" {
		return w.Flush()
	}
	if err := a.Table(rows); err != nil {
		return err
	}
	writeSteps(w, both[0].steps, both[1].steps)
	return w.Flush()
}

// record reads a capture file.
func (a *app) record(ctx context.Context, file string) (*recording, error) {
	t, err := a.traffic([]string{file}, &trafficFlags{})
	if err != nil {
		return nil, err
	}
	r := &recording{apis: map[string]*usage{}}
	t.add = func(x *row.Row, _ *capture.Exchange) {
		if x.API == "" {
			return // only the response was captured
		}
		u := r.apis[x.API]
		if u == nil {
			u = &usage{errors: map[string]bool{}}
			r.apis[x.API] = u
		}
		if !slices.Contains(u.versions, x.Version) && x.Key != row.NoKey {
			u.versions = append(u.versions, x.Version)
		}
		u.count, u.sent, u.received = u.count+1, u.sent+x.Sent, u.received+x.Received
		for _, e := range x.Error {
			u.errors[e] = true
		}
		step := strings.TrimSpace(x.API + " " + strings.Join(slices.Concat(x.Group, x.Transaction, x.Topic), ", "))
		if n := len(r.steps); (n == 0 || r.steps[n-1] != step) && n < maxSteps {
			r.steps = append(r.steps, step)
		}
	}
	return r, t.read(ctx)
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
