package broker

import (
	"sort"
	"time"

	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// queue is the progress of a share group in a partition (KIP-932).
type queue struct {
	start int64 // offset of the first record that is not done
	// stored is the start that the coordinator reports. Kafka stores it before it applies an acknowledgement.
	stored  int64
	records []delivery // from start on, as far as they were ever acquired
}

func (b *Broker) newQueue(start int64) *queue {
	_, _ = b.create(sharesTopic, 1) // it fails if the topic exists
	return &queue{start: start, stored: start}
}

// delivery is the state of a record in a share group.
type delivery struct {
	count  int64
	done   bool
	member string    // who has acquired it
	until  time.Time // end of that lock
}

func (d *delivery) locked(now time.Time) bool { return !d.done && now.Before(d.until) }

// Types of acknowledgements.
const (
	ackGap = iota
	ackAccept
	ackRelease
	ackReject
	ackRenew
)

// claim is the sender of a request for records, and the settings of its group.
type claim struct {
	member        string
	lock          time.Duration
	attempts      int64
	locks         int64
	readCommitted bool
	records       int64 // that it still wants
	bytes         int
	exact, gotAny bool // exact: records is a limit also inside a batch
}

// advance forgets the records at the start that are done or deleted.
func (q *queue) advance(p *partition) {
	for len(q.records) > 0 && (q.records[0].done || q.start < p.start) {
		q.start, q.records = q.start+1, q.records[1:]
	}
	q.start = max(q.start, p.start)
}

// acquire locks available records, and returns their batches and their ranges.
func (q *queue) acquire(p *partition, c *claim) (batches []byte, ranges []any) {
	q.advance(p)
	batches = []byte{}
	i := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].last >= q.start })
	for _, b := range p.batches[i:] {
		h, _ := record.ReadHeader(b.data)
		full := c.records <= 0 || c.gotAny && len(b.data) > c.bytes
		isUnstable := c.readCommitted && h.BaseOffset >= p.lastStable()
		if full || isUnstable || h.BaseOffset >= q.start+c.locks {
			break
		}
		skip := h.Control || c.readCommitted && p.isAborted(&h)
		if taken := q.take(&h, c, skip); len(taken) > 0 {
			batches, ranges = append(batches, b.data...), append(ranges, taken...)
			c.bytes, c.gotAny = c.bytes-len(b.data), true
		}
	}
	return batches, ranges
}

// take locks the available records of a batch, and returns their ranges. With skip, the records are done at once.
func (q *queue) take(h *record.Batch, c *claim, skip bool) (ranges []any) {
	now := time.Now()
	var last object
	for offset := max(h.BaseOffset, q.start); offset <= min(h.LastOffset, q.start+c.locks-1); offset++ {
		if c.exact && c.records <= 0 {
			break
		}
		if offset-q.start == int64(len(q.records)) {
			q.records = append(q.records, delivery{done: skip})
		}
		d := &q.records[offset-q.start]
		if d.done || d.locked(now) {
			continue
		}
		if d.count >= c.attempts {
			d.done = true
			continue
		}
		d.count, d.member, d.until = d.count+1, c.member, now.Add(c.lock)
		c.records--
		if last["lastOffset"] != offset-1 || last["deliveryCount"] != d.count {
			last = object{"firstOffset": offset, "deliveryCount": d.count}
			ranges = append(ranges, last)
		}
		last["lastOffset"] = offset
	}
	return ranges
}

// acknowledge applies all valid acknowledgements of a partition, or none and returns the name of an
// error code.
func (q *queue) acknowledge(p *partition, batches tape.Value, c *claim) (code string) {
	q.advance(p)
	now, marks := time.Now(), map[*delivery]int64{}
	for b := range batches.Elements() {
		first, last := b.Get("firstOffset").Int(), b.Get("lastOffset").Int()
		var types []int64
		for t := range b.Get("acknowledgeTypes").Elements() {
			types = append(types, t.Int())
		}
		if end := q.start + int64(len(q.records)); first >= end {
			return "INVALID_RECORD_STATE"
		} else if last >= end {
			return "INVALID_REQUEST"
		}
		for offset := max(first, q.start); offset <= last; offset++ {
			d, kind := &q.records[offset-q.start], types[min(offset-first, int64(len(types)-1))]
			if !d.locked(now) || d.member != c.member {
				return "INVALID_RECORD_STATE"
			}
			marks[d] = kind
		}
	}
	for d, kind := range marks {
		isLastAttempt := kind == ackRelease && d.count >= c.attempts
		d.done = kind == ackGap || kind == ackAccept || kind == ackReject || isLastAttempt
		d.until = time.Time{}
		if kind == ackRenew {
			d.until = now.Add(c.lock)
		} else {
			q.stored = q.start
		}
	}
	return ""
}

// release ends the locks of a member.
func (q *queue) release(member string) {
	for i := range q.records {
		if q.records[i].member == member {
			q.records[i].until = time.Time{}
		}
	}
}

// lag returns the number of records that are not done.
func (q *queue) lag(p *partition) int64 {
	n := max(p.next-q.start, 0)
	for _, d := range q.records {
		if d.done {
			n--
		}
	}
	return n
}
