package lag

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	retriedFetches = 5
	givenUpFetches = 10 // the attempts of Spring's default error handler
)

var RecordGivenUp = &check.Rule{
	Name:     "record-given-up",
	Title:    "A consumer skips a record after retries",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "record-given-up",
	Needs:    check.Requests,
	Doc: check.Doc("A consumer goes back to the same record on one connection, fetches it %v times, and then commits "+
		"past it.", givenUpFetches),
	Cases: []*check.Case{caseFewFetches},
	Find:  findRecordGivenUp,
}

var caseFewFetches = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("It fetches the record at least %v times, but fewer than %v.", retriedFetches, givenUpFetches),
}

func findRecordGivenUp(q *check.Pass) {
	wasRetried := func(u *model.Cursor) bool {
		r := &u.Passed
		return r.Count >= retriedFetches && r.Conns == 1 && u.Committed.V > r.Offset
	}
	for _, all := range signs.ByReader(q, wasRetried) {
		u := slices.MaxFunc(all, func(a, b *model.Cursor) int { return cmp.Compare(a.Passed.Count, b.Passed.Count) })
		r := &u.Passed
		at := signs.Record{Place: u.Partition.Place, Offset: r.Offset}
		f := signs.Reads(q, &r.Evidence, []*model.Cursor{u},
			"%s may have skipped %s: it committed the record after fetching it %s", signs.Reader(u), at, words.Times(r.Count))
		f.Offset = new(r.Offset)
		f.Say("%s went back to that record for %s, as an error handler does. "+
			"The traffic does not show whether the last attempt succeeded",
			words.Capital(words.ClientName(u.Client)), words.Duration(r.Span()))
		if u.Passes > 1 {
			f.Say("That happened to %s of this partition, of which this is the last", words.Count(u.Passes, "record"))
		}
		if others := lists.Where(all, func(o *model.Cursor) bool { return o != u }); len(others) > 0 {
			f.Say("The consumer also repeated %s. A handler goes back in all partitions of a poll, "+
				"so each of these can be the failed one",
				words.Some(lists.Map(others, func(o *model.Cursor) string {
					return signs.Record{Place: o.Partition.Place, Offset: o.Passed.Offset}.String()
				})))
		}
		if r.HasValue {
			signs.Contrast(f, q.TopicNamed(at.Topic), at, r.Format)
		}
		signs.SeeRecord(f, at)
		if r.Count < givenUpFetches {
			f.Is(caseFewFetches)
		}
	}
}
