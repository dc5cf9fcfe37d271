package produce

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// awaitTransactions keeps a check going while the open transactions can end, or show that their producers still write.
func awaitTransactions(q *check.Pass) {
	if q.Left == 0 {
		return
	}
	for _, p := range signs.Troubled(q, func(p *model.Partition) bool { return p.Held.Count > 1 }) {
		isAbandoned := len(p.Open) > 0 && p.Open[0].LastMillis > 0 && q.Now.Sub(time.UnixMilli(p.Open[0].LastMillis)) > hangingTime
		isOrphan := len(openTransactions.Of(q).byPlace[p.Place]) == 0
		if isAbandoned && isOrphan {
			continue // it hangs
		}
		if patientReader(q, p, &p.Held) == nil { // otherwise the state of that reader decides
			left := signs.DecidableFor(q, q.PartitionOutages(p.Place))
			q.Await(fmt.Sprintf("the open transaction in %s at offset %d", p.Place, p.Held.Offset), left)
		}
	}
}

const (
	holdTime          = 10 * time.Second
	holdTimeFromStart = 3 * time.Second  // of a transaction that was open when its partition was first seen
	hangingTime       = 15 * time.Minute // the longest timeout that brokers allow by default
)

// patientReader returns a flow that a hold keeps waiting, or that usually waits for as long. It returns nil if a flow has stopped
// in the partition. So the judge decides whether a transaction for each checkpoint is a problem.
func patientReader(q *check.Pass, p *model.Partition, h *model.Hold) (patient *signs.Standing) {
	for _, u := range signs.CursorsByTopic.Of(q)[p.Topic] {
		s := signs.StandingOf(q, u)
		switch {
		case s == nil, u.Partition != p:
		case s.State == consumerlag.Stopped:
			return nil
		case s.HasHabit && s.Usual >= holdTime && h.Span() < s.Limit:
			patient = s
		case q.Window == 0: // only a watch will see whether it stops
		case s.HasReader && s.Lag > 0 && u.Committed.V <= h.Offset:
			patient = s
		}
	}
	return patient
}

// hasStoppedReader reports whether a group stands still in a partition of a cluster that is asked.
func hasStoppedReader(q *check.Pass, p *model.Partition) bool {
	return q.Asked && slices.ContainsFunc(signs.CursorsByTopic.Of(q)[p.Topic], func(u *model.Cursor) bool {
		return u.Partition == p && signs.IsStalled(q, u)
	})
}

// groupsAt returns the groups whose next record in a partition is at an offset. Only markers can be before it.
func groupsAt(q *check.Pass, p *model.Partition, offset int64) (names []string) {
	for _, u := range signs.CursorsByTopic.Of(q)[p.Topic] {
		committed, ok := u.Offset()
		if ok && u.Partition == p && committed <= offset && offset <= u.NextOffset()+consumerlag.Markers {
			names = append(names, u.Group.Name)
		}
	}
	return names
}

// transactionIndex finds open transactions.
type transactionIndex struct {
	byFirst map[signs.Record]*model.Transaction  // by the first record that they wrote to a partition
	ended   map[signs.Record]*model.Transaction  // the same for the last one of each id that has ended
	byPlace map[model.Place][]*model.Transaction // by the partitions that coordinators report for them
}

var openTransactions = check.NewSign(func(q *check.Pass) transactionIndex {
	index := transactionIndex{
		map[signs.Record]*model.Transaction{}, map[signs.Record]*model.Transaction{}, map[model.Place][]*model.Transaction{},
	}
	for _, t := range q.Transactions() {
		for p, offset := range t.First {
			index.byFirst[signs.Record{Place: p, Offset: offset}] = t
		}
		for p, offset := range t.Ended.V {
			index.ended[signs.Record{Place: p, Offset: offset}] = t
		}
		for _, p := range t.Status.Places {
			index.byPlace[p] = append(index.byPlace[p], t)
		}
	}
	return index
})
