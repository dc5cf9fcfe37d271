package check

import "testing"

func TestCaseReplacesTheTitle(t *testing.T) {
	titled, later := &Case{Title: "A topic has few replicas"}, &Case{Severity: Notice}
	r := &Rule{Title: "A partition refuses writes", Cases: []*Case{titled, later}}
	if got := (&Draft{Rule: r}).Is(later).Result().Title; got != r.Title {
		t.Errorf("got %q, want %q", got, r.Title)
	}
	if got := (&Draft{Rule: r}).Is(titled).Is(later).Result().Title; got != titled.Title {
		t.Errorf("got %q, want %q", got, titled.Title)
	}
}
