package testsize_test

import (
	"fmt"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// skipper records a skip, which would otherwise appear in the list of skipped tests.
type skipper struct {
	testing.TB
	hasSkipped bool
}

func (s *skipper) Skip(...any) { s.hasSkipped = true }

func TestSizes(t *testing.T) {
	for all, want := range map[string]string{"": "3 [a d] map[1:2 5:6] false", "0": "3 [a d] map[1:2 5:6] false", "1": "30 [a b c d e] map[1:2 3:4 5:6] true"} {
		t.Setenv("KSCOPE_ALL", all)
		skips := &skipper{TB: t}
		testsize.Further(skips)
		some, named := testsize.Sample([]string{"a", "b", "c", "d", "e"}, 3), testsize.SampleMap(map[int]int{1: 2, 3: 4, 5: 6}, 2)
		if got := fmt.Sprint(testsize.Of(3, 30), some, named, !skips.hasSkipped); got != want {
			t.Errorf("KSCOPE_ALL=%s: got %s, want %s", all, got, want)
		}
	}
}
