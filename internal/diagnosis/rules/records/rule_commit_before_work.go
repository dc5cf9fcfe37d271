package records

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var CommitBeforeWork = &check.Rule{
	Name:     "commit-before-work",
	Title:    "A consumer may commit before its work",
	Severity: check.Notice,
	Cause:    "commit-before-work",
	Needs:    check.Requests,
	Doc: check.Doc("A member that also writes records dies, after its group has committed more records than it has written. " +
		"The traffic cannot prove that these were not processed."),
	Find: findCommitBeforeWork,
}

func findCommitBeforeWork(q *check.Pass) {
	for g, all := range signs.GroupReadings.Of(q) {
		dead := lists.Where(g.Former, signs.Died)
		if len(dead) == 0 || slices.ContainsFunc(signs.Dropping.Of(q), func(r *guarantees.Relay) bool { return r.Group == g }) {
			continue // records-dropped needs no guess
		}
		m := dead[len(dead)-1]
		output := signs.ClientFlows.Of(q)[m.Client]
		committed := lists.Total(all, (*guarantees.Reading).Committed)
		written := lists.Total(output, func(f *guarantees.Production) int64 { return f.Records })
		if len(output) == 0 || committed <= written {
			continue
		}
		f := q.Report(check.SeenAt(m.Left.Seen), m.Client, "%s may have committed %s before they were processed",
			words.GroupName(g), words.Count(committed-written, "record")).In(g)
		f.Subject.Topic = signs.ReadingPlace(all[0]).Topic
		f.Say("The group committed %s, but %s wrote only %s to %s. If each should have an output, "+
			"those that it held at its crash are lost",
			words.Count(committed, "record"), words.MemberName(m), words.Number(written), words.Quoted(output[0].Topic.Name))
	}
}
