package records

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	leastCrossed               = 10
	crossedShare check.Percent = 2
)

var RecordsReordered = &check.Rule{
	Name:     "records-reordered",
	Title:    "Records are out of order",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     finding.Reordered,
	Cause:    "retries-reorder",
	Needs:    check.Requests,
	Doc: check.Doc("A record is retried, and so is stored after a later record of the same connection. Or %v new "+
		"records in the sample of a topic, and %v of it, follow one with the same key that their host made at least "+
		"%v later and sent on another connection; that is a notice for two client ids. Or a group writes that many "+
		"outputs after those for later records with the same key, also by way of another topic.",
		leastCrossed, crossedShare, model.LeastCrossing),
	Cases: []*check.Case{caseOutputOrder, caseDetour, caseSeveralProducers, caseTwoPrograms},
	Find:  findRecordsReordered,
}

var (
	caseOutputOrder = &check.Case{
		Cause: "parallel-processing", Role: check.RoleApart,
		When: check.Doc("A group writes its outputs in another order than it got their inputs."),
	}
	caseDetour = &check.Case{
		Cause: "retry-topic-reorders",
		When:  check.Doc("The late ones have gone through another topic."),
	}
	caseSeveralProducers = &check.Case{
		Cause: "several-producers",
		When:  check.Doc("One host writes the key through several connections."),
	}
	caseTwoPrograms = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("These connections have different client ids."),
	}
)

func findRecordsReordered(q *check.Pass) {
	explained := map[string]bool{}
	for _, all := range signs.DamagedLogs(q, func(l *guarantees.Log) guarantees.Damage { return l.Reordered }) {
		f := signs.Damage(q, all, "%s stored out of order in %s",
			words.RecordsWere(lists.Total(all, signs.Damaged.Size)), signs.DamagedPlaces(all))
		f.Say("Their first attempts failed, and newer records were stored before their retries")
		explained[all[0].Log.Partition.Topic] = true
	}
	for _, r := range signs.Relays.Of(q) {
		for _, all := range byTopic(r.Reordered) {
			n, topic := lists.Total(all, signs.Damaged.Size), all[0].Place().Topic
			if n < leastCrossed || explained[topic] {
				continue
			}
			f := ofRelay(q, r, all, "%s wrote %s to %s out of order",
				signs.ReaderName(r.Reader), words.Count(n, "record"), words.Quoted(topic))
			f.Is(caseOutputOrder)
			explained[topic] = true
			f.Say("Each follows the output for a later record of %s with the same key", words.Quoted(r.Input.Name))
			if r.Detour != nil {
				f.Is(caseDetour)
				f.Say("Later records have overtaken those that went through %s", words.Quoted(r.Detour.Name))
			}
		}
	}
	for _, t := range q.Topics() {
		v := &t.Crossed
		if v.Count < leastCrossed || !crossedShare.Reached(v.Count, t.Keyed) || explained[t.Name] {
			continue // the order is kept, or retries explain it
		}
		f := q.Report(v, t.Crosser, "records with the same key are stored out of order in %s", words.Quoted(t.Name))
		f.Is(caseSeveralProducers)
		f.Subject.Topic = t.Name
		f.Say("%s of %s sampled records follow a newer one with their key, by their timestamps",
			words.Number(v.Count), words.Number(t.Keyed))
		if t.Overtaker != t.Crosser {
			f.Say("The records of %s overtake those of %s on the same host",
				words.ClientName(t.Overtaker), words.ClientName(t.Crosser))
			f.Is(caseTwoPrograms) // two programs need have no common order
			continue
		}
		f.Say("%s writes that key through several connections to one broker, so it has several producers",
			words.Capital(words.ClientName(t.Crosser)))
	}
}
