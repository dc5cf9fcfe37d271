package guarantees

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/record"
)

const (
	// JournalRecords is the number of records that are traced together. One counts again for each bytesPerRecord bytes.
	JournalRecords = 40_000
	// journalEvery is the least time between the beginnings of two journals, which limits their cost.
	journalEvery = JournalRecords / recordsPerSecond * time.Second
)

// journal has all records that consumers have received in a period, and all that their hosts have sent. A sample
// would not do, since it could not show that an output is missing.
type journal struct {
	model.Period // it has an end once it is full
	inputs       []input
	outputs      []output
	markers      []input
	open         map[transactionKey][]int      // the inputs that wait for a marker; nil after the end of the journal
	origins      map[receipt]*Topic            // of the inputs of groups; nil after their echo
	hosts        map[string]bool               // of the inputs
	opaque       map[*model.Client]bool        // have sent or received batches that could not be read
	aborts       map[*model.Client][]time.Time // of transactions, in ascending order
	failures     map[*model.Client][]Failure
	failed       int // the number of these
	cost         int64
}

// passage is a record in an exchange.
type passage struct {
	imprint
	model.Seen
	client *model.Client
	offset int64
}

// input is one delivery of a record.
type input struct {
	passage
	stream   *stream
	withheld Withheld // 0 if the application may get it
}

// reading returns the account that has the delivery now. The traffic can show its group or its topic only later.
func (in *input) reading() *Reading {
	r := in.stream.reading
	for r.heir != nil {
		r = r.heir
	}
	return r
}

// output is one attempt to write a record. Its offset is negative unless the record was stored.
type output struct {
	passage
	log         *Log
	transaction *transaction // nil for none
	epoch       int16        // of its producer
}

func (o *output) isAborted() bool { return o.transaction != nil && o.log.aborted.Has(o.offset) }

// retries reports whether an earlier output is a failed attempt to write the same record.
func (o *output) retries(before *output) bool {
	return before.offset < 0 && before.log == o.log && before.imprint == o.imprint
}

// isFinal reports whether all consumers get the record. A producer that starts again has a new epoch, and aborts what was open.
func (o *output) isFinal() bool {
	if t := o.transaction; t != nil && (!t.isCommitted || t.epoch != o.epoch) {
		return false
	}
	return o.offset >= 0
}

// noteInput adds a batch that a consumer has got, and that some bytes begin with.
func (b *Book) noteInput(s *stream, h *record.Batch, data []byte, x *exchange) {
	j := &b.journal
	if j.From.IsZero() || !j.To.IsZero() && model.Elapsed(j.From, x.end.At) >= journalEvery {
		*j = journal{
			Period: model.Period{From: x.end.At}, origins: map[receipt]*Topic{}, hosts: map[string]bool{}, opaque: map[*model.Client]bool{},
			aborts: map[*model.Client][]time.Time{}, open: map[transactionKey][]int{}, failures: map[*model.Client][]Failure{},
		}
	}
	if !j.To.IsZero() {
		return
	}
	j.hosts[x.client.Host] = true
	first := len(j.inputs)
	b.walk(h, data, x, func(r *record.Record) {
		if !isOffset(r.Offset) {
			return
		}
		j.inputs = append(j.inputs, input{passage: passage{imprintOf(r.Key, r.Value), x.end, x.client, r.Offset}, stream: s})
		if in := &j.inputs[len(j.inputs)-1]; r.Offset < s.position {
			in.withheld = IsEarlier
		} else {
			j.noteEcho(in)
		}
	})
	if h.Transactional && !s.reading.uncommitted {
		j.noteTransactional(s.reading, h.ProducerID, first)
	}
}

// receipt is a content that a group has got.
type receipt struct {
	group      *model.Group
	key, value uint32
}

// noteEcho adds an input that its group has got from another topic before. Each content counts once.
func (j *journal) noteEcho(in *input) {
	r := in.reading()
	key := receipt{r.Group, in.key, in.value}
	switch first, isKnown := j.origins[key]; {
	case r.Group == nil, in.value == 0:
	case !isKnown:
		j.origins[key] = r.Log.Topic
		r.Distinct++
	case first != nil && first != r.Log.Topic && first == cmp.Or(r.EchoOf, first):
		r.own().Echoed.add(Ranges{{in.offset, in.offset + 1}}, in.client, in.Seen)
		r.EchoOf, j.origins[key] = first, nil
		r.Distinct++
	}
}

// noteOutput adds a batch that a producer has sent. The base offset is negative if the log has not got it as a new one.
func (b *Book) noteOutput(l *Log, h *record.Batch, data []byte, base int64, x *exchange) {
	j := &b.journal
	if len(j.inputs) == 0 || !j.hosts[x.client.Host] {
		return
	}
	var t *transaction
	if h.Transactional && base >= 0 {
		t = b.transaction(h.ProducerID)
	}
	b.walk(h, data, x, func(r *record.Record) {
		offset := base + r.Offset - h.BaseOffset
		if base < 0 || !isOffset(offset) {
			offset = -1
		}
		j.outputs = append(j.outputs, output{passage{imprintOf(r.Key, r.Value), x.start(), x.client, offset}, l, t, h.ProducerEpoch})
	})
}

// noteAbort adds a transaction that has ended without a commit.
func (j *journal) noteAbort(x *exchange) {
	if j.hosts[x.client.Host] && j.cost < JournalRecords {
		j.aborts[x.client] = append(j.aborts[x.client], x.end.At)
		j.cost++
	}
}

// walk calls a function for the records of a batch, and ends the journal when it is full.
func (b *Book) walk(h *record.Batch, data []byte, x *exchange, add func(*record.Record)) {
	j, w, n := &b.journal, b.contents.walker, int32(0)
	if !h.Legacy() && record.HeaderLen <= h.Size && h.Size <= int64(len(data)) {
		for b.contents.start(h, data); w.Next() && !model.IsBlank(&w.Record); n++ {
			j.cost += 1 + int64(len(w.Record.Key)+len(w.Record.Value))/bytesPerRecord
			if j.cost > JournalRecords {
				b.endJournal()
				return
			}
			add(&w.Record)
		}
	}
	if n == h.Count && !h.Legacy() {
		return
	}
	j.opaque[x.client] = true
	j.cost += 1 + max(h.Size, 0)/bytesPerRecord
	if j.cost > JournalRecords {
		b.endJournal()
	}
}

// maxRelays is the number of relays that are kept from earlier journals.
const maxRelays = 256

// endJournal keeps the results of the journal, and frees its records.
func (b *Book) endJournal() {
	all := b.Relays()
	b.relays = all[max(len(all)-maxRelays, 0):]
	leaks := b.Leaks()
	b.leaks = leaks[max(len(leaks)-maxRelays, 0):]
	b.RelaysSampled = b.RelaysSampled || len(b.journal.outputs) > 0
	b.journal = journal{Period: model.Period{From: b.journal.From, To: b.cluster.Now}}
}
