package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// deploymentTime is for how long old and new members of one application can have different topics.
const deploymentTime = 30 * time.Second

var MixedSubscriptions = &check.Rule{
	Name:     "mixed-subscriptions",
	Title:    "Members subscribe to different topics",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "mixed-subscriptions",
	Needs:    check.Members,
	State:    check.OfClients,
	Doc:      check.Doc("A member gets partitions of a topic that it does not subscribe to."),
	Cases:    []*check.Case{caseDeployment},
	Find:     findMixedSubscriptions,
}

var caseDeployment = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("The member leaves within %v.", deploymentTime),
}

func findMixedSubscriptions(q *check.Pass) {
	for _, g := range q.Groups() {
		if g.Protocol != model.ClassicProtocol {
			continue // coordinators respect subscriptions
		}
		everyone := signs.Members(g)
		all := lists.Where(everyone, func(m *model.Member) bool { return unwanted(m) != nil && !readsUnwanted(q, g, m) })
		if len(all) == 0 {
			continue // different topics alone do no harm
		}
		m := all[len(all)-1]
		f := q.Report(check.SeenAt(m.Assigned.Seen, m.Heard), m.Client,
			"%s {does|did} not read %s", words.GroupName(g), words.FewPlaces(unwanted(m))).In(g)
		f.Explain("its members {subscribe|subscribed} to different topics")
		f.Say("Consumer %s got %s, but {subscribes|subscribed} to %s", words.MemberName(m), words.Places(unwanted(m)), signs.TopicsOf(m))
		if i := slices.IndexFunc(everyone, func(o *model.Member) bool { return readOtherTopics(m, o) }); i >= 0 {
			f.Say("Consumer %s {subscribes|subscribed} to %s", words.MemberName(everyone[i]), signs.TopicsOf(everyone[i]))
		}
		stays := func(m *model.Member) bool { return !m.Left.Known() || m.Heard.At.Sub(m.Assigned.At) >= deploymentTime }
		if !slices.ContainsFunc(all, stays) {
			f.Is(caseDeployment)
		}
	}
}

// unwanted returns the partitions of a member whose topics it does not subscribe to.
func unwanted(m *model.Member) []model.Place {
	if len(m.Topics) == 0 {
		return nil // its topics are unknown
	}
	if m.Assigned.At.Before(m.Rejoined) {
		return nil // the assignment is that for an earlier subscription
	}
	return lists.Where(m.Assigned.V, func(p model.Place) bool { return !m.Topics.Has(p.Topic) })
}

// readsUnwanted reports whether the only member of a group fetches such a partition, so that the capture lacks its last subscription.
func readsUnwanted(q *check.Pass, g *model.Group, m *model.Member) bool {
	list := unwanted(m)
	return len(signs.Members(g)) == 1 && slices.ContainsFunc(signs.GroupReadings.Of(q)[g], func(r *guarantees.Reading) bool {
		return r.Position.At.After(m.Assigned.At) && slices.Contains(list, signs.ReadingPlace(r))
	})
}
