package guarantees

import (
	"cmp"
	"hash/maphash"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

// The budget for reading records. A batch costs its records, or one for each bytesPerRecord bytes.
const (
	firstRecords     = 50_000
	recordsPerSecond = 500
	creditEvery      = time.Second
	bytesPerRecord   = 512
	// troubleLasts is how long all records of a topic are read after a write has failed. Producers retry for
	// at most that long by default.
	troubleLasts = 5 * time.Minute
	// maxContents is the number of contents in each of two generations.
	maxContents = 60_000
)

// summary is a record in a batch.
type summary struct {
	hash       uint64 // of its topic, key and value
	headers    uint32 // a hash
	delta      int32  // to the offset of the batch
	timestamp  int64
	deletes    bool   // its value is null; deleting a key again does no harm
	isDated    bool   // see hasOwnTime
	repeatsID  bool   // see ids
	hasKey     bool   // in its value
	key, value uint32 // hashes
	id         uint32 // likewise; see idIn
}

// content is a record that was seen.
type content struct {
	summary
	log      *Log // in which it was stored last; nil if it was not
	offset   int64
	epoch    int      // see writes
	sent     int64    // when it was first sent, in nanoseconds since 1970; 0 if unknown
	written  [2]int64 // the times of the last request that stored it, and of its response
	attempt  *attempt // the last one, unless it has been stored since
	author   *model.Client
	repeater *model.Client // see Loop
	doubted  bool          // an attempt got no clear response
	acked    bool
	common   bool // other records have the same content
	copies   int16
	hops     int16 // see Loop
	returned bool  // its last copy was stored after the one before it was delivered, and its writer is still unknown
	foreign  bool  // a producer that the traffic lacks wrote it first, between the records of one that it has
	serial   int32 // counts the different contents of its first log
}

// contents has the last records that were read.
type contents struct {
	walker        *record.Walker
	batch         record.Batch // of the walker
	seed          maphash.Seed
	current, last map[uint64]*content
	records       []summary
	credit        float64
	credited      time.Time
	skipped       int64 // records that were not read
}

func newContents(c *message.Codec) contents {
	return contents{walker: record.NewWalker(&c.Records.Codecs), seed: maphash.MakeSeed(), current: map[uint64]*content{}, credit: firstRecords}
}

// Uncompared returns the number of records whose contents were not read, and so not compared with others.
func (b *Book) Uncompared() int64 { return b.contents.skipped }

// affords reports whether a batch is within the budget, and takes it from that.
func (c *contents) affords(h *record.Batch, now time.Time) bool {
	cost := float64(max(int64(h.Count), h.Size/bytesPerRecord, 1))
	if cost > c.credit && model.Elapsed(c.credited, now) >= creditEvery {
		if !c.credited.IsZero() {
			c.credit = min(c.credit+now.Sub(c.credited).Seconds()*recordsPerSecond, firstRecords)
		}
		c.credited = now
	}
	if cost > c.credit {
		return false
	}
	c.credit -= cost
	return true
}

// start lets the walker read the batch with a header, which some bytes begin with.
func (c *contents) start(h *record.Batch, data []byte) {
	c.batch = *h // so that the header can stay on the stack
	c.batch.Bytes = data[:h.Size]
	c.walker.Start(&c.batch)
}

// read returns the records of such a batch, or nil if they are not read. The result is valid until the next call.
func (c *contents) read(l *Log, h *record.Batch, data []byte, x *exchange) []summary {
	if h.Legacy() || h.Size > int64(len(data)) {
		return nil
	}
	isTroubled := x.end.At.Before(l.Topic.calm)
	if !isTroubled && !c.affords(h, x.end.At) || h.Size < record.HeaderLen {
		c.skipped += int64(max(h.Count, 0))
		return nil
	}
	c.records = c.records[:0]
	topic := maphash.String(c.seed, l.Topic.Name)
	for c.start(h, data); c.walker.Next() && len(c.records) < maxContents; {
		if model.IsBlank(&c.walker.Record) {
			return nil
		}
		c.records = append(c.records, c.summarize(topic, &c.walker.Record, h))
	}
	if len(c.records) != int(h.Count) {
		return nil // it is damaged or too large
	}
	return c.records
}

// offsetsIn returns the offsets of the records in such a batch, as far as they ascend.
func (c *contents) offsetsIn(h *record.Batch, data []byte) (all Ranges) {
	if h.Size < record.HeaderLen {
		return nil
	}
	for c.start(h, data); c.walker.Next() && len(all) < maxContents; {
		offset := c.walker.Record.Offset
		if offset < all.End() || !isOffset(offset) {
			break
		}
		all.add(Range{offset, offset + 1})
	}
	return all
}

func (c *contents) summarize(topic uint64, r *record.Record, h *record.Batch) summary {
	const prime = 1099511628211
	e := summary{delta: int32(r.Offset - h.BaseOffset), timestamp: r.Timestamp, deletes: r.Value == nil}
	key, value := maphash.Bytes(c.seed, r.Key), maphash.Bytes(c.seed, r.Value)
	e.hash, e.key, e.value = (topic*prime+key)*prime+value, uint32(key), uint32(value)
	e.isDated, e.hasKey = hasOwnTime(r.Value, r.Timestamp), hasOwnKey(r.Value, r.Key)
	if id := idIn(r.Value); id != nil {
		e.id = uint32(maphash.Bytes(c.seed, id)) | 1
	}
	for key, value, ok := r.Headers.Next(); ok; key, value, ok = r.Headers.Next() {
		e.headers += uint32(maphash.Bytes(c.seed, key)*prime + maphash.Bytes(c.seed, value))
	}
	return e
}

// at returns the content of a summary, which it adds if necessary.
func (c *contents) at(e summary) *content {
	known := c.current[e.hash]
	if known != nil {
		return known
	}
	known = c.last[e.hash]
	delete(c.last, e.hash)
	if len(c.current) >= maxContents {
		for _, old := range c.last {
			old.release() // a retry would not be recognized any more
		}
		c.last, c.current = c.current, map[uint64]*content{}
	}
	if known == nil {
		known = &content{summary: e}
	}
	c.current[e.hash] = known
	return known
}

// began returns when the record was first sent without success, or else when it was written; 0 if that is unknown.
func (c *content) began() int64 { return cmp.Or(c.sent, c.written[0]) }

// release ends the waiting of the last attempt for the record.
func (c *content) release() {
	if c.attempt != nil {
		c.attempt.open--
		c.attempt.began.add(cmp.Or(c.sent, c.attempt.At.UnixNano()), -1)
		c.attempt = nil
	}
}

// attempt adds a record that was not acknowledged. It reports whether others have the same content.
func (c *contents) attempt(e summary, a *attempt) (isCommon bool) {
	known := c.at(e)
	if known.sent == 0 && !known.acked { // a consumer can get it before its producer gets the error
		known.sent = a.At.UnixNano()
	}
	isSettled := known.acked || known.log != nil && !known.doubted
	isOther := known.timestamp != e.timestamp && (isSettled || a.Fate == Unconfirmed)
	known.common = known.common || isOther || known.attempt == a
	known.doubted = known.doubted || a.Fate == Unanswered
	known.release()
	if known.log == nil && !known.common { // otherwise a consumer has got it, or an earlier attempt was stored
		known.attempt = a
		a.open++
		a.began.add(cmp.Or(known.sent, a.At.UnixNano()), 1)
	}
	return known.common
}

// resolve ends the waiting for records that were stored at an unknown offset.
func (l *Log) resolve(records []summary) {
	for _, e := range records {
		known := l.book.contents.at(e)
		known.release()
	}
}

// store adds the records of a batch, which a producer or a consumer has shown.
func (l *Log) store(records []summary, b *Batch, x *exchange) {
	if records == nil {
		return
	}
	defer l.read.extend(b.Range)
	w, isRetry := &l.writes, false
	for _, e := range records {
		offset := b.From + int64(e.delta)
		if b.Writer == nil && l.read.Has(offset) {
			continue // it was compared when its producer or another consumer showed it
		}
		if !l.read.Has(offset) {
			l.Topic.Variety.add(e, b, x)
			l.Topic.Keying.add(e, b, x)
			e.repeatsID = l.Topic.ids.add(e)
			l.noteKey(e, offset)
		}
		known := l.book.contents.at(e)
		here := Ranges{{offset, offset + 1}}
		if known.isRetried(l, offset) && b.Writer != nil && !b.Transactional {
			isRetry = true
			if l.isOvertaken(known, x) {
				l.own().Reordered.addSince(known.sent, here, b.Writer, x.end)
			}
		}
		known.release()
		isCounted := (known.copies > 0 || known.common) && l.read.Has(offset) // a consumer has got the copies before their acknowledgement
		if known.isElsewhere(l, offset) && !isCounted {
			l.repeat(known, e, b, here, x)
			isRetry = isRetry || known.copies > 0 // the log has its first attempt
		}
		if known.returned && b.Writer != nil {
			l.Topic.Loop.add(known, b, x)
		}
		if known.author == nil && !known.common {
			known.author = b.Writer
		}
		if known.log == nil {
			l.contents++
			known.serial = int32(l.contents)
			known.foreign = l.isForeign(offset)
		}
		if b.Writer != nil && !known.common {
			known.foreign = false
		}
		if b.Writer != nil {
			known.acked, known.written = true, [2]int64{x.At.UnixNano(), x.end.At.UnixNano()}
		}
		known.summary, known.log, known.offset, known.epoch = e, l, offset, w.epoch
	}
	if b.Writer != nil && !isRetry {
		w.newest.conn, w.newest.sent = x.conn, x.At
	}
}

// isForeign reports whether a new content at an offset can only be that of a producer that the traffic lacks, or of an open request.
func (l *Log) isForeign(offset int64) bool {
	w := &l.writes
	from := w.first
	if l.book.contents.skipped > 0 {
		from = w.last.end // those before it can be in a batch that was not read
	}
	return w.last.client != nil && offset >= from
}

// isRetried reports whether an offset has the first copy of a content whose earlier attempts have failed. A consumer
// can get that copy before its producer gets the response.
func (c *content) isRetried(l *Log, offset int64) bool {
	isDelivered := c.log == l && c.offset == offset && c.copies == 0
	hasFailed := c.sent != 0 && !c.acked
	return c.attempt != nil || isDelivered && hasFailed
}

// retryPause is the longest usual pause before a retry.
const retryPause = time.Second

// isOvertaken reports whether the connection has stored a record that it first sent after another one.
func (l *Log) isOvertaken(c *content, x *exchange) bool {
	newest := &l.writes.newest
	if !x.Exchange.Conn.Complete && newest.sent.Sub(l.book.cluster.Start) < retryPause {
		return false // that can be the retry of a record from before the capture
	}
	if newest.conn != x.conn || newest.sent.UnixNano() <= c.sent {
		return false
	}
	// Otherwise that can be the retry of an earlier attempt that the capture lacks.
	return l.book.sawAll(x.client, model.Period{From: time.Unix(0, c.sent), To: x.At})
}

// isElsewhere reports whether a log has the content at another offset.
func (c *content) isElsewhere(l *Log, offset int64) bool {
	if c.log == nil || c.log == l && c.offset == offset {
		return false
	}
	return c.epoch == c.log.writes.epoch || c.log.stored.Has(c.offset) && c.offset < c.log.Lost.lowest()
}

// lowest returns the first offset that was lost.
func (l *Loss) lowest() int64 {
	if len(l.Offsets) == 0 {
		return 0 // the topic was replaced
	}
	return l.Offsets[0].From
}

// repeat adds a record with the content of an earlier one. It is a copy if it has the same timestamp, or
// follows an attempt without a response: some libraries set the timestamp for each attempt.
func (l *Log) repeat(known *content, e summary, b *Batch, here Ranges, x *exchange) {
	if l.Topic.Loop == nil {
		l.Topic.Loop = &Loop{}
	}
	l.Topic.Loop.meets(known, b)
	if e.deletes {
		l.Topic.DeletedAgain++
	}
	if b.Transactional && known.log.aborted.Has(known.offset) {
		l.book.rewritten = x.At
	}
	inBatch := known.log == l && b.From <= known.offset && known.offset < b.To
	isSame := known.timestamp == e.timestamp && e.timestamp > 0 && known.log == l
	isAttempt := known.doubted && (!known.acked || here[0].From < known.offset)
	isRetry := isAttempt || known.wasAbandoned(b, x)
	isCopy := (isSame || isRetry) && known.headers == e.headers
	isOnly := l.contents == 1 && known.copies > 0 // as with a generator of load
	switch {
	case inBatch || !isCopy || isOnly:
		// Records with recurring contents can have the same timestamp by chance.
		known.retract()
		isRenewed := !inBatch || !isSame
		if isRenewed && !b.Transactional && !e.deletes {
			l.own().Rewritten.add(known, l, here, b, x)
			l.Rewritten.compare(known, e)
		}
		known.common = true
	case !known.common && !b.Transactional: // an aborted transaction is repeated
		l.duplicate(known, here, b, x)
	}
}

// wasAbandoned reports whether the author of a content has written it again while it waited long for the
// response. Some libraries report a timeout, but keep the connection, so that the response still arrives.
func (c *content) wasAbandoned(b *Batch, x *exchange) bool {
	sent, answered := x.At.UnixNano(), x.end.At.UnixNano()
	overlaps := sent < c.written[1] && c.written[0] < answered
	return b.Writer == c.author && overlaps && time.Duration(sent-c.written[0]).Abs() >= retryPause
}
