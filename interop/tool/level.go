package tool

import (
	"os"
	"testing"
)

// All reports whether the tests of further releases, libraries and variants run: KSCOPE_ALL=1, which
// make test-all sets.
func All() bool { return os.Getenv("KSCOPE_ALL") == "1" }

// Further marks a test of a further release, library or variant. It skips the test unless [All] is true.
func Further(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("make test-all runs it")
	}
}
