package risks

import (
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

var StillRegistered = &check.Rule{
	Name:     "still-registered",
	Title:    "A stopped broker is still registered",
	Severity: check.Notice,
	Cause:    "broker-registered",
	Needs:    check.Replicas | check.Checks,
	Traits:   model.ManualPlacement,
	State:    check.OfNodes,
	Role:     check.RoleTimeless,
	Doc: check.Doc("A broker without replicas does not run, but is still registered with the controllers. " +
		"Kafka lists such brokers since 4.0."),
	Find: findStillRegistered,
}

func findStillRegistered(q *check.Pass) {
	if !isWhole(q) {
		return // it concerns no topic that exists
	}
	for _, id := range signs.Fenced.Of(q) {
		hasReplica := func(p *model.Partition) bool { return slices.Contains(p.Replicas.V, id) }
		if !slices.Contains(q.Fenced.V, id) || slices.ContainsFunc(q.Partitions(), hasReplica) {
			continue // node-down reports it
		}
		f := q.Report(signs.Present(q), nil, "broker %d does not run, but is still registered", id).On(strconv.Itoa(int(id)))
		f.Say("New topics can get replicas on it, and are then under-replicated from the start")
		if !signs.SeesAllTopics(q) {
			f.Say("It can have replicas of topics that are hidden from the user")
		}
	}
}
