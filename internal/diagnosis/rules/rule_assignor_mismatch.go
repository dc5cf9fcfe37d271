package rules

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

var assignorMismatch = &rule{
	name:     "assignor-mismatch",
	severity: failure,
	cause:    "assignor-mismatch",
	needs:    traffic.Bodies,
	errors:   []string{"INCONSISTENT_GROUP_PROTOCOL"},
	doc:      doc("A client cannot join because it has none of the assignors of the group."),
	find:     findAssignorMismatch,
}

func findAssignorMismatch(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s cannot join group %s, because they have no assignor in common (%s)", describe(x.Client), x.Group, x.Error)
		g := q.Group(x.Group)
		if g == nil {
			continue
		}
		if i := slices.IndexFunc(g.Rejected, func(m *model.Member) bool { return m.Client == x.Client }); i >= 0 {
			f.say("It offers %s", cmp.Or(prose.List(g.Rejected[i].Assignors), "none"))
		}
		if g.Assignor.V != "" {
			f.say("The group of %s uses %s", memberNames(members(g)), g.Assignor.V)
		}
	}
}
