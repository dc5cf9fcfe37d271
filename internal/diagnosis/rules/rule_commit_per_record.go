package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	manyCommits         = 50
	commitRate          = 5 // in a second
	singleShare percent = 90
)

var commitPerRecord = &rule{
	name:     "commit-per-record",
	title:    "A consumer commits each record",
	severity: notice,
	cause:    "commit-per-record",
	needs:    traffic.Messages,
	doc:      doc("A group commits %v times, %v times a second, and %v of the commits add a single record.", manyCommits, commitRate, singleShare),
	find:     findCommitPerRecord,
}

func findCommitPerRecord(q *inquiry) {
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.Commits.Count > 0 }) {
		v := merged(all, func(u *model.Cursor) *model.Evidence { return &u.Commits })
		singles := total(all, func(u *model.Cursor) int64 { return u.Singles })
		if v.Count >= manyCommits && v.Rate() >= commitRate && singleShare.reached(singles, v.Count) {
			q.reads(v, all, "%s commits after each record of %s, %s times a second", reader(all[0]), quoted(all[0].Partition.Topic), perSecond(v.Rate()))
		}
	}
}
