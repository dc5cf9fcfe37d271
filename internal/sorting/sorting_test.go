package sorting_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/sorting"
)

func TestStable(t *testing.T) {
	words := []string{"ccc", "bb", "z", "aa", "y"}
	got := sorting.Stable(words, func(a, b string) int { return len(a) - len(b) })
	if want := []string{"z", "y", "bb", "aa", "ccc"}; !slices.Equal(got, want) || !slices.Equal(words, want) {
		t.Errorf("got %q and %q in place, want %q", got, words, want)
	}
}
