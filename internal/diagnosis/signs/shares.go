package signs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// UsualDeliveryLimit is the default of group.share.delivery.count.limit.
const UsualDeliveryLimit = 5

// ManyRejected records in a row point to a fault of the consumer, and not of the records.
const ManyRejected = 20

// SharePartitions returns the cursors of share groups for which the log of their coordinator was read.
func SharePartitions(q *check.Pass) []*model.Cursor {
	return lists.Where(Suspects.Of(q), func(u *model.Cursor) bool { return u.SharePartition() != nil })
}

// IsRecent reports whether an event of a share group is a part of the present, or of the time that the user has asked about.
func IsRecent(q *check.Pass, at int64) bool {
	return time.UnixMilli(at).After(model.Earlier(q.Now.Add(-traffic.Recent), q.Asks))
}

// RecentLosses returns the records that a cursor with a share partition has recently given up.
func RecentLosses(q *check.Pass, u *model.Cursor) []traffic.Loss {
	return lists.Where(u.SharePartition().Losses, func(l traffic.Loss) bool { return IsRecent(q, l.Last) })
}

// IsAtLimit reports whether the records of a loss have reached the delivery limit, or the usual one if that is unknown.
func IsAtLimit(u *model.Cursor, l traffic.Loss) bool {
	return l.Deliveries >= cmp.Or(u.SharePartition().Limit, UsualDeliveryLimit)
}

// IsRejection reports whether a loss below the delivery limit is known to be of records. Consumers give up the offsets that
// are none in the same way.
func IsRejection(q *check.Pass, u *model.Cursor, l traffic.Loss) bool {
	return !IsAtLimit(u, l) && (l.IsForwarded || !mayHaveGaps(q, u.Partition.Topic))
}

// SeriousLosses returns the recent losses of a cursor, without the occasional rejections that are normal for a queue.
func SeriousLosses(q *check.Pass, u *model.Cursor) []traffic.Loss {
	if u.SharePartition() == nil {
		return nil
	}
	return lists.Where(RecentLosses(q, u), func(l traffic.Loss) bool {
		return IsAtLimit(u, l) || l.InARow >= ManyRejected && IsRejection(q, u, l)
	})
}

// MayReject returns the share groups that have given up offsets of which it is unknown whether they were records.
func MayReject(q *check.Pass) (names []string) {
	for _, u := range SharePartitions(q) {
		isUnclear := func(l traffic.Loss) bool { return !IsAtLimit(u, l) && !IsRejection(q, u, l) }
		if slices.ContainsFunc(RecentLosses(q, u), isUnclear) {
			names = lists.AppendNew(names, u.Group.Name)
		}
	}
	return names
}

// mayHaveGaps reports whether a topic is known to have offsets that are no records, because of transactions or compaction.
func mayHaveGaps(q *check.Pass, topic string) bool {
	if GetsTransactions(q, topic) {
		return true
	}
	t := q.Topic(topic)
	return t != nil && strings.Contains(t.Settings.Text("cleanup.policy"), "compact")
}

// NextRecord returns the first record that a cursor has not passed. It has no offset if several can be that one.
func NextRecord(u *model.Cursor) Record {
	if u.IsBound() {
		return Record{Place: u.Partition.Place, Offset: -1}
	}
	return Record{Place: u.Partition.Place, Offset: Progress(u)}
}

// IsShared reports whether a group, which may be nil, is a share group. Several members can then have the same partition.
func IsShared(g *model.Group) bool { return g != nil && g.Protocol == model.ShareProtocol }

// WasDelivered reports whether a member of a share group has got the record at which a cursor stands.
func WasDelivered(u *model.Cursor) bool {
	s := u.SharePartition()
	return s != nil && s.Deliveries > 0
}
