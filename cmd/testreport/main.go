package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

func main() {
	logs := flag.Bool("logs", false, "also print the logs of tests that pass")
	flag.Parse()
	if err := run(os.Stdout, os.Stdin, *logs); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(1)
	}
}

// An event is a line of go test -json. Test is empty in those of a package.
type event struct{ Action, Package, Test, Output string }

// name identifies the test. The name of a package is a prefix of those of its tests.
func (e event) name() string {
	return strings.TrimPrefix(e.Package, "github.com/kscope/kscope/") + " " + e.Test
}

type report struct {
	w       io.Writer
	logs    bool
	running map[string][]string // output by name
	passed  int
	skipped []string
	further map[string][]string // the subtests that are left to make test-all, by package and test
	failed  []string
}

func run(w io.Writer, in io.Reader, logs bool) error {
	r := &report{w: w, logs: logs, running: map[string][]string{}, further: map[string][]string{}}
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			fmt.Fprintln(w, lines.Text())
			continue
		}
		r.add(e)
	}
	r.flush("")
	slices.Sort(r.skipped)
	for _, line := range r.skipped {
		fmt.Fprintln(w, "skip ", line)
	}
	skipped := len(r.skipped) + r.listFurther()
	fmt.Fprintf(w, "tests: %d passed, %d skipped\n", r.passed, skipped)
	switch {
	case len(r.failed) > 0:
		return errors.New("failed: " + strings.Join(r.failed, ", "))
	case r.passed+skipped == 0:
		return errors.New("no test has run")
	}
	return lines.Err()
}

func (r *report) add(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.w, e.Output)
	case "output":
		if !isProgress(e.Output) {
			r.running[e.name()] = append(r.running[e.name()], e.Output)
		}
	case "pass", "fail", "skip":
		r.end(e)
	}
}

// isProgress reports whether a line only repeats an event.
func isProgress(line string) bool {
	starts := []string{"=== RUN", "=== PAUSE", "=== CONT", "=== NAME", "--- PASS", "--- SKIP", "PASS\n", "?   \t"}
	line = strings.TrimLeft(line, " ")
	return slices.ContainsFunc(starts, func(start string) bool { return strings.HasPrefix(line, start) })
}

// end handles the result of a test or package.
func (r *report) end(e event) {
	output := r.running[e.name()]
	delete(r.running, e.name())
	switch {
	case e.Test == "":
		r.flush(e.name())
		if e.Action == "fail" {
			r.failed = append(r.failed, strings.TrimSpace(e.name()))
		}
	case e.Action == "skip" && strings.HasSuffix(strings.Join(output, ""), furtherReason):
		test, subtest, _ := strings.Cut(e.Test, "/")
		e.Test = test
		r.further[e.name()] = append(r.further[e.name()], subtest)
		return
	case e.Action == "skip":
		reason := strings.Fields(strings.Join(output, ""))
		r.skipped = append(r.skipped, e.name()+": "+strings.Join(reason, " "))
		return
	case e.Action == "pass":
		r.passed++
		if !r.logs {
			return
		}
	}
	fmt.Fprint(r.w, strings.Join(output, ""))
}

// furtherReason is the reason with which Further in interop/tool skips a test.
const furtherReason = "make test-all runs it\n"

// listFurther prints a line for each test that is left to make test-all, with its skipped subtests. It
// returns the number of skips.
func (r *report) listFurther() (n int) {
	if len(r.further) > 0 {
		fmt.Fprintln(r.w, "left to make test-all:")
	}
	for _, name := range slices.Sorted(maps.Keys(r.further)) {
		subtests := slices.Sorted(slices.Values(r.further[name]))
		fmt.Fprintln(r.w, strings.TrimSuffix("  "+name+": "+strings.Join(subtests, ", "), ": "))
		n += len(subtests)
	}
	return n
}

// flush prints the output of tests that have no result, as after a timeout.
func (r *report) flush(prefix string) {
	for _, name := range slices.Sorted(maps.Keys(r.running)) {
		if strings.HasPrefix(name, prefix) {
			fmt.Fprintf(r.w, "--- NO RESULT: %s\n%s", name, strings.Join(r.running[name], ""))
			delete(r.running, name)
		}
	}
}
