package ledger

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

// DefaultMemory is the Memory of Options if that is 0. It is enough for 400,000 small records.
const DefaultMemory = 256 << 20

// Limits on the entries of each kind.
const (
	maxPartitions = 100_000
	maxProducers  = 20_000 // with open transactions

	maxPartitionBytes = 48 << 20 // without their records
)

// Options configure a Ledger.
type Options struct {
	Memory   int         // for records and their steps, in bytes
	Filter   *row.Filter // nil selects all records
	KeepRows bool        // see Step.Row
	// Diagnosis gets each exchange before the Ledger, which then needs no model of its own. It may be nil.
	Diagnosis Diagnosis
}

// Ledger keeps the last records with their steps. It is a traffic.Sink, and not safe for concurrent use.
type Ledger struct {
	// Count is the number of records so far, Selected of those that the filter selects, and
	// Released of those that the Ledger does not have any more.
	Count, Selected, Released int
	// Unread is the number of batches that are corrupt, too large, or truncated in a request.
	Unread   int
	Coverage *row.Coverage // of the filter

	options       Options
	onCreate      func(*Record) // may be nil
	onSelect      func(*Record) // may be nil
	onRelease     func(*Record) // may be nil
	codec         *message.Codec
	*clusterState // of the last exchange
	clusters      []*clusterState
	router        *model.Router
	lock          sync.Locker // for their models and accounts
	numbered      int         // partitions so far
	added         int         // counts the changes of the book
	now           time.Time   // the end of the last exchange
	walker        *record.Walker
	seed          maphash.Seed
	unplaced      map[uint64][]*Record // without an offset, by their identity
	placed        map[uint64]*Record   // the last one of each identity
	repeats       map[uint64]uint64    // see digest
	headers       []value.Header

	queue, held    []*Record // by ID; held has the selected ones that have left queue
	size, heldSize int
	ids            int
	late           int // sightings of records that were released
	cut            int // exchanges whose records were not captured completely
	inferred       int // see Names
	filterErr      error
}

// NewLedger returns an empty Ledger.
func NewLedger(c *message.Codec, o Options) *Ledger {
	o.Memory = cmp.Or(o.Memory, DefaultMemory)
	l := &Ledger{
		options: o, codec: c, router: model.NewRouter(), lock: &sync.Mutex{}, walker: record.NewWalker(&c.Records.Codecs), seed: maphash.MakeSeed(),
		unplaced: map[uint64][]*Record{}, placed: map[uint64]*Record{}, repeats: map[uint64]uint64{},
	}
	l.Coverage = o.Filter.NewCoverage()
	l.addCluster()
	return l
}

// Needs implements traffic.Sink.
func (l *Ledger) Needs() traffic.Need { return traffic.Bodies | traffic.Messages | traffic.Records }

// Add implements traffic.Sink. The error is that of the filter.
func (l *Ledger) Add(e *traffic.Event) error {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.added, l.now = l.added+1, e.End()
	l.route(e)
	isEntered := l.enter(e)
	switch e.API {
	case "Produce":
		l.produce(e)
	case "Fetch":
		l.fetch(e)
	case "ShareFetch", "ShareAcknowledge":
		l.acknowledge(e)
		l.acquire(e)
	case "EndTxn":
		l.endTransaction(e)
	}
	if isEntered {
		l.commit()
	}
	if e.Missing > 0 && (e.API == "Produce" || e.API == "Fetch" || e.API == "ShareFetch") {
		l.cut++
	}
	l.trim()
	if l.filterErr != nil {
		return fmt.Errorf("filter: exchange %d: %w", e.Number, l.filterErr)
	}
	return nil
}

// Ended implements traffic.ConnSink. It releases the state of the connection.
func (l *Ledger) Ended(c *capture.Conn) {
	for _, b := range l.clusters {
		if b.shared {
			continue
		}
		b.cluster.Ended(c)
		if b.book != nil {
			b.book.Ended(c)
		}
	}
}

// Advance passes the state of the source to the account, which concludes nothing from absence after a filter.
func (l *Ledger) Advance(s *traffic.Summary) {
	l.added++
	for _, b := range l.clusters {
		if !b.shared {
			b.book.Partial = b.book.Partial || s.Filtered || l.router.Guessed
			b.book.IsFinal = s.Ended
		}
	}
}

// Refused implements traffic.ConnSink.
func (l *Ledger) Refused(capture.Attempt) {}

// Close implements traffic.Sink.
func (l *Ledger) Close(*traffic.Summary) error { return nil }

// Notes returns sentences about the records that are missing or incomplete.
func (l *Ledger) Notes() (all []string) {
	l.lock.Lock()
	defer l.lock.Unlock()
	note := func(n int, one, many string) {
		if n > 0 {
			all = append(all, prose.CountOf(n, one, many))
		}
	}
	note(l.cut, "exchange was not captured completely, so records can be missing", "exchanges were not captured completely, so records can be missing")
	note(l.Unread, "batch is corrupt, truncated or too large, and was not read completely", "batches are corrupt, truncated or too large, and were not read completely")
	note(l.late, "later copy of a record that had left the memory is not in its trail", "later copies of records that had left the memory are not in their trails")
	note(l.inferred, "topic has only its id in some messages; its name follows from the commits or the records in others",
		"topics have only their ids in some messages; their names follow from the commits or the records in others")
	for _, b := range l.clusters {
		note(b.partitions.Evicted, "partition was forgotten, so its records can appear twice", "partitions were forgotten, so their records can appear twice")
		note(b.cluster.Evicted()["positions of consumers"], "position of a consumer was forgotten, so a fetch can lack its group",
			"positions of consumers were forgotten, so fetches can lack their group")
		if b.book != nil {
			note(int(b.book.Uncompared()), "record was not checked for duplicates", "records were not checked for duplicates")
			records, logs := b.unmarked()
			note(records, "record with a fault, such as a loss or duplicate, is not marked; kscope report counts it",
				"records with faults, such as losses or duplicates, are not marked; kscope report counts them")
			note(logs, "partition was not checked for data loss or duplicates, because its offsets can be those of two clusters",
				"partitions were not checked for data loss or duplicates, because their offsets can be those of two clusters")
		}
	}
	if len(l.clusters) > 1 {
		note(len(l.clusters), "", "clusters are in the traffic; --trail and JSON have that of each record")
	}
	return all
}

// Copy appends copies of at most n records with IDs above one, in the order of their IDs.
func (l *Ledger) Copy(dst []Record, after, n int) []Record {
	for _, list := range [...][]*Record{l.held, l.queue} {
		i, _ := slices.BinarySearchFunc(list, after+1, func(r *Record, id int) int { return cmp.Compare(r.ID, id) })
		for ; i < len(list) && n > 0; i++ {
			if !list[i].gone {
				dst, n = append(dst, *list[i]), n-1
			}
		}
	}
	return dst
}

// Record returns a copy of the record with an ID, or nil. Unlike Copy, it changes the Ledger.
func (l *Ledger) Record(id int) *Record {
	if found := l.Copy(nil, id-1, 1); len(found) == 1 && found[0].ID == id {
		l.lock.Lock()
		defer l.lock.Unlock()
		return l.judged(found[0])
	}
	return nil
}

func (l *Ledger) partition(place model.Place) *partition {
	p, added := l.partitions.At(place)
	if added {
		l.numbered++
		*p = partition{Place: place, number: l.numbered}
	}
	if size := p.size(); size != p.weight {
		p.weight = size
		l.partitions.Weigh(place, size)
	}
	return p
}

// visit is a step with the fields of its exchange, while that is added.
type visit struct {
	*Step
	row    *row.Row // nil if neither the filter nor the step needs it
	bodies row.Bodies
	size   int // that the next record accounts for
}

// step returns a step for an exchange.
func step(e *traffic.Event, kind Kind) *Step {
	return &Step{Kind: kind, At: e.End(), Exchange: e.Number, Client: cmp.Or(e.ClientID, e.Host), conn: e.Conn, host: e.Host}
}

// visit returns the visit of a step whose messages contain records of a partition.
func (l *Ledger) visit(e *traffic.Event, s *Step, p *partition, code int16) *visit {
	v := &visit{Step: s, size: s.size()}
	if l.options.Filter == nil && !l.options.KeepRows {
		return v
	}
	r := e.Row
	r.Topic, r.Partition, r.Group, r.Error, r.Detail, r.Inferred = row.Names{p.Topic}, row.Ints{int(p.Index)}, nil, nil, nil, nil
	r.Clients, r.Brokers, r.Transaction = slices.Clone(r.Clients), slices.Clone(r.Brokers), slices.Clone(r.Transaction)
	if s.Group != "" {
		r.Group = row.Names{s.Group}
	}
	if code != 0 {
		r.Error = row.Names{l.codec.Catalog.ErrorName(code)}
	}
	r.Failure, v.row, v.bodies = r.Error, &r, e.Body
	if l.options.KeepRows {
		s.Row, v.size = v.row, v.size+rowSize
	}
	return v
}

// read calls do for the records in the complete batches of some bytes, and control for those of
// control batches. It returns the bytes after them.
func (l *Ledger) read(p *partition, data []byte, do, control func(*sighting)) (rest []byte) {
	for b, ok := record.ReadBatch(data); ok; b, ok = record.ReadBatch(data) {
		if data = data[b.Size:]; !b.Valid() {
			l.Unread++
			continue
		}
		// The broker leaves the producer's timestamps in a batch whose time it sets.
		appended := b.LogAppendTime
		b.LogAppendTime = appended && b.Legacy()
		if len(l.repeats) > 0 {
			l.repeats = make(map[uint64]uint64, min(max(b.Count, 0), 1024))
		}
		s, isCut := sighting{Record: &l.walker.Record, batch: &b}, false
		for l.walker.Start(&b); l.walker.Next(); {
			if b.Control {
				control(&s)
				continue
			}
			s.timestamp = s.Timestamp
			if appended {
				s.timestamp = b.MaxTimestamp
			}
			l.headers = value.AppendHeaders(l.headers[:0], s.Headers)
			s.headers, isCut = l.headers, isCut || len(l.headers) == value.MaxHeaders
			l.digest(&s, p)
			do(&s)
			l.trim()
		}
		if l.walker.Err() != nil || isCut {
			l.Unread++
		}
	}
	return data
}

// create adds a record without an offset.
func (l *Ledger) create(s *sighting, p *partition) *Record {
	r := newRecord(s, p.Place)
	l.ids, l.Count, l.size = l.ids+1, l.Count+1, l.size+r.size
	r.ID, r.clusterState, l.queue = l.ids, l.clusterState, append(l.queue, r)
	l.Coverage.Add(&r.Record)
	if l.onCreate != nil {
		l.onCreate(r)
	}
	if r.transactional {
		t, _ := l.producers.At(s.batch.ProducerID)
		t.add(r)
		l.producers.Weigh(s.batch.ProducerID, t.size())
	}
	return r
}

// place sets the offset of a record.
func (l *Ledger) place(r *Record, p *partition, offset int64) {
	l.forgetUnplaced(r)
	r.Offset, r.placedAt, l.placed[r.identity] = offset, l.now, r
	p.set(offset, r)
}

func (l *Ledger) forgetUnplaced(r *Record) {
	list := l.unplaced[r.identity]
	switch i := slices.Index(list, r); {
	case i < 0:
	case len(list) == 1:
		delete(l.unplaced, r.identity)
	case i == 0:
		list[0], l.unplaced[r.identity] = nil, list[1:]
	default:
		l.unplaced[r.identity] = slices.Delete(list, i, i+1)
	}
}

// attach adds a step to a record. The first record that keeps it accounts for its size.
func (l *Ledger) attach(r *Record, v *visit) {
	r.add(v.Step)
	if r.More == 0 && len(l.queue) > 0 && r.ID >= l.queue[0].ID {
		r.size, l.size, v.size = r.size+v.size, l.size+v.size, 0
	}
}

// touch adds a step to a record, and applies the filter.
func (l *Ledger) touch(r *Record, v *visit) {
	l.attach(r, v)
	if r.selected {
		return
	}
	if f := l.options.Filter; f != nil {
		if v.row == nil {
			return
		}
		f.SetRecord(&r.Record)
		ok, err := f.MatchesRecord(v.row, v.bodies)
		l.filterErr = cmp.Or(l.filterErr, err)
		if !ok {
			return
		}
	}
	l.choose(r)
}

func (l *Ledger) choose(r *Record) {
	r.selected = true
	l.Selected++
	if l.onSelect != nil {
		l.onSelect(r)
	}
}

// merge moves the steps of a record without an offset to the one that it has turned out to be.
func (l *Ledger) merge(into, r *Record) {
	for _, s := range r.Steps {
		into.add(s)
	}
	l.forgetUnplaced(r)
	r.gone, l.Count = true, l.Count-1
	if r.selected {
		l.Selected--
		if !into.selected {
			l.choose(into)
		}
	}
}

// trim releases records until the others fit. Those that a filter has selected can take half of the memory.
func (l *Ledger) trim() {
	for l.size > l.options.Memory && len(l.queue) > 1 {
		r := pop(&l.queue)
		if !r.selected || r.gone || l.options.Filter == nil {
			l.release(r)
			continue
		}
		l.held, l.heldSize = append(l.held, r), l.heldSize+r.size
		for l.heldSize > l.options.Memory/2 {
			r := pop(&l.held)
			l.heldSize -= r.size
			l.release(r)
		}
	}
}

func pop(list *[]*Record) (first *Record) {
	first, (*list)[0] = (*list)[0], nil
	*list = (*list)[1:]
	return first
}

func (l *Ledger) release(r *Record) {
	l.size -= r.size
	if r.gone {
		return
	}
	l.Released++
	if l.onRelease != nil {
		l.onRelease(r)
	}
	if l.placed[r.identity] == r {
		delete(l.placed, r.identity)
	}
	if r.Offset == content.NoOffset {
		l.forgetUnplaced(r)
	} else if p := r.clusterState.partitions.Peek(r.Place()); p != nil && p.at(r.Offset) == r {
		p.release(r.Offset)
	}
	*r = Record{ID: r.ID, gone: true} // other lists can still refer to it
}

// addStored adds a batch in a file of a log directory. The error is that of the filter.
func (l *Ledger) addStored(place model.Place, batch []byte, file string) error {
	p, s := l.partition(place), &Step{Kind: Stored, Detail: file}
	v := &visit{Step: s, row: &row.Row{Topic: row.Names{p.Topic}, Partition: row.Ints{int(p.Index)}, Key: row.NoKey}, size: stepSize}
	l.read(p, batch, func(seen *sighting) {
		if r := l.identify(seen, p); r != nil {
			v.row.At, v.row.Codec = time.UnixMilli(seen.timestamp), seen.batch.Codec.String()
			l.touch(r, v)
		}
	}, func(marker *sighting) { l.mark(marker, p, &Step{At: time.UnixMilli(marker.Timestamp)}) })
	if l.filterErr != nil {
		return fmt.Errorf("filter: %w", l.filterErr)
	}
	return nil
}
