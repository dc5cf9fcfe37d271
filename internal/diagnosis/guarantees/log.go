package guarantees

import (
	"slices"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/record"
)

// Log is the account of a partition.
type Log struct {
	entry
	Partition *model.Partition
	Topic     *Topic
	Writes    model.Evidence // the batches that were sent
	Followers []Follower

	*Losses
	// Transactional reports that some offsets are markers, and no records.
	Transactional bool

	book       *Book
	generation int
	readings   []*Reading

	acked, stored, delivered, aborted Ranges // stored has the offsets of all records that were seen
	read                              Ranges // offsets whose contents were read
	batches                           []Batch
	contents                          int64 // different ones that were read
	start                             int64
	readBefore                        int64      // the highest first position of a consumer that was reading when the capture began
	replicated                        int64      // the highest high watermark that a follower has got
	visible                           *watermark // see watched
	writes                            writes
	reply                             reply
	server                            *conn  // of the last response
	sites                             *sites // nil while it has one address
}

// Losses is the part of a Log that most do not need. These share one value, until own gives them theirs.
type Losses struct {
	Lost       Loss   // stored, and then truncated
	Duplicated Damage // the second copies
	Copies     []Copy // the first ones of those whose originals are in the log
	Rewritten  Rewritten
	Reordered  Damage // stored after records that their producer had sent later
	Failed     Damage // acknowledged, in transactions that their producer could not commit
	Forced     Damage // aborted by a tool, although their producer has committed them
	Deleted    Damage // removed from the beginning of the log soon after they were written, and delivered to nobody
	Unread     Damage // see UnreadAtDeletion
	Corrupt    Damage // delivered in batches with a wrong checksum
	Misplaced  Damage // delivered after a batch whose offset is too high; see place
	Unplaced   Unplaced
	Late       Late // acknowledged
	// Dropped were aborted with a commit of their input, which a later transaction has passed instead of repeating it.
	Dropped Damage
	// Future and Ancient are records whose timestamps are far from the time of the capture.
	Future, Ancient Misdated

	tombstones map[uint32]int64 // see noteKey
	orphaned   Damage
	restart    restart
	removals   []removal       // the last ones
	settled    [fates]Unstored // of the attempts that have left writes.open
}

func (l *Log) own() *Losses {
	if l.Losses == &l.book.noLosses {
		l.Losses = &Losses{}
		l.book.budget.Charge(bounded.SizeOf[Losses]())
	}
	return l.Losses
}

// Loss is records that were in a log, and are not any more.
type Loss struct {
	Damage
	// Acknowledged and Delivered count the lost records that the traffic shows in these stages.
	Acknowledged, Delivered int64
	Acks                    int16      // with which the last ones were written, if they were acknowledged
	Written                 model.Seen // the last of those writes
	AtLeast                 bool       // records that the traffic lacks are gone too
}

// Batch is a batch in a log.
type Batch struct {
	Range
	Writer *model.Client // nil if it was only delivered
	Size   int32
	Codec  record.Codec
	Magic  int8

	Transactional bool
	// Recoded reports that its producer has sent it with another Codec than consumers get.
	Recoded bool

	acks        int16
	crc         uint32
	digest      uint32 // of the keys and values; 0 if they were not read
	sequence    int32
	exchange    int32
	producer    int64
	first, last int64 // timestamps; negative if the broker has replaced them
	known       int64 // when a response first showed it, in nanoseconds since 1970
}

func batchOf(h *record.Batch, offsets Range, s model.Seen) Batch {
	b := Batch{
		Range: offsets, Size: int32(h.Size), Codec: h.Codec, Magic: h.Magic, Transactional: h.Transactional,
		crc: h.CRC, sequence: h.BaseSequence, exchange: int32(s.Exchange), producer: h.ProducerID,
		first: h.BaseTimestamp, last: h.MaxTimestamp, known: s.At.UnixNano(),
	}
	compacted := h.DeleteHorizon >= 0 || int64(h.Count) != offsets.Len()
	if h.LogAppendTime || compacted || h.Legacy() {
		b.first, b.last = -1, -1
	}
	return b
}

// differs reports whether two batches certainly have other records.
func (b *Batch) differs(o *Batch) bool {
	if b.crc == o.crc || min(b.first, b.last, o.first, o.last) <= 0 {
		return false
	}
	return b.first > o.last || o.first > b.last
}

// isSame reports whether two batches have the same records at the same offsets.
func (b *Batch) isSame(o *Batch) bool {
	hasSameTimes := b.first > 0 && b.first == o.first && b.last == o.last
	return b.Range == o.Range && (b.crc == o.crc || hasSameTimes)
}

// IsIdempotent reports whether the batch has a producer id.
func (b *Batch) IsIdempotent() bool { return b.producer >= 0 }

// IsCopyOf reports whether two batches have a producer id and the same bytes, which include its epoch.
func (b *Batch) IsCopyOf(o *Batch) bool { return b.isRetryOf(o) && b.crc == o.crc }

// FollowsAtOnce reports whether a batch and an earlier one of its writer were both acknowledged too soon for a timeout, and on
// the connections that it had by then.
func (b *Batch) FollowsAtOnce(o *Batch) bool {
	made := time.UnixMilli(o.first)
	return time.Unix(0, b.known).Sub(made).Abs() < retryPause && b.Writer.Connections.Last.Before(time.Unix(0, o.known))
}

// isRetryOf reports whether a broker would take a batch for a copy of another one, and not store it.
func (b *Batch) isRetryOf(o *Batch) bool {
	return b.producer >= 0 && b.producer == o.producer && b.sequence == o.sequence
}

// The batches that logs keep: all logs together, and at least and at most in one.
const (
	allBatches   = 60_000
	leastBatches = 4
	mostBatches  = 4096
)

// find returns the index of the first batch that ends after an offset.
func (l *Log) find(offset int64) int {
	// Most traffic is near the end, so the search begins there, with steps that double.
	n, back := len(l.batches), 1
	for back <= n && l.batches[n-back].To > offset {
		back *= 2
	}
	rest := l.batches[max(n-back+1, 0):]
	return n - len(rest) + sort.Search(len(rest), func(i int) bool { return rest[i].To > offset })
}

// insert adds a batch at an index.
func (l *Log) insert(i int, b *Batch) {
	if len(l.batches) == cap(l.batches) {
		l.book.budget.Charge((len(l.batches) + 1) * bounded.SizeOf[Batch]())
	}
	l.batches = append(l.batches, *b)
	if i < len(l.batches)-1 { // nearly all go to the end, where slices.Insert is slower
		copy(l.batches[i+1:], l.batches[i:])
		l.batches[i] = *b
	}
	if n := len(l.batches); n >= leastBatches && n > min(allBatches/(l.book.logs.Len()+1), mostBatches) {
		l.batches = append(l.batches[:0], l.batches[n/2:]...)
	}
}

// Around returns the batch with an offset, which is nil if it is unknown, and the known ones before it.
func (l *Log) Around(offset int64) (before []Batch, at *Batch) {
	i := l.find(offset)
	if i < len(l.batches) && l.batches[i].From <= offset {
		at = &l.batches[i]
	}
	return l.batches[:i], at
}

// endsBatch reports whether an offset is the last one of a batch with several.
func (l *Log) endsBatch(offset int64) bool {
	_, b := l.Around(offset)
	return b != nil && b.From < offset && offset == b.To-1
}

// Readings returns the readings of the log, which the caller must not change.
func (l *Log) Readings() []*Reading { return l.readings }

// IsGapless reports whether the acknowledged offsets leave no room for a batch that got no response.
func (l *Log) IsGapless() bool {
	if len(l.acked) != 1 {
		return false
	}
	return (!l.writes.blind || l.acked[0].From == 0) && l.writes.last.sent.After(l.writes.doubted)
}

// end returns the offset after the last record that is known to exist.
func (l *Log) end() int64 { return max(l.stored.End(), l.visible.highest) }

// acknowledge adds a batch that a response has placed. It reports whether it is new, and not a retry.
func (l *Log) acknowledge(b *Batch, x *exchange) bool {
	if l.isFormer(x) {
		return true
	}
	i := l.find(b.From)
	if i < len(l.batches) && l.contradicts(i, b, x) {
		l.truncate(b.From, x.end)
		i = len(l.batches)
	}
	switch {
	case i == len(l.batches) || l.batches[i].From >= b.To:
		l.insert(i, b)
	case l.batches[i].Writer == nil: // a consumer got it first
		known := &l.batches[i]
		known.Writer, known.acks, known.exchange, known.digest = b.Writer, b.acks, b.exchange, b.digest
		known.Recoded = known.Codec != b.Codec
	case l.collides(i, b, x):
		l.own().Unplaced.add(b, &l.batches[i], x)
		return true
	}
	l.stored.extend(b.Range)
	return l.acked.extend(b.Range) > 0
}

// repeatsOffset reports whether a batch has got the offset of the last one, on the same connection.
func (l *Log) repeatsOffset(b *Batch, x *exchange) bool {
	return l.writes.last.base == b.From && l.writes.last.conn == x.conn
}

// contradicts reports whether a batch has got offsets that another one had before it was sent.
func (l *Log) contradicts(i int, b *Batch, x *exchange) bool {
	known := &l.batches[i]
	if known.known >= x.At.UnixNano() || x.mayBeOld() || b.isRetryOf(known) {
		return false
	}
	if known.Writer == nil && b.isSame(known) {
		return false // a request can get its time late, as from an agent in a busy program
	}
	if l.repeatsOffset(b, x) {
		return false // some services return the same offset for everything
	}
	// The broker returns the offset of the first copy for a retry, which can be older than all batches here.
	mayBeRetry := b.producer >= 0 && known.From >= b.To && b.first*int64(time.Millisecond) < known.known
	return !mayBeRetry
}

// compare adds a batch that a consumer has got in a response to a request. It reports whether it is new.
func (l *Log) compare(b *Batch, x *exchange) bool {
	if l.isSupersededBy(b) {
		l.truncate(b.From, x.end)
	}
	i := l.find(b.From)
	j := i
	for j < len(l.batches) && l.batches[j].From < b.To {
		if known := &l.batches[j]; known.known >= x.At.UnixNano() || !b.differs(known) {
			known.Codec, known.Recoded = b.Codec, known.Recoded || known.Codec != b.Codec
			return false
		}
		j++
	}
	if j > i {
		l.lose(Range{l.batches[i].From, l.batches[j-1].To}, x.end)
	}
	l.insert(l.find(b.From), b)
	l.stored.extend(b.Range)
	return true
}

// isSupersededBy reports whether the high watermark has fallen, and a batch within the log is newer than its last one.
func (l *Log) isSupersededBy(b *Batch) bool {
	if !l.visible.fell.Known() || len(l.batches) == 0 {
		return false
	}
	last := &l.batches[len(l.batches)-1]
	isNewer := b.first > max(last.last, l.lastKnown().UnixMilli()) && b.first*int64(time.Millisecond) <= b.known
	_, known := l.Around(b.From)
	isOther := known == nil || b.differs(known)
	return isNewer && isOther && b.From < last.To
}

// lose removes a range of records that the log no longer has.
func (l *Log) lose(r Range, s model.Seen) {
	l.own().Lost = l.withLoss(r, s)
	l.forget(r, s)
}

// withLoss returns Lost with the records in a range.
func (l *Log) withLoss(r Range, s model.Seen) Loss {
	loss := l.Lost
	loss.Damage = loss.clone()
	var writer *model.Client
	for _, b := range l.batches[l.find(r.From):] {
		if b.From < r.To && b.Writer != nil {
			writer, loss.Acks = b.Writer, b.acks
			loss.Written = model.Seen{At: time.Unix(0, b.known).In(s.At.Location()), Exchange: int(b.exchange)}
		}
	}
	gone := l.stored.Within(r).without(l.aborted)
	loss.add(gone, writer, s)
	if len(gone) > 0 && l.stored[0].From-r.From > 1 { // a single offset can be a marker
		loss.AtLeast = true
	}
	loss.Acknowledged += gone.both(l.acked).Len()
	loss.Delivered += gone.both(l.delivered).Len()
	return loss
}

// forget removes what is known about a range of offsets, because other records get them.
func (l *Log) forget(r Range, s model.Seen) {
	o := l.own()
	o.removals = append(o.removals[max(len(o.removals)-maxRanges, 0):], removal{r, s.At})
	for _, set := range []*Ranges{&l.acked, &l.stored, &l.delivered, &l.aborted, &l.read} {
		*set = set.without(Ranges{r})
	}
	l.batches = slices.DeleteFunc(l.batches, func(b Batch) bool { return b.within(r).Len() > 0 })
	o.tombstones = nil
	l.writes.epoch++
}

// HasRestarted reports whether the offsets of the log have begun at 0 again, without a sign of a new topic.
func (l *Log) HasRestarted() bool { return !l.restart.at.IsZero() && !l.Topic.Replaced.Known() }

// truncate removes the end of the log as lost.
func (l *Log) truncate(offset int64, s model.Seen) {
	if offset == 0 && (l.isOfNewTopic() || l.restartsAtTwoBrokers(s.At)) {
		l.beginTopic(s, l.lastKnown())
		return
	}
	if offset == 0 {
		l.own().restart = restart{s.At, l.lastKnown(), l.Lost, l.unread(s)}
	}
	l.own().Lost = l.withLoss(Range{offset, beyond}, s)
	l.Duplicated.remove(Ranges{{offset, beyond}}.without(l.delivered)) // nobody gets these copies
	l.cut(offset, s, Truncated)
}

// cut removes the end of the log.
func (l *Log) cut(offset int64, s model.Seen, reason Reason) {
	l.forget(Range{offset, beyond}, s)
	l.start, l.readBefore = min(l.start, offset), min(l.readBefore, offset)
	*l.watched() = watermark{highest: min(l.visible.highest, offset)}
	for _, r := range l.readings {
		r.cut(offset, s, reason)
	}
}

// epochEnds reads where the epochs of former leaders end. A consumer asks for that of its last record.
func (b *Book) epochEnds(x *exchange) {
	if x.client.IsNode {
		return // followers have records that were never acknowledged
	}
	request, asked, i := x.Message(false), map[*Log]int64{}, 0
	for t := range x.Body(false).Get("Topics").Elements() {
		for v := range t.Get("Partitions").Elements() {
			if i < len(request.Partitions) {
				asked[b.log(request, &request.Partitions[i])] = v.Get("LeaderEpoch").Int()
			}
			i++
		}
	}
	response, i := x.Message(true), 0
	for t := range x.Body(true).Get("Topics").Elements() {
		for v := range t.Get("Partitions").Elements() {
			end := v.Get("EndOffset")
			if i < len(response.Partitions) && end.Exists() && response.Partitions[i].Error == 0 {
				l := b.log(response, &response.Partitions[i])
				l.diverges(asked[l], end.Int(), x)
			}
			i++
		}
	}
}

// diverges adds the end of an epoch that a consumer has read. After a rebalance, it asks for that of its commit, which
// can be older than its last records.
func (l *Log) diverges(epoch, end int64, x *exchange) {
	isAhead := func(r *Reading) bool {
		return r.Client == x.client && r.delivered.End() > end && int64(r.epoch) <= epoch
	}
	if !slices.ContainsFunc(l.readings, isAhead) {
		return
	}
	// Offsets only rise, so a later acknowledgement of these offsets has removed the old ones already.
	next := l.batches[l.find(end):]                                               // a marker has no batch
	isOlder := len(l.delivered) > 0 && isOffset(end) && end < l.delivered[0].From // than the capture
	wasRead := l.delivered.Has(end) || isOlder
	if len(next) > 0 && wasRead && next[0].known < x.At.UnixNano() {
		l.lose(Range{end, l.delivered.End()}, x.end)
		for _, r := range l.readings {
			r.cut(end, x.end, Truncated)
		}
	}
}

// Fresh is the age up to which no usual retention deletes a record.
const Fresh = 5 * time.Minute

// starts sets the first offset of the log.
func (l *Log) starts(start int64, s model.Seen) {
	if start <= l.start || !isOffset(start) {
		return
	}
	gone := l.acked.Within(Range{max(l.start, min(l.readBefore, start)), start}).without(l.delivered).without(l.aborted)
	l.start = start
	if len(gone) == 0 {
		return
	}
	age, _ := l.Partition.Age(gone.End()-1, s.At)
	isObscure := func(r *Reading) bool { return !r.IsComplete(model.Period{From: s.At.Add(-age), To: s.At}) }
	if age < Fresh && !slices.ContainsFunc(l.readings, isObscure) {
		l.own().Deleted.add(gone, nil, s)
	}
}
