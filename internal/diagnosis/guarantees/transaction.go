package guarantees

import (
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// transaction is what a producer has written since its last transaction ended.
type transaction struct {
	entry
	began   time.Time
	conn    *conn      // of its last batch
	latest  model.Seen // that batch
	written map[*Log]Ranges
	forced  map[*Log]forced // nil unless a client has written a marker for it

	isCommitted bool
	epoch       int16 // of its producer at that time
}

// forced is the records of a transaction that a marker has aborted without its producer.
type forced struct {
	offsets Ranges
	epoch   int64
	by      *model.Client
}

// writeMarkers adds markers that abort an open transaction. If its producer still commits it, a tool has sent them.
func (b *Book) writeMarkers(x *exchange) {
	if x.Received == 0 || len(x.Error) > 0 {
		return
	}
	request := x.Message(false)
	for marker := range x.Body(false).Get("Markers").Elements() {
		t := b.transactions.Peek(marker.Get("ProducerId").Int())
		if t == nil || marker.Get("TransactionResult").Int() != 0 || t.began.After(x.At) {
			continue
		}
		if t.forced == nil {
			t.forced = map[*Log]forced{}
		}
		for i := range request.Partitions {
			l := b.log(request, &request.Partitions[i])
			t.forced[l] = forced{slices.Clone(t.written[l]), marker.Get("ProducerEpoch").Int(), x.client}
		}
	}
}

func (b *Book) transaction(producer int64) *transaction {
	t, added := b.transactions.At(producer, 0)
	if added {
		t.began = b.current.At
		t.written = map[*Log]Ranges{}
	}
	return t
}

func (t *transaction) wrote(l *Log, r Range) {
	all := t.written[l]
	all.extend(r)
	t.written[l], t.conn, t.latest = all, l.book.current.conn, l.book.current.end
}

// initProducer adds the start of a producer, for which the coordinator aborts what the last one has left open.
// If that one still runs, its next request fails, and ends the transaction here.
func (b *Book) initProducer(x *exchange) {
	id := x.Body(true).Get("ProducerId")
	t := b.transactions.Peek(id.Int())
	if !id.Exists() || t == nil || t.conn == nil {
		return
	}
	during := model.Period{From: t.began, To: x.end.At}
	if !t.conn.closed || b.WasLossyIn(during) || !b.sawAll(t.conn.client, during) {
		return
	}
	for l, offsets := range t.written {
		l.own().orphaned.add(offsets, t.conn.client, x.end)
		b.Aborted += offsets.Len()
		l.abort(offsets, x)
	}
	b.transactions.Remove(t)
}

// Orphaned returns the records whose producer has ended without a commit, unless aborted records were written again since.
func (l *Log) Orphaned() Damage {
	if l.book.rewritten.After(l.orphaned.First) {
		return Damage{}
	}
	return l.orphaned
}

// Uncommitted returns the records of the transactions that producers have left open at their end. No consumer of
// committed records ever gets them, because the coordinator aborts them after their timeout. Producers that can
// still return and read their input again are left out.
func (b *Book) Uncommitted() map[*Log]Damage {
	// Without the coordinator, the traffic lacks each commit.
	open := lists.Where(b.cluster.Transactions(), (*model.Transaction).IsSeenOpen)
	coordinated := lists.SetOf(open, func(t *model.Transaction) *model.Client { return t.Client })
	all, roles := map[*Log]Damage{}, sync.OnceValue(b.cluster.Roles)
	for _, t := range b.transactions.Values() {
		if t.conn == nil || !coordinated[t.conn.client] || !b.hasEnded(t.conn.client, t.latest.At) {
			continue
		}
		during := model.Period{From: t.began, To: b.cluster.Now}
		if b.WasLossyIn(during) || !b.sawAll(t.conn.client, during) {
			continue
		}
		if c := t.conn.client; b.ClientsEnded.IsZero() && (roles().Client(c).Known() || roles().Input(c) != nil) {
			continue
		}
		for l, offsets := range t.written {
			d := all[l]
			d.add(offsets, t.conn.client, t.latest)
			all[l] = d
		}
	}
	return all
}

func (b *Book) endTransaction(x *exchange) {
	end := model.EndingOf(x.Event)
	how := end.Result
	if how == model.EndDeferred {
		return
	}
	t := b.transaction(end.Producer)
	if how == model.EndUnknown {
		b.transactions.Remove(t)
		return
	}
	t.isCommitted = how == model.EndCommitted && b.sawAll(x.client, model.Period{From: t.began, To: x.end.At})
	t.epoch = end.Epoch
	for l, f := range t.forced {
		if t.isCommitted && f.epoch == int64(t.epoch) { // the markers of a coordinator have another one
			l.own().Forced.add(f.offsets, f.by, x.end)
			l.abort(f.offsets, x)
		}
	}
	t.end(b, how, x)
	b.transactions.Remove(t)
}

func (t *transaction) end(b *Book, how model.EndResult, x *exchange) {
	began, written := t.began, t.written
	t.written = map[*Log]Ranges{}
	b.conclude(written, how, x)
	if how == model.EndCommitted {
		b.eachCommit(model.Stored, func(r *Reading, k *model.Commit) {
			r.passUndone(k.Offset, x)
			r.commit(k, byMember, x)
		})
		return
	}
	if !b.sawAll(x.client, model.Period{From: began, To: x.end.At}) {
		return // the capture can lack the end of an earlier transaction
	}
	b.journal.noteAbort(x)
	work := &undone{Seen: x.end, written: written}
	b.eachCommit(model.Aborted, func(r *Reading, k *model.Commit) {
		if r.undone == nil || r.undone.Seen != x.end { // a Produce fails once for each of its partitions
			r.own().undone = work
			r.undoneTo = k.Offset
		}
	})
	for l, offsets := range written {
		if how == model.EndFailed {
			l.own().Failed.add(offsets, x.client, x.end)
		}
		b.Aborted += offsets.Len()
		l.abort(offsets, x)
	}
}

// undone is a transaction with offsets of its input that was aborted.
type undone struct {
	model.Seen
	written map[*Log]Ranges // nil once the input was read again, or the records have counted as dropped
}

// passUndone adds a commit in a transaction. If it passes input that the last one has aborted, that has no output.
func (r *Reading) passUndone(offset int64, x *exchange) {
	work, b := r.undone, r.Log.book
	if work == nil {
		return
	}
	// A program can also keep the input, and write the same records or commit the same offset again.
	isRepeated := offset <= r.undoneTo || b.rewritten.After(work.At)
	if !isRepeated && r.stream.isOpen() && r.IsComplete(model.Period{From: work.At, To: x.end.At}) {
		for l, offsets := range work.written {
			l.own().Dropped.add(offsets, x.client, x.end)
		}
	}
	work.written, r.undone = nil, nil
}

// conclude adds the end of a transaction to the productions of its producer.
func (b *Book) conclude(written map[*Log]Ranges, how model.EndResult, x *exchange) {
	records := map[*Production]int64{}
	for l, offsets := range written {
		records[b.productions.Peek(productionKey{x.client, l.Topic})] += offsets.Len()
	}
	delete(records, nil)
	for f, n := range records {
		if how != model.EndAborted || !b.IsComplete(f) {
			f.Abandoned = nil
			continue
		}
		if f.Abandoned == nil {
			f.Abandoned = &Damage{}
		}
		f.Abandoned.count(n, x.client, x.end)
	}
}

// abort marks records as aborted. Consumers that do not wait for transactions can have got them already.
func (l *Log) abort(offsets Ranges, x *exchange) {
	for _, r := range offsets {
		l.aborted.extend(r)
	}
	for _, r := range l.readings {
		r.checkAborted(x)
		if r.AwaitsCommits() && r.Late.Records > 0 { // a Fetch can overtake the response that shows the abort
			r.Late.remove(offsets)
		}
	}
}
