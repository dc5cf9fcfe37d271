package records

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var RecordsDropped = &check.Rule{
	Name:     "records-dropped",
	Title:    "An application loses records",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     finding.Lost,
	Cause:    "records-dropped",
	Needs:    check.Requests,
	OrNeeds:  check.Deliveries,
	Doc: check.Doc("An application has written an output for each of %v input records, but then commits %v in a "+
		"row without an output. Outputs are found by the keys, values and ids that they share with their inputs, "+
		"and are missing after %v and twice their longest delay. On the host of the source of its input, consumer "+
		"and producer must have the same client id. Or a share group gives up records, because it rejects them or they "+
		"reach its delivery limit. Rejections are a notice below %v in a row.",
		guarantees.LeastPassed, guarantees.LeastDropped, guarantees.OutputDue, signs.ManyRejected),
	Cases: []*check.Case{caseFewRejected, caseDeliveryLimit, caseForwarded, caseAtAnEnd, caseOutputAborted, caseAtFailures, caseByContent, caseLately},
	Find:  findRecordsDropped,
}

var (
	caseAtAnEnd = &check.Case{
		Cause: "commit-before-work",
		When:  check.Doc("They are the last records that a consumer got before it ended or lost the partition."),
	}
	caseOutputAborted = &check.Case{
		Cause: "abort-without-rewind",
		When:  check.Doc("Their outputs were in aborted transactions."),
	}
	caseAtFailures = &check.Case{
		When: check.Doc("Even fewer count if only the records in hand at failed requests lack an output, and a filter would hardly " +
			"have selected these by chance."),
	}
	caseByContent = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("A word in their keys or values distinguishes them from the others."),
	}
	caseLately = &check.Case{
		Severity: check.Notice,
		When: check.Doc("Records have lately been missing here and there. It is no finding if they always were, as with a " +
			"filter."),
	}
)

// rejected adds the records that share groups have given up.
func rejected(q *check.Pass) {
	for _, g := range lists.Where(q.Groups(), func(g *model.Group) bool { return g.Locks.Rejected > 0 }) {
		l := &g.Locks
		f := q.Report(&l.Rejections, nil, "share %s rejected %s, which it never gets again",
			words.GroupName(g), words.Count(l.Rejected, "record")).In(g)
		f.Records = l.Rejected
		f.Say("It rejected up to %s in a row. Only requests without any error are counted", words.Number(l.InARow))
		f.Remedy = rejectRemedy
		if l.InARow < signs.ManyRejected {
			f.Is(caseFewRejected)
		}
	}
}

func findRecordsDropped(q *check.Pass) {
	rejected(q)
	lostInShares(q)
	for _, r := range signs.Dropping.Of(q) {
		isCounted := func(l *guarantees.Log) bool { return l.Dropped.Records+l.Failed.Records > 0 }
		if r.Drop == guarantees.Aborted && slices.ContainsFunc(signs.TopicLogs.Of(q)[r.Output.Name], isCounted) {
			continue // by records-aborted
		}
		all := slices.Concat(byTopic(r.Dropped)...)
		f := ofRelay(q, r, all, "%s dropped %s of %s: they are committed, but missing in %s",
			signs.ReaderName(r.Reader), words.Count(lists.Total(all, signs.Damaged.Size), "record"), words.Quoted(r.Input.Name),
			words.Quoted(r.Output.Name))
		f.Head("%s dropped %s on the way from %s to %s", signs.ReaderName(r.Reader), words.Count(f.Records, "record"),
			words.Quoted(r.Input.Name), words.Quoted(r.Output.Name))
		f.Toll.IsPartial = f.Toll.IsPartial || r.Open+r.Filtered > 0
		f.Note("It passed on %s, but not these", words.Count(r.Passed, "other record"))
		if r.Open > 0 {
			f.Note("The traffic does not show whether it will pass on %s", words.Count(r.Open, "more committed record"))
		}
		switch r.Drop {
		case guarantees.Onward:
			f.Say("Their output stopped at %s, while it went on reading", words.Clock(f.First))
		case guarantees.ForAWhile:
			f.Say("It received them from %s to %s, and later ones have an output again",
				words.Clock(f.First), words.Clock(f.Last))
		case guarantees.Wholly:
			f.Say("Whole partitions have no output, so look at the member that has them, " +
				"and at how it chooses the partition to write to")
		case guarantees.AtAnEnd:
			f.Is(caseAtAnEnd)
			f.Say("They are the last ones that a consumer got before it ended, jumped or lost the partition, " +
				"so it commits before its work")
		case guarantees.Aborted:
			f.Is(caseOutputAborted)
			f.Say("Their outputs were in aborted transactions, and were not written again")
		case guarantees.AtFailures:
			f.Is(caseAtFailures)
			f.Say("It was working on them when %s failed with %s (exchange %d), and all other records have an output",
				r.Failure.API, r.Failure.Error, r.Failure.Exchange)
			f.Remedy = "After an error, finish the records in hand, or seek back to the first of them. " +
				"Commit a record only after its output was acknowledged."
		case guarantees.ByContent:
			f.Is(caseByContent)
			f.Say("A word in their keys or values distinguishes them from all others, so this can be a filter")
		case guarantees.Lately:
			f.Is(caseLately)
			f.Say("Up to %s, each record had an output. A filter can have met other records since", words.Clock(f.First))
		}
	}
}
