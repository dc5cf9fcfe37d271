package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

// ScanOptions configure a Scan.
type ScanOptions struct {
	Format
	// NewFilter returns the filter for one processor, or nil to select all records.
	NewFilter func() *row.Filter
	// Sort orders the records of different partitions by time, as far as they fit into a buffer.
	Sort bool
	// Limit ends the scan with ErrEnough after a number of records, unless it is 0.
	Limit int
	// Damaged receives the batches that cannot be read.
	Damaged func(b *batch.Batch, reason error)
}

// ErrEnough reports that a Scan has reached its Limit.
var ErrEnough = errors.New("enough records were written")

// Tally counts what a Scan has read.
type Tally struct {
	Count, Selected      int
	Undecoded            int   // records that need a schema, if the Decoder has none
	Uncommitted          int   // selected records of aborted and open transactions
	Oldest, Newest       int64 // timestamps; 0 without records
	KeyGuess, ValueGuess Guess // the first key and the first value that looked like a number or a UUID
}

// Guess is the type that a key or value in a topic probably has; see content.Field.Guess.
type Guess struct {
	Topic string
	Type  format.Scalar
}

func (t *Tally) count(timestamp int64) {
	t.Count++
	if t.Count == 1 || timestamp < t.Oldest {
		t.Oldest = timestamp
	}
	if timestamp > t.Newest {
		t.Newest = timestamp
	}
}

func (t *Tally) add(o *Tally) {
	if t.Count == 0 {
		t.Oldest = o.Oldest
	}
	if o.Count > 0 {
		t.Oldest = min(t.Oldest, o.Oldest)
		t.Newest = max(t.Newest, o.Newest)
	}
	t.KeyGuess = cmp.Or(t.KeyGuess, o.KeyGuess)
	t.ValueGuess = cmp.Or(t.ValueGuess, o.ValueGuess)
	t.Count += o.Count
	t.Selected += o.Selected
	t.Undecoded += o.Undecoded
	t.Uncommitted += o.Uncommitted
}

// Scan writes stored records that a filter selects. They have no trail, so it keeps none of them. It is a
// batch.Sink that uses all processors, and is not safe for concurrent use.
type Scan struct {
	Added, Searched Tally         // the records that Add has read, and the records that Find has read
	Coverage        *row.Coverage // which fields of the filter the records have had

	o        ScanOptions
	scanners []*scanner
	output   *output

	mu   sync.Mutex
	turn sync.Cond
	done []bool // which shares of the running call have passed on all their results
	next int    // the first share that is not done
	err  error
}

// NewScan returns a Scan that writes to out.
func NewScan(out io.Writer, c *message.Codec, o ScanOptions) *Scan {
	const mostScanners = 8 // each has buffers
	o.prepare(o.NewFilter())
	s := &Scan{o: o, output: &output{out: out, o: &o, table: newTable(&o.Format), head: o.appendHead(nil), latest: map[lane]int64{}}}
	s.turn.L = &s.mu
	s.Coverage = o.NewFilter().NewCoverage()
	for range min(runtime.GOMAXPROCS(0), mostScanners) {
		s.scanners = append(s.scanners, &scanner{scan: s, walker: record.NewWalker(&c.Records.Codecs), filter: o.NewFilter()})
	}
	return s
}

// Add implements batch.Sink.
func (s *Scan) Add(all []batch.Batch) error { return s.run(all, nil) }

// Find implements batch.Sink.
func (s *Scan) Find(all []batch.Batch, found func(batch.Place)) error { return s.run(all, found) }

// Flush implements batch.Sink.
func (s *Scan) Flush() error { return s.output.flush() }

// Finish writes all remaining output. It must not be called if reading has failed to start, because it would write the titles of
// CSV.
func (s *Scan) Finish() error {
	s.output.isOver = true
	i := slices.IndexFunc(s.scanners, func(w *scanner) bool { return w.first != nil })
	if i < 0 || s.Added.Selected != 1 {
		return s.Flush()
	}
	s.output.held = nil
	s.output.text = nil
	_, err := s.output.out.Write(s.scanners[i].first)
	return err
}

// shareBytes is the size of a share: the batches that a processor takes at once. With smaller shares, processors would often
// wait for their turn to write.
const shareBytes = 256 << 10

// weight estimates the size of the records in a batch.
func weight(b *batch.Batch) int64 {
	const usualRatio = 4
	if b.Codec != record.None {
		return usualRatio * b.Size
	}
	return b.Size
}

// run divides batches into shares, which the processors read at the same time and write in their order.
func (s *Scan) run(all []batch.Batch, found func(batch.Place)) error {
	var shares [][]batch.Batch
	start := 0
	var size int64
	for i := range all {
		size += weight(&all[i])
		if size >= shareBytes || i == len(all)-1 {
			shares = append(shares, all[start:i+1])
			start = i + 1
			size = 0
		}
	}
	var taken atomic.Int64
	work := func(w *scanner) {
		for w.found = found; ; {
			w.share = int(taken.Add(1) - 1)
			if w.share >= len(shares) {
				return
			}
			for i := range shares[w.share] {
				w.read(&shares[w.share][i])
			}
			w.commit(true)
		}
	}
	var wg sync.WaitGroup
	s.done = make([]bool, len(shares))
	s.next = 0
	for _, w := range s.scanners[1:max(min(len(s.scanners), len(shares)), 1)] {
		wg.Go(func() { work(w) })
	}
	work(s.scanners[0])
	wg.Wait()
	return s.err
}

// scanner is the state of one processor.
type scanner struct {
	scan   *Scan
	walker *record.Walker
	filter *row.Filter
	found  func(batch.Place) // receives the matches during Find; nil during Add
	share  int

	row     row.Row
	sieve   *content.Sieve // nil if the filter requires no text
	record  Record
	headers []value.Header
	first   []byte // the first record that this scanner has selected, in full, in case it stays the only one

	// The results that commit has not passed on yet.
	Tally
	hits    []hit
	text    []byte
	damaged []func()
	err     error
}

// hit is a selected record, with the position in scanner.text at which its line ends.
type hit struct {
	*batch.Batch
	Offset, Timestamp int64
	end               int
}

// enter sets the fields of the row and the record that are the same for a whole batch.
func (w *scanner) enter(b *batch.Batch) {
	if w.row.Topic == nil || w.row.Topic[0] != b.Topic {
		w.row = row.Row{Topic: row.Names{b.Topic}, Partition: row.Ints{0}, Key: row.NoKey}
		if w.filter != nil {
			w.sieve = w.scan.o.Decoder.NewSieve(b.Topic, w.filter.Required(&w.row))
		}
	}
	w.row.Partition[0] = int(b.Partition)
	w.row.Codec = b.Codec.String()
	w.record = Record{Record: content.Record{Topic: b.Topic, Partition: b.Partition}, Twin: content.NoOffset, fate: b.Fate}
}

func (w *scanner) read(b *batch.Batch) {
	const mostText = 1 << 20
	if b.MaxTimestamp < b.Window.Times.From && !b.Legacy() {
		return
	}
	w.enter(b)
	// The search comes first because it loads the batch into the cache, after which the checksum takes a third of the time.
	w.walker.Start(&b.Batch)
	if w.sieve != nil {
		w.sieve.Start(w.walker)
	}
	// The bytes of a damaged batch can be those of another message, with secrets.
	if sum := record.Checksum(b.Bytes); sum != b.CRC {
		w.damage(b, &record.ChecksumError{Computed: sum, Stored: b.CRC})
		return
	}
	for w.walker.Next() && w.err == nil {
		r := &w.walker.Record
		if !b.Window.Has(r) {
			continue
		}
		w.count(r.Timestamp)
		mayMatch := w.sieve == nil || !w.sieve.Lacks(w.walker)
		if mayMatch || w.scan.Coverage.IsOpen() {
			w.load(b, r)
		}
		if !mayMatch {
			continue
		}
		w.take(b)
		if len(w.text) > mostText {
			w.commit(false)
		}
	}
	if err := w.walker.Err(); err != nil {
		w.damage(b, err)
	}
}

func (w *scanner) damage(b *batch.Batch, reason error) {
	w.damaged = append(w.damaged, func() { w.scan.o.Damaged(b, reason) })
}

// load makes a record of a batch the scanner's present record, and adds it to the Coverage.
func (w *scanner) load(b *batch.Batch, from *record.Record) {
	r := &w.record
	r.Headers = r.Headers[:0]
	if from.Headers.Count > 0 {
		w.headers = value.AppendHeaders(w.headers[:0], from.Headers)
		r.Headers = w.headers
	}
	if len(r.Headers) == value.MaxHeaders {
		w.damage(b, fmt.Errorf("the record at offset %d has more headers than are read", from.Offset))
	}
	r.Offset = from.Offset
	r.Timestamp = from.Timestamp
	r.Key = from.Key
	r.Value = from.Value
	w.scan.Coverage.Add(&r.Record)
}

// take applies the filter to the record, and writes it to the text.
func (w *scanner) take(b *batch.Batch) {
	r := &w.record
	o := &w.scan.o
	if o.Decoder.LacksSchema(&r.Record) {
		w.Undecoded++
	}
	isSelected := w.filter == nil || w.selects(r)
	mayBeScalar := format.HasScalarSize(r.Key) || format.HasScalarSize(r.Value)
	if mayBeScalar && (isSelected || o.OneTopic) { // in a search of many topics, a hint about records that do not match would be noise
		w.guess(r)
	}
	if !isSelected {
		return
	}
	if b.Fate == batch.Aborted || b.Fate == batch.Open {
		w.Uncommitted++
	}
	w.Selected++
	if w.found == nil {
		w.text = o.appendRecord(w.text, r)
		if w.first == nil && o.showsWhole() {
			w.first = o.appendWhole(nil, r)
		}
	}
	w.hits = append(w.hits, hit{b, r.Offset, r.Timestamp, len(w.text)})
}

// guess notes the first key and the first value that look like a number or a UUID. It tests the bytes first, so that most
// records need not be decoded.
func (w *scanner) guess(r *Record) {
	d := w.scan.o.Decoder
	if format.Guess(r.Key) != "" && w.KeyGuess.Type == "" && !d.HasType(true, r.Topic) {
		w.KeyGuess = guessIn(r.Topic, d.Key(&r.Record))
	}
	if format.Guess(r.Value) != "" && w.ValueGuess.Type == "" && !d.HasType(false, r.Topic) {
		w.ValueGuess = guessIn(r.Topic, d.Value(&r.Record))
	}
}

func guessIn(topic string, f content.Field) Guess {
	if f.Guess() == "" {
		return Guess{}
	}
	return Guess{topic, f.Guess()}
}

func (w *scanner) selects(r *Record) bool {
	w.row.At = time.UnixMilli(r.Timestamp)
	if r.Steps != nil {
		w.row.At = r.Time()
	}
	w.filter.SetRecord(&r.Record)
	ok, err := w.filter.MatchesRecord(&w.row, nil)
	if err != nil {
		w.err = fmt.Errorf("filter: %s: %w", r.Title(), err)
	}
	return ok
}

// commit passes the scanner's results to the output, after all earlier shares have done so. A scanner that has only counts need
// not wait for its turn.
func (w *scanner) commit(isLast bool) {
	s := w.scan
	s.mu.Lock()
	defer s.mu.Unlock()
	hasResults := len(w.hits)+len(w.damaged) > 0 || w.err != nil
	for hasResults && s.next != w.share {
		s.turn.Wait()
	}
	if s.err == nil {
		s.err = cmp.Or(w.pass(), w.err)
	}
	w.Tally = Tally{}
	w.hits = w.hits[:0]
	w.text = w.text[:0]
	w.damaged = nil
	w.err = s.err
	s.done[w.share] = isLast
	for s.next < len(s.done) && s.done[s.next] {
		s.next++
	}
	s.turn.Broadcast()
}

func (w *scanner) pass() error {
	for _, tell := range w.damaged {
		tell()
	}
	if w.found == nil {
		w.scan.Added.add(&w.Tally)
		return w.scan.output.add(w.hits, w.text)
	}
	for _, h := range w.hits {
		w.found(batch.Place{Topic: h.Topic, Partition: h.Partition, Offset: h.Offset, Timestamp: h.Timestamp})
	}
	w.scan.Searched.add(&w.Tally)
	return nil
}
