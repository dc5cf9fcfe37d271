package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

const expiringShare check.Percent = 75 // of retention.ms

var RecordsExpiring = &check.Rule{
	Name:     "records-expiring",
	Title:    "Unread records are about to be deleted",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "deleted-early",
	Needs:    check.Commits | check.Backlogs,
	State:    check.OfClients,
	Doc: check.Doc("A group is stalled or falls behind, and an unread record has reached %v of retention.ms.",
		expiringShare),
	Find: findRecordsExpiring,
}

func findRecordsExpiring(q *check.Pass) {
	for _, all := range signs.ByReader(q, func(u *model.Cursor) bool {
		return timeLeft(q, u) != never && isLeftBehind(q, u)
	}) {
		u := slices.MinFunc(all, func(a, b *model.Cursor) int { return cmp.Compare(timeLeft(q, a), timeLeft(q, b)) })
		when, retention := "at any time", u.Backlog().Retention
		if left := timeLeft(q, u); left > 0 {
			when = "in " + words.Duration(left)
		}
		f := signs.Reads(q, check.SeenAt(u.Committed.Seen), all, "retention can delete records of %s %s that %s has not read",
			signs.ReadPlaces(all), when, signs.Reader(u))
		age, _ := u.TimestampAge(q.Now)
		f.Say("The first one in %s is %s old, and retention.ms is %s",
			u.Partition.Place, words.Duration(age), words.Duration(retention))
		f.Say("Brokers delete a segment when its last record is that old")
		f.Remedy = "If the group needs these records, raise retention.ms of the topic until it has caught up."
	}
}

// never is the time that is left for records which are not about to expire.
const never = time.Duration(1<<63 - 1)

// timeLeft returns retention.ms minus the age of the segment with the first unread record, if it has most of that age.
func timeLeft(q *check.Pass, u *model.Cursor) time.Duration {
	age := u.SegmentAge(q.Now)
	if _, method := u.TimestampAge(q.Now); method != traffic.Fetched || u.Lost() > 0 {
		return never // it may be a marker, or records-deleted says more
	}
	if retention := u.Backlog().Retention; retention > 0 && expiringShare.Reached(int64(age), int64(retention)) {
		return retention - age
	}
	return never
}

// isLeftBehind reports whether a group does not catch up. One that begins with the oldest records, or gets old
// timestamps, has old ones too.
func isLeftBehind(q *check.Pass, u *model.Cursor) bool {
	return signs.IsIn(q, u, consumerlag.Stopped) || signs.IsIn(q, u, consumerlag.FallsBehind)
}
