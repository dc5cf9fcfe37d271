package logline

import (
	"strings"
	"testing"
)

func TestClientsOutsideTheJVM(t *testing.T) {
	explain := explainer()
	cases(t, "testdata/bindings.txt", func(want, text string) {
		if got := ids(explain(text)); got != strings.TrimPrefix(want, "-") {
			t.Errorf("%s:\n\tgot %q, want %q", text, got, want)
		}
	})
}
