package risks

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// offsetsNotice is how long before their end offsets are reported. It leaves a daily job alone that has two days.
const offsetsNotice = 20 * time.Hour

var OffsetsExpiring = &check.Rule{
	Name:     "offsets-expiring",
	Title:    "Committed offsets expire soon",
	Severity: check.Warning,
	Cause:    "offsets-expiring",
	Needs:    check.Settings | check.Commits | check.Members,
	State:    check.OfClients,
	Role:     check.RoleTimeless,
	Doc: check.Doc("A group without members has unread records, and its offsets expire within %v because of "+
		"offsets.retention.minutes. That time counts from the last member for classic groups, and from each commit for others.",
		offsetsNotice),
	Cases: []*check.Case{caseOnlyTimestampAge},
	Find:  findOffsetsExpiring,
}

var caseOnlyTimestampAge = &check.Case{
	Severity: check.Notice,
	When:     check.Doc("Only the age of the first unread record suggests since when the group is empty."),
}

// expiry is the end of the offsets of a group.
type expiry struct {
	group *model.Group
	left  time.Duration
	basis basis
}

// basis is what shows since when the retention of the offsets runs.
type basis int

const (
	byHistory basis = iota
	byWatching
	byTimestampAge
	byCommit     // the history has the last commit of each partition
	bySomeCommit // it lacks some, which are older
)

func findOffsetsExpiring(q *check.Pass) {
	var kept time.Duration
	for _, n := range signs.Brokers.Of(q) {
		own, _ := n.Settings.Duration("offsets.retention.minutes")
		kept = max(kept, own)
	}
	if kept == 0 {
		return // it is unknown
	}
	var all []expiry
	cursors := lists.Where(q.Cursors(), func(u *model.Cursor) bool { return u.Committed.Known() && q.Covers(u.Partition.Topic) })
	for _, same := range lists.GroupBy(cursors, func(u *model.Cursor) *model.Group { return u.Group }) {
		if e := expiryOf(q, same, kept); e.left <= offsetsNotice && isResting(same) {
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b expiry) int {
		return cmp.Or(cmp.Compare(a.left, b.left), cmp.Compare(a.group.Name, b.group.Name))
	})
	for _, same := range lists.GroupBy(all, func(e expiry) basis { return e.basis }) {
		addExpiry(q, same, kept)
	}
}

// isResting reports whether the cursors belong to a group that has stopped, and would miss its offsets.
func isResting(all []*model.Cursor) bool {
	g := all[0].Group
	if g.Status.State != "Empty" || g.Protocol == model.ShareProtocol || strings.HasPrefix(g.Name, "console-consumer-") {
		return false
	}
	commits := func(u *model.Cursor) bool { return u.Commits.Last.After(g.Status.Empty.From) } // it assigns by hand
	unread := lists.Total(all, func(u *model.Cursor) int64 {
		n := u.Stored().Waiting.Most
		return n
	})
	return unread > 0 && !slices.ContainsFunc(all, commits)
}

func expiryOf(q *check.Pass, all []*model.Cursor, kept time.Duration) expiry {
	g := all[0].Group
	if since := g.Status.Emptied; !since.IsZero() {
		basis := byHistory
		if countsFromCommits(g) {
			since, basis = oldestCommit(all)
		}
		return expiry{g, kept - q.Now.Sub(since), basis}
	}
	e := expiry{g, kept - q.Now.Sub(g.Status.Empty.From), byWatching}
	age := slices.Max(lists.Map(all, func(u *model.Cursor) time.Duration {
		age, _ := u.TimestampAge(q.Now)
		return age
	}))
	if e.left > offsetsNotice && age < kept { // otherwise the group has been active since that record
		return expiry{g, kept - age, byTimestampAge}
	}
	return e
}

// countsFromCommits reports whether each offset of a group expires on its own, even if a member has just left.
func countsFromCommits(g *model.Group) bool {
	return g.Protocol == model.ConsumerProtocol || g.Protocol == model.StreamsProtocol
}

// oldestCommit returns the latest time at which the oldest offset of an empty group can have been committed.
func oldestCommit(all []*model.Cursor) (time.Time, basis) {
	g := all[0].Group
	oldest, basis := g.Status.Emptied, byCommit
	for _, u := range lists.Where(all, func(u *model.Cursor) bool { return u.Committed.V >= 0 && !u.FromStart }) {
		if at := g.LastCommit(u.Partition.Place); at.IsZero() {
			basis = bySomeCommit
		} else if at.Before(oldest) {
			oldest = at
		}
	}
	return oldest, basis
}

func addExpiry(q *check.Pass, all []expiry, kept time.Duration) {
	e := all[0]
	when := [...]string{
		byHistory: "expire in ", byCommit: "expire in ", byWatching: "expire in at most ", bySomeCommit: "expire in at most ",
		byTimestampAge: "may expire in ",
	}[e.basis] + words.Duration(e.left)
	if e.left <= 0 {
		when = "can expire at any moment"
	}
	f := q.Report(signs.Present(q), nil, "the committed offsets of %s %s", words.GroupName(e.group), when).In(e.group)
	f.Say("It has no members, and brokers keep the offsets of such groups for %s (offsets.retention.minutes)",
		words.Duration(kept))
	if countsFromCommits(e.group) {
		f.Say("With the %s protocol, that time counts from the last commit for each partition", e.group.Protocol)
	}
	switch e.basis {
	case byCommit:
		f.Say("The oldest of these commits was %s ago", words.Duration(kept-e.left))
	case bySomeCommit:
		f.Say("The oldest of these commits was at least %s ago", words.Duration(kept-e.left))
	case byHistory:
		f.Say("Its last member left %s ago", words.Duration(kept-e.left))
	case byWatching:
		f.Note("It has been empty for at least %s", words.Duration(kept-e.left))
	case byTimestampAge:
		f.Is(caseOnlyTimestampAge)
		f.Say("It is unknown since when it is empty. Its first unread record is %s old", words.Duration(kept-e.left))
	}
	f.Say("Its next consumer then starts where auto.offset.reset says, and skips records or reads them again")
	f.Keys = lists.Map(all, func(e expiry) string { return e.group.Name })
	if len(all) > 1 {
		f.Say("The offsets of %s follow", words.Some(lists.Map(f.Keys[1:], words.Quoted)))
	}
}
