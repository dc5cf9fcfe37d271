package sim_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/testkit/testsize"
	"github.com/kscope/kscope/internal/testkit/truth"
)

// Each statement agrees with the journals. Saying less must not pass for that, so most outages need an exact beginning.
func TestLawTruth(t *testing.T) {
	lab := newLab(t)
	var dated int
	var undated []string
	var all truth.Statements
	for i := range cmp.Or(*seeds, testsize.Of[uint64](3, 10)) {
		a, err := lab.Audit(*firstSeed+i, testsize.Of(4, 12))
		if err != nil {
			t.Fatal(err)
		}
		for _, mistake := range a.Mistakes {
			t.Errorf("seed %d, %s", *firstSeed+i, mistake)
		}
		dated, undated, all = dated+a.Dated, append(undated, a.Undated...), append(all, a.Statements...)
	}
	if 9*len(undated) > dated {
		t.Errorf("only %d outages have their beginning, and not these:\n%s", dated, strings.Join(undated, "\n"))
	}
	for _, kind := range truth.Kinds() {
		if !slices.ContainsFunc(all, func(s truth.Statement) bool { return s.Kind == kind && s.Verdict == truth.True }) {
			t.Errorf("no statement of the kind %q was graded", kind)
		}
	}
	t.Log(all.Summary())
}
