package testsize

import (
	"cmp"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"testing"
)

// All reports whether the tests have their full size.
func All() bool { return os.Getenv("KSCOPE_ALL") == "1" }

// Of returns the value for the present size, such as a number of seeds.
func Of[T any](quick, all T) T {
	if All() {
		return all
	}
	return quick
}

// Takes reports whether the case with an index runs. The quick size has the first and then every nth.
func Takes(index, n int) bool { return index%n == 0 || All() }

// Sample returns the cases for which [Takes] is true.
func Sample[T any](cases []T, n int) (taken []T) {
	for i, c := range cases {
		if Takes(i, n) {
			taken = append(taken, c)
		}
	}
	return taken
}

// SampleMap is like [Sample] for cases with names, which it takes in the order of these.
func SampleMap[K cmp.Ordered, V any](cases map[K]V, n int) map[K]V {
	taken := map[K]V{}
	for _, name := range Sample(slices.Sorted(maps.Keys(cases)), n) {
		taken[name] = cases[name]
	}
	return taken
}

// Further skips a test unless [All] is true. It is for a further release, library or variant of a test that runs in
// both sizes, and never for a property or a law.
func Further(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("make test-all runs it")
	}
}

// Computes skips a test under the race detector, which would make it ten times as slow. It is for a test that computes
// much on one goroutine, or that only repeats the exchanges of other tests.
func Computes(t testing.TB) {
	t.Helper()
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("make test runs it")
	}
}
