package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

var ShareLockExpired = &check.Rule{
	Name:     "share-lock-expired",
	Title:    "A share consumer is too slow",
	Severity: check.Error,
	Cause:    "share-lock-expired",
	Role:     check.RoleDependent,
	Needs:    check.Outcomes,
	OrNeeds:  check.Deliveries,
	Errors:   []string{"INVALID_RECORD_STATE"},
	Doc:      check.Doc("The acknowledgement of a share consumer is refused, because it no longer holds the records."),
	Cases:    []*check.Case{caseLateFailures},
	Find:     findShareLockExpired,
}

var caseLateFailures = &check.Case{
	Severity: check.Warning,
	When: check.Doc("For doctor, two deliveries of a record have failed at least the lock duration apart, while no member has left. " +
		"Kafka stores an expired lock as it stores a release."),
}

func findShareLockExpired(q *check.Pass) {
	expiredInShares(q)
	for _, x := range signs.Failures(q) {
		g := groupNamed(q, x.Group)
		f := signs.Failed(q, x, "%s {acknowledges|acknowledged} after its acquisition lock {has|had} expired", words.ClientName(x.Client))
		f.Note("It is a member of %s", words.GroupName(g))
		if l := &g.Locks; l.Duration.Known() && l.Late > 0 {
			f.Say("The consumer held records for up to %s, but the lock lasts %s",
				words.Duration(l.Late), words.Duration(l.Duration.V))
		}
		if x.Topic != "" {
			f.Say("The group can therefore get these records of %s again", words.Quoted(x.Topic))
		}
	}
}

// expiredInShares adds the groups whose deliveries have failed too slowly for a release.
func expiredInShares(q *check.Pass) {
	delaysOf := func(u *model.Cursor) []traffic.Delay {
		return lists.Where(u.SharePartition().Delays, func(d traffic.Delay) bool { return signs.IsRecent(q, d.At) && outlastsLock(u, d) })
	}
	late := lists.Where(signs.SharePartitions(q), func(u *model.Cursor) bool { return delaysOf(u) != nil })
	for _, same := range lists.GroupBy(late, func(u *model.Cursor) *model.Group { return u.Group }) {
		var v model.Evidence
		var newest traffic.Delay
		var at signs.Record
		for _, u := range same {
			for _, d := range delaysOf(u) {
				end := time.UnixMilli(d.At).In(q.Now.Location())
				v.Add(model.Seen{At: end.Add(-d.Length)}, 0)
				v.Add(model.Seen{At: end}, 1)
				if d.At > newest.At {
					newest, at = d, signs.Record{Place: u.Partition.Place, Offset: d.Offset}
				}
			}
		}
		g, lock := same[0].Group, words.Duration(same[0].SharePartition().Lock)
		f := q.Report(&v, nil, "share %s {seems|seemed} to hold records for longer than their lock of %s", words.GroupName(g), lock)
		f.Head("%s {seems|seemed} to hold records for longer than their lock of %s", words.Name(g.Name), lock)
		f.Is(caseLateFailures).In(g).Among(lists.Map(same, signs.CursorPlace))
		f.Show("A delivery of %s failed at %s, %s after the one before", at.Address(), words.Clock(v.Last), words.Duration(newest.Length))
		signs.SeeStored(q, f, at)
	}
}

// outlastsLock reports whether a delay is as long as an expired lock makes it, and no restart of a consumer explains it.
func outlastsLock(u *model.Cursor, d traffic.Delay) bool {
	const slack = 250 * time.Millisecond // both ends are the times at which the coordinator has written them
	end := time.UnixMilli(d.At)
	hasLeft := func(m *model.Member) bool {
		return m.Left.At.After(end.Add(-d.Length-consumerlag.Strict)) && m.Left.At.Before(end.Add(consumerlag.Default))
	}
	return u.SharePartition().Lock > 0 && d.Length >= u.SharePartition().Lock-slack && !slices.ContainsFunc(u.Group.Former, hasLeft)
}
