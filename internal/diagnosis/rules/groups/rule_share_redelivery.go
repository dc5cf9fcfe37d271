package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

const manyDeliveries = 4

var ShareRedelivery = &check.Rule{
	Name:     "share-redelivery",
	Title:    "A share group does not finish a record",
	Severity: check.Warning,
	Cause:    "share-redelivery",
	Role:     check.RoleDependent,
	Needs:    check.Requests,
	OrNeeds:  check.Deliveries,
	Doc:      check.Doc("A share group gets a record %v times.", manyDeliveries),
	Find:     findShareRedelivery,
}

func findShareRedelivery(q *check.Pass) {
	retriedInShares(q)
	for _, g := range q.Groups() {
		if l := &g.Locks; l.Deliveries >= manyDeliveries {
			at := signs.Record{Place: l.Place, Offset: l.Offset}
			f := q.Report(&l.Again, nil, "share %s got the record at %s, %s", words.GroupName(g), at, words.Times(l.Deliveries))
			if l.AsOften > 1 {
				f.Retitle("share %s got %s %s each",
					words.GroupName(g), words.Count(l.AsOften, "record"), words.Times(l.Deliveries))
				f.Say("The first one is at %s", at)
			}
			if l.Deliveries >= signs.UsualDeliveryLimit {
				f.Say("By default, the broker gives up a record that is not accepted at delivery %d, and the group loses it",
					signs.UsualDeliveryLimit)
			}
			signs.SeeRecord(f.In(g).At(l.Place), at)
		}
	}
}

// retriedInShares adds the groups whose oldest record keeps failing, according to the log of their coordinator.
func retriedInShares(q *check.Pass) {
	retried := lists.Where(signs.SharePartitions(q), func(u *model.Cursor) bool { return u.SharePartition().Deliveries >= manyDeliveries })
	for _, same := range lists.GroupBy(retried, func(u *model.Cursor) *model.Group { return u.Group }) {
		u := slices.MaxFunc(same, func(a, b *model.Cursor) int { return a.SharePartition().Deliveries - b.SharePartition().Deliveries })
		s, at := u.SharePartition(), signs.NextRecord(u)
		if slices.ContainsFunc(signs.RecentLosses(q, u), func(l traffic.Loss) bool { return signs.IsAtLimit(u, l) }) {
			continue // records-dropped has what follows, and whether a poll meets such a record is chance
		}
		v := check.SeenAt(model.Seen{At: time.UnixMilli(s.Failed).In(q.Now.Location())}, u.Committed.Seen)
		f := q.Report(v, nil, "share %s got the record at %s, %s", words.GroupName(u.Group), at, words.Times(s.Deliveries))
		f.Head("%s got %s %s without finishing it", words.Name(u.Group.Name), at.Address(), words.Times(s.Deliveries))
		if s.AsOften > 1 {
			f.Show("So it was with %s", words.Count(s.AsOften-1, "later record"))
		}
		if s.Limit > 0 {
			f.Show("The broker drops a record that is not accepted at delivery %d, and the group loses it", s.Limit)
		}
		signs.SeeStored(q, f.In(u.Group).At(at.Place), at)
	}
}
