package groups

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var MemberDied = &check.Rule{
	Name:     "member-died",
	Title:    "A consumer has crashed",
	Severity: check.Notice,
	Cause:    "member-died",
	Needs:    check.Requests,
	Doc: check.Doc("A member stops without leaving its group, and is removed after its session timeout, or after %v if "+
		"that is unknown.", signs.ShortestSession),
	Cases: []*check.Case{caseDiesAgain},
	Find:  findMemberDied,
}

var caseDiesAgain = &check.Case{
	Severity: check.Warning,
	When:     check.Doc("The same program does so again, or a member that has taken over."),
}

func findMemberDied(q *check.Pass) {
	for _, g := range q.Groups() {
		all := lists.Where(g.Former, func(m *model.Member) bool { return signs.Died(m) && !mayLackLeave(q, m) })
		if len(all) == 0 {
			continue
		}
		f, m := departed(q, g, all, "%s stopped without leaving %s", words.ConsumerNames(all), words.GroupName(g))
		if readsOn(q, g, m) {
			f.Retitle("%s lost its place in %s, but {goes|went} on reading",
				words.ConsumerNames(all[len(all)-1:]), words.GroupName(g))
			f.Say("The coordinator got no heartbeats of %s for %s", words.MemberName(m), words.Duration(m.Left.Silence))
			continue
		}
		f.Say("The requests of %s ended, as after a crash, a kill or a loss of the network", words.MemberName(m))
		if len(m.Assigned.V) > 0 {
			f.Say("No member read %s for %s, until the session timed out",
				words.Places(slices.Clone(m.Assigned.V)), words.Duration(m.Left.Silence))
		}
		isAgain := len(lists.GroupBy(all, identity)) < len(all) || m.Heard.At.After(all[0].Left.At) && len(m.Assigned.V) > 0
		if isAgain && !m.Twin {
			f.Is(caseDiesAgain)
		}
	}
}

// mayLackLeave reports whether the capture has lost packets of a member where it would have left its group.
func mayLackLeave(q *check.Pass, m *model.Member) bool {
	book, at := q.Book, m.Heard.At
	return book.WasLossy(at) && book.HasHoles(m.Client, model.Period{From: at, To: at})
}

// readsOn reports whether a former member has gone on reading beside the one that got its partition.
func readsOn(q *check.Pass, g *model.Group, m *model.Member) bool {
	return slices.ContainsFunc(q.Book.Readings(), func(r *guarantees.Reading) bool {
		isParty := r.Group == g && (r.Rival == m.Client || r.Shared.Client == m.Client)
		return isParty && r.Shared.Last.Sub(m.Left.At) >= guarantees.SharedFor
	})
}
