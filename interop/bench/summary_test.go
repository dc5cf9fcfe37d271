package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestManual checks that the table in the manual has the rows that make bench prints.
func TestManual(t *testing.T) {
	text, err := os.ReadFile("../../docs/project/performance.md")
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.QuoteMeta(summaryHead)
	for _, h := range (&summary{suites: newSuites()}).headlines() {
		want += strings.ReplaceAll(regexp.QuoteMeta("| "+h.task+" |…|…| "+h.peer+" |…|…|\n"), "…", `[^|]*`)
	}
	if !regexp.MustCompile(want + `\n`).Match(text) {
		t.Errorf("the manual lacks a table that matches\n%s", want)
	}
}

func TestResultOfBenchmark(t *testing.T) {
	u := newSuites()["oldtown"]
	u.output = "BenchmarkOldTown/usual/doctor-2 \t 1\t 12.00 MB\t 89.00 peak-MB\t 9.512 s\n" +
		"BenchmarkOldTown/usual/describe-2 \t 1\t 70.00 peak-MB\t 158.2 peer-s\t 5.634 s\n--- BENCH: BenchmarkOldTown/usual/describe-2\n"
	for name, want := range map[string]string{
		"OldTown/usual/doctor":   "| a | 9.5 s | 89 MiB | b |  |  |\n",
		"OldTown/usual/describe": "| a | 5.6 s | 70 MiB | b | 160 s | 0.036 |\n",
	} {
		r, err := u.result(name)
		if got := (headline{task: "a", peer: "b"}).line(r); got != want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, want)
		}
	}
	if _, err := u.result("OldTown/usual"); err == nil {
		t.Error("a benchmark without a line has a result")
	}
}
