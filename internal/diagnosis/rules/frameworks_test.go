package rules_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/framework"
)

func TestHabitsNameRules(t *testing.T) {
	for _, f := range framework.All() {
		for _, name := range slices.AppendSeq(lists.Map(f.Habits, func(h framework.Habit) string { return h.Rule }), maps.Keys(f.Doubts)) {
			name, _, _ = strings.Cut(name, "/")
			if !slices.ContainsFunc(sharedRules, func(r *check.Rule) bool { return r.Name == name }) {
				t.Errorf("%s: there is no rule %s", f.ID, name)
			}
		}
	}
}
