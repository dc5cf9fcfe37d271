package survey

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/contrast"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

const (
	furtherFirstBytes = 4 << 10 // the first Fetch of a backlog that does not lead, if its batches are as small
	// fewDormant backlogs are read like others. More would use up the remainder without a gain, unless they can be mere markers.
	fewDormant = remainderBytes / firstBytes

	countBytes  = 1 << 20   // the most bytes that are read of a backlog to count its records
	sampleBytes = 128 << 10 // the bytes of a partition, for a Sample; a batch above that is large
	sampleLeast = 20        // values that the group has read, with which a Sample begins
	sampleRead  = 100       // replaces sampleLeast if the values are small
	sampleMost  = 500       // unread values: as many as a consumer gets from one poll by default
	growth      = 8         // the factor by which a piece grows if it was too small
)

// job is a piece that an errand needs, with the function that processes the response.
type job struct {
	*piece
	errand *errand
	take   func(*look, job, []*errand)
}

// nextJob returns the most urgent job of an errand, or false if it needs none.
func (l *look) nextJob(e *errand) (j job, ok bool) {
	g := l.grains[e.topic]
	p := &piece{partition: e.partition, isolation: readCommitted, isFirst: e.needsRoom}
	switch {
	case e.cannotRead || l.unreadable[e.topic]:
		return j, false
	case l.pass >= mostPasses && !e.leads && !l.needsSample(e): // only leading backlogs and samples get further passes
		return j, false
	case e.rank == dormant && !e.leads && e.lag() > flow.Markers && l.dormant > fewDormant: // too many abandoned backlogs to read each
		return j, false
	case l.needsSample(e):
		p.from = max(e.first-e.readBefore(g), e.log.start)
		if l.sparesTier(e.partition, e.first) {
			p.from = max(p.from, l.localStart(e.partition))
		}
		p.size = g.sizeFor(min(e.log.end, e.first+sampleMost)-p.from, sampleBytes+g.batch)
		return job{p, e, (*look).takeSample}, true
	case e.wantsRecords():
		p.from = e.Read
		switch {
		case e.size > firstBytes:
			p.size = max(e.size, g.batch)
		case e.leads || g.batch == 0:
			p.size = g.sizeFor(e.lag(), firstBytes)
		default:
			p.size = g.sizeFor(e.lag(), furtherFirstBytes)
		}
		if e.Read >= e.log.stable {
			p.isolation = readUncommitted
		}
		return job{p, e, (*look).takeRecords}, true
	case !e.isDated && e.rank != dormant && e.needsDate(l.retention[e.topic], l.now()):
		p.from = e.segment.last
		p.size = max(sampleBytes, 2*g.batch)
		p.isolation = readUncommitted
		return job{p, e, (*look).takeDate}, true
	}
	return j, false
}

// needsSample reports whether a group stands at the first record of an errand, whatever its members do. The first round
// cannot wait for a second round to show that, so there it is enough that the record has waited. Unless members are seen to
// stay there, the sample gets the bytes that the first records of all backlogs have left.
func (l *look) needsSample(e *errand) bool {
	hasWaited := e.rank == suspicious && e.first >= 0 && l.leastAge(e.backlog) >= longPause
	stands := e.hasStayed && e.active || l.hasRecords && hasWaited && (e.hasStayed || !l.hasRound)
	isWanted := stands || e.samplesAtOnce && e.Method == traffic.Fetched
	return isWanted && !e.sampled && !e.open
}

// choose returns the jobs of a pass, as far as their budgets allow.
func (l *look) choose() (pl *plan, jobs []job) {
	pl = &plan{}
	scouted := map[string]bool{}
	begun := map[partition][]*piece{}
	for _, e := range l.errands {
		j, ok := l.nextJob(e)
		e.isDeferred = false
		if !ok || pl.isFull() {
			continue
		}
		// Until a topic has shown the size of its batches, each request for it can bring a large batch.
		g := l.grains[e.topic]
		isUnranked := e.rank == deserted && e.first < 0 && e.search.stage == 0
		isUnranked = isUnranked && !l.sparesTier(e.partition, e.Read) // a Fetch ranks the backlog without remote storage
		covers := func(p *piece) bool {
			distance := float64(j.from-p.from) * g.perOffset
			return -float64(g.batch) < distance && distance < float64(p.size)
		}
		isShared := !l.needsSample(e) && slices.ContainsFunc(begun[e.partition], covers)
		e.isDeferred = g.batch == 0 && (scouted[e.topic] && !e.leads || isUnranked) || isShared
		if e.isDeferred {
			continue
		}
		switch {
		case e.leads:
			j.budget = l.whole
		case e.rank <= attended && g.batch <= sampleBytes:
			j.budget = l.further
		default:
			j.budget = l.remainder
		}
		e.lacksBytes = !pl.add(j.piece)
		if e.lacksBytes {
			continue
		}
		jobs = append(jobs, j)
		scouted[e.topic] = true
		if !l.needsSample(e) && e.wantsRecords() {
			begun[e.partition] = append(begun[e.partition], j.piece)
		}
	}
	return pl, jobs
}

// read fetches the records for some jobs. A failed Fetch is not a gap, because ListOffsets stands in.
func (l *look) read(pl *plan, jobs []job) {
	l.fetch(pl)
	neighbours := map[partition][]*errand{}
	for _, e := range l.errands {
		neighbours[e.partition] = append(neighbours[e.partition], e)
	}
	for _, j := range jobs {
		if j.why == nil {
			j.take(l, j, neighbours[j.partition])
			continue
		}
		j.errand.cannotRead = true
		if j.why.kind == traffic.Denied {
			l.unreadable[j.topic] = true
		}
	}
}

// takeRecords adds a piece to all backlogs that it reaches.
func (l *look) takeRecords(j job, neighbours []*errand) {
	from := j.from
	end := int64(0)
	for x := range batches(j.entry) {
		from = min(from, max(x.BaseOffset, 0))
		end = x.LastOffset + 1
	}
	for _, e := range neighbours {
		if method := e.Method; from <= e.Read && e.Read < end && e.wantsRecords() {
			l.add(e.backlog, j.entry)
			if e.Method == traffic.Fetched && method != e.Method {
				e.extendSegment(j.entry)
			}
		}
	}
	e := j.errand
	isStuck := e.Read == j.from && e.wantsRecords()
	e.needsRoom = isStuck && e.leads
	e.size = min(growth*e.size, responseBytes)
	e.cannotRead = isStuck && (j.isFirst || end > j.from)
}

// takeSample describes the records at which a group has stayed. Earlier records show what has changed.
func (l *look) takeSample(j job, _ []*errand) {
	e := j.errand
	e.needsRoom = !j.isFirst && len(j.records()) == 0
	if e.needsRoom { // a quota also limits the size of a response
		return
	}
	if e.records == nil || e.records.Offset != e.first {
		e.records = &contrast.Records{Offset: e.first}
		e.values = &examples{}
	}
	l.collect(e, j.entry)
	e.Sample = e.records.Sample()
	switch {
	case e.Sample != nil:
		e.sampled = true
		e.sampledTo = e.log.end
		l.nameSample(e.topic, e.backlog, e.values, e.records)
		e.records, e.values = nil, nil
	case e.before > 0: // the earlier batches have filled the response, or their segment has ended; the next response adds to them
		e.before = 0
	default:
		e.sampled = j.isFirst
		e.needsRoom = true
	}
}

// add gives a backlog the batches of a response that follow what it has already read.
func (l *look) add(b *backlog, entry tape.Value) {
	for x, hasRecords := range batches(entry) {
		if x.LastOffset < b.Read {
			continue
		}
		if x.BaseOffset >= b.log.end { // the batch has arrived after the end was seen
			b.advance(b.log.end)
			return
		}
		if b.Corrupt == [2]int64{} && record.Checksum(x.Bytes) != x.CRC {
			b.Corrupt = [...]int64{max(x.BaseOffset, b.Read), x.LastOffset + 1}
		}
		var records int64
		if hasRecords {
			records = l.recordsOf(b, x)
		}
		if records < 0 || b.open {
			return
		}
		b.uneven = b.uneven || x.Transactional || records <= x.LastOffset-b.Read
		b.bytes = b.bytes + x.Size
		b.spanned = b.spanned + x.LastOffset + 1 - min(b.Read, max(x.BaseOffset, 0))
		b.Records += records
		b.advance(x.LastOffset + 1)
	}
}

// recordsOf returns the number of records that a batch adds to a backlog, or -1 if it is invalid. It notes the first record.
func (l *look) recordsOf(b *backlog, x *record.Batch) (n int64) {
	if b.Method == traffic.Fetched && x.Count >= 0 && x.BaseOffset >= b.Read {
		return int64(x.Count)
	}
	for l.walker.Start(x); l.walker.Next(); {
		r := &l.walker.Record
		if r.Offset < b.Read {
			continue
		}
		n++
		if b.Method != traffic.Fetched {
			b.found(traffic.Fetched, r.Offset, r.Timestamp)
			b.open = r.Offset >= b.log.stable
		}
	}
	if l.walker.Err() != nil {
		return -1
	}
	return n
}

// collect adds the records in a response that are near the first record of an errand.
func (l *look) collect(e *errand, entry tape.Value) {
	for x, hasRecords := range batches(entry) {
		if !hasRecords {
			continue
		}
		for l.walker.Start(x); e.records.Unread() < sampleMost && l.walker.Next(); {
			if r := &l.walker.Record; r.Offset >= e.first-sampleRead {
				e.records.Add(r)
				e.values.add(r)
			}
		}
	}
}

// readBefore returns the number of offsets by which the sample of an errand begins earlier. The more read records it has,
// the fewer optional fields seem new, but they must leave room for the unread records.
func (e *errand) readBefore(g grain) int64 {
	const share = 4
	if e.before == 0 || g.perOffset == 0 {
		return e.before
	}
	return min(max(int64(sampleBytes/share/g.perOffset), e.before), sampleRead)
}
