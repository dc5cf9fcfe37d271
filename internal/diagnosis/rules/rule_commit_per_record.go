package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var commitPerRecord = &rule{
	name:     "commit-per-record",
	severity: notice,
	cause:    "commit-per-record",
	needs:    traffic.Messages,
	doc:      doc("A group commits 50 times, five times a second, and nine of ten commits add a single record."),
	find:     findCommitPerRecord,
}

func findCommitPerRecord(q *inquiry) {
	for _, all := range q.byReader(func(u *model.Cursor) bool { return u.Commits.Count > 0 }) {
		v, singles := &model.Evidence{}, int64(0)
		for _, u := range all {
			v.Merge(&u.Commits)
			singles += u.Singles
		}
		if v.Count >= 50 && v.Rate() >= 5 && singles*10 >= v.Count*9 {
			q.reads(v, all, "%s commits after each record of %s, %s times a second", reader(all[0]), all[0].Partition.Topic, perSecond(v.Rate()))
		}
	}
}
