package records

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var AbortedDelivered = &check.Rule{
	Name:     "aborted-delivered",
	Title:    "A consumer reads aborted records",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     "delivered although aborted",
	Cause:    "reads-uncommitted",
	Needs:    check.Requests,
	Doc:      check.Doc("A consumer with read_uncommitted receives records whose transaction is aborted."),
	Cases:    []*check.Case{caseNoGroup},
	Find:     findAbortedDelivered,
}

var caseNoGroup = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("The consumer has no known group, like a tool."),
}

func findAbortedDelivered(q *check.Pass) {
	for _, same := range signs.Readings.Of(q) {
		all := signs.DamagedReadings(same, func(r *guarantees.Reading) guarantees.Damage { return r.Aborted })
		if len(all) == 0 || strings.HasPrefix(all[0].Place().Topic, "__") {
			continue // readers of internal topics apply the markers themselves
		}
		f := signs.Damage(q, all, "%s received %s of aborted transactions from %s",
			signs.ReaderOf(same[0]), words.Count(lists.Total(all, signs.Damaged.Size), "record"), signs.DamagedPlaces(all))
		f.Say("It fetches with the isolation level read_uncommitted")
		if same[0].Group == nil {
			f.Is(caseNoGroup)
		}
	}
}
