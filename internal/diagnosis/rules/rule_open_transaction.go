package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var openTransaction = &rule{
	name:     "open-transaction",
	severity: warning,
	cause:    "open-transaction",
	needs:    traffic.Messages,
	asked:    aboutClients,
	follows:  []*rule{transactionTimeout, nodeDown},
	doc: doc("The last stable offset stays below the high watermark for 10 s, or for all the time in which the partition is seen. " +
		"It is a notice if no consumer reads only committed records."),
	find: findOpenTransaction,
}

func findOpenTransaction(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		return blocks(&p.Held) || q.heldThroughout(p) || p.Longest.Span() >= 30*time.Second
	})
	described := q.holders()
	for i, p := range all {
		h, verb := p.Held, "holds"
		if !blocks(&h) && !q.heldThroughout(p) {
			h, verb = p.Longest, "held"
		}
		h.Last = h.Until()
		f := q.add(&h.Evidence, nil, "an open transaction %s the last stable offset of %s at %s for %s", verb, p.Place, number(h.Offset), duration(h.Span())).at(p.Place)
		if h.Reader != nil && h.Reader.Client != nil {
			f.say("%s reads only committed records, so it gets none of the %s up to the high watermark", capital(describe(h.Reader.Client)), count(h.End-h.Offset, "record"))
			f.Severity = failure
		} else if f.say("Consumers that read only committed records cannot get the %s after it", count(h.End-h.Offset, "record")); verb == "holds" && !q.Asked {
			f.Severity = notice
		}
		const most = 100 // each search looks at all transactions
		var t *model.Transaction
		if i < most {
			t = q.holder(p, h.Offset)
		}
		if t != nil {
			f.Subject.Transaction, f.client = t.ID, t.Client
			f.say("%s began it %s, with the transactional id %s", capital(describe(t.Client)), moment(t.Began), t.ID)
		} else if !f.describeHolder(p, &h, described[p.Place]) && h.FromStart {
			f.say("It began before the partition was first seen")
		}
		if f.Last.Sub(f.First) < 3*time.Second {
			f.Severity = notice
		}
	}
}

// heldThroughout reports whether a transaction has held a partition in all rounds.
func (q *inquiry) heldThroughout(p *model.Partition) bool {
	return q.Asked && p.Held.FromStart && p.Held.Count > 1
}

// holders returns the transactions that coordinators report for each partition.
func (q *inquiry) holders() map[model.Place][]*model.Transaction {
	all := map[model.Place][]*model.Transaction{}
	for _, t := range q.Transactions() {
		for _, p := range t.Status.Places {
			all[p] = append(all[p], t)
		}
	}
	return all
}

// describeHolder adds what brokers report about the transaction that holds a partition. It
// returns false if they report nothing.
func (f *entry) describeHolder(p *model.Partition, h *model.Hold, open []*model.Transaction) bool {
	open = where(open, func(t *model.Transaction) bool { return !t.Status.At.Before(h.First) })
	exact := len(p.Open) > 0 && p.Open[0].First == h.Offset
	if exact {
		open = where(open, func(t *model.Transaction) bool { return t.Status.ProducerID == p.Open[0].ProducerID })
	}
	if len(open) == 0 {
		if exact {
			f.say("It belongs to producer %d, for which no coordinator has reported an open transaction. If kafka-transactions.sh find-hanging lists it, it never ends by itself", p.Open[0].ProducerID)
		}
		return exact
	}
	t := slices.MinFunc(open, func(a, b *model.Transaction) int {
		return cmp.Or(a.Status.Started.Compare(b.Status.Started), cmp.Compare(a.ID, b.ID))
	})
	s := &t.Status
	f.Subject.Transaction, f.Text = t.ID, f.Text+" (transactional id "+t.ID+")"
	if len(open) > 1 {
		f.say("That is the oldest of %s in the partition", count(len(open), "open transaction"))
	}
	f.say("It has the producer id %d, the state %s and a timeout of %s", s.ProducerID, s.State, duration(t.Timeout.V))
	if !s.Started.IsZero() && s.Started.Before(f.First) {
		f.say("It began at %s, %s ago", clock(s.Started), duration(h.Last.Sub(s.Started)))
		f.First = s.Started
	}
	return true
}

// blocks reports whether the current hold of a partition is longer than a normal transaction.
func blocks(h *model.Hold) bool {
	length := h.Until().Sub(h.First)
	return h.Count > 0 && (length >= 10*time.Second || h.FromStart && length >= 3*time.Second)
}

// holder returns the transaction that holds a partition, or nil.
func (q *inquiry) holder(p *model.Partition, offset int64) *model.Transaction {
	for _, t := range q.Transactions() {
		if first, ok := t.First[p.Place]; ok && first == offset {
			return t
		}
	}
	return nil
}
