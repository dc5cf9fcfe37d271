package audit

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// transaction is what a producer has written since its last transaction ended.
type transaction struct {
	written map[*Log]Ranges
	commits map[*Reading]int64
}

// ending is how a transaction has ended.
type ending int

const (
	committed ending = iota
	aborted          // as its producer wanted
	failed           // against its will
)

func (b *Book) transaction(producer int64) *transaction {
	t, added := b.transactions.At(producer)
	if added {
		t.written, t.commits = map[*Log]Ranges{}, map[*Reading]int64{}
	}
	return t
}

func (t *transaction) wrote(l *Log, r Range) {
	all := t.written[l]
	all.extend(r)
	t.written[l] = all
}

// transactionErrors returns the errors of EndTxn which show that the coordinator has aborted the transaction.
func transactionErrors() []string {
	return append(model.StaleEpochErrors(), "INVALID_TXN_STATE", "INVALID_PRODUCER_ID_MAPPING", "TRANSACTION_ABORTABLE")
}

func (b *Book) endTransaction(x *exchange) {
	request := x.Body(false)
	producer, how := request.Get("ProducerId").Int(), aborted
	wanted := request.Get("Committed").Int() != 0
	isAborted := slices.ContainsFunc(x.Error, func(name string) bool { return slices.Contains(transactionErrors(), name) })
	switch {
	case x.Received == 0:
		b.transactions.Delete(producer) // its end is unknown
		return
	case len(x.Error) > 0 && !isAborted:
		return // the producer tries again
	case wanted && isAborted:
		how = failed
	case wanted:
		how = committed
	}
	b.transaction(producer).end(b, how, x)
	b.transactions.Delete(producer)
}

func (t *transaction) end(b *Book, how ending, x *exchange) {
	written, commits := t.written, t.commits
	t.written, t.commits = map[*Log]Ranges{}, map[*Reading]int64{}
	if how == committed {
		for r, offset := range commits {
			r.commit(offset, byMember, x)
		}
		return
	}
	for l, offsets := range written {
		if how == failed && !b.lacksEnds(x) {
			l.Failed.add(offsets, x.client, x.end)
		}
		if !b.lacksEnds(x) {
			b.Aborted += offsets.Len()
			l.abort(offsets, x)
		}
	}
}

// lacksEnds reports whether the capture can lack the end of an earlier transaction of the client.
func (b *Book) lacksEnds(x *exchange) bool {
	return !b.sawAll(x.client, model.Period{From: b.cluster.Start, To: x.end.At})
}

// abort marks records as aborted. Consumers that do not wait for transactions can have got them already.
func (l *Log) abort(offsets Ranges, x *exchange) {
	for _, r := range offsets {
		l.aborted.extend(r)
	}
	for _, r := range l.readings {
		r.checkAborted(x)
	}
}
