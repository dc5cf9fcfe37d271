package model

import (
	"hash/fnv"
	"slices"
	"time"

	kafka "github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/subject"
)

// Writer is a client with a partition that it writes to.
type Writer struct {
	Client    *Client
	Partition *Partition
	// Resent are batches without a producer id that it sent a second time, with ResentRecords
	// records. Of Stored of them, the broker acknowledged both.
	Resent                Evidence
	ResentRecords, Stored int64
	// Gaps are batches of ProducerID that skipped sequence numbers.
	Gaps       Evidence
	ProducerID int64

	epoch   int16
	next    int32 // sequence number
	conn    int   // of the last batch
	recent  [8]sentBatch
	sent    int  // batches in recent, in all
	doubted bool // one of them has been in doubt
}

// sentBatch is a batch without a producer id.
type sentBatch struct {
	crc       uint32
	conn      int32
	timestamp int64
	sent      int64  // in milliseconds
	first     uint64 // hash of the first record; 0 unless the batch is in doubt
	stored    bool   // the broker has acknowledged it
	doubt     bool   // the broker may have stored it without that
}

type writerKey struct {
	client    *Client
	partition *Partition
}

// Errors after which the broker can have the records all the same.
const (
	requestTimedOut  = 7
	afterAppend      = 20
	leastAckDelay    = time.Second
	leastTimeout     = 1000 // of a request, in milliseconds
	allReplicas      = -1
	noError          = 0
	withoutAResponse = -2 // in place of a code
	notCaptured      = -3 // the same, if the response has one
)

func (c *Cluster) produce(x *exchange) {
	request, response := x.Message(false), x.Message(true)
	for i := range response.Partitions {
		p := c.partitionIn(x, response, &response.Partitions[i])
		p.reply, p.replyTo = int32(i), x.serial
	}
	var t *Transaction
	if len(x.Transaction) > 0 {
		t = c.transaction(x.Transaction[0])
	}
	for i := range request.Partitions {
		sent := &request.Partitions[i]
		b := x.BatchesOf(false, i)
		if b.Count == 0 {
			continue
		}
		p := c.partitionIn(x, request, sent)
		code, base := int16(withoutAResponse), int64(-1)
		if p.replyTo == x.serial {
			reply := &response.Partitions[p.reply]
			code, base = reply.Error, reply.Offset
			if code == noError && base >= 0 && reply.Start >= 0 {
				p.Start = Value[int64]{reply.Start, x.Seen}
			}
			c.served(x, p, code)
		} else if x.Event.Exchange.Response.Missing > 0 {
			code = notCaptured
		}
		if x.Outcome == string(kafka.Unanswered) {
			code = noError
		}
		c.write(x, p, sent, b, code)
		if code == noError {
			c.store(x, p, sent, b.Records, max(base, -1))
		}
		c.delays(x, p, code)
		if t != nil {
			t.writes(x, p, b.First.ProducerEpoch, code == noError, base)
		}
	}
}

// store adds records that the broker has accepted at an offset, which is negative if it is unknown.
func (c *Cluster) store(x *exchange, p *Partition, sent *subject.Partition, records int, base int64) {
	p.Written += int64(records) * x.Weight
	p.topic.Written.Add(x.Seen, int64(records)*x.Weight)
	if p.topic.wants(records, x.client) {
		c.sample(x, p, sent.Records, base, x.client)
	}
	if base < 0 {
		return
	}
	for _, n := range p.followers {
		// A follower in sync has fetched the records before the leader acknowledges them.
		if n.Fetched.At.Before(x.Event.At) && x.request().Get("Acks").Int() == allReplicas {
			n.release(x.Seen.At)
		}
	}
	end := base + int64(records)
	p.ends(max(end, p.End.V), x.Seen)
	p.wrote(x, base, end)
	p.sampled = max(p.sampled, end)
}

// delays notes a request that waited long for the followers.
func (c *Cluster) delays(x *exchange, p *Partition, code int16) {
	took := x.Service
	if code == withoutAResponse && x.Event.Exchange.Conn.ClosedBy != "" && x.conn.served {
		took = c.waited(x)
	}
	if took >= leastAckDelay && x.request().Get("Acks").Int() == allReplicas {
		p.Delayed.Add(Seen{x.Event.At, x.Number}, x.Weight)
		p.Delayed.Add(Seen{At: x.Event.At.Add(took)}, 0)
		if took > p.Delay {
			p.Delay, p.DelayedAt = took, x.conn.Endpoint
		}
		if code != withoutAResponse {
			p.AckDelay = max(p.AckDelay, took)
		}
	}
}

// write follows the batches of a client.
func (c *Cluster) write(x *exchange, p *Partition, sent *subject.Partition, b *subject.Batches, code int16) {
	x.client.Batches, x.client.Records = x.client.Batches+int64(b.Count)*x.Weight, x.client.Records+int64(b.Records)*x.Weight
	w, added := c.writers.Near(x.Conn*13+int(p.Index), writerKey{x.client, p})
	if added {
		w.Client, w.Partition, w.ProducerID = x.client, p, -1
	}
	if b.First.ProducerID >= 0 {
		w.sequence(x, b)
	} else if doubt := code == withoutAResponse || code == requestTimedOut || code == afterAppend; doubt || code == noError {
		c.compare(x, w, sent, b, doubt)
	}
}

// sequence compares sequence numbers on one connection. Retries repeat earlier ones. If frames
// are missing from the capture, so can be batches.
func (w *Writer) sequence(x *exchange, b *subject.Batches) {
	first := &b.First
	if first.BaseSequence < 0 {
		return
	}
	after := (first.BaseSequence + int32(b.Records)) & (1<<31 - 1) // wraps around to 0 in brokers, too
	same := w.ProducerID == first.ProducerID && w.epoch == first.ProducerEpoch && w.conn == x.Conn
	if same && first.BaseSequence > w.next && x.Event.Exchange.Conn.Skipped == 0 && !x.conn.obscured {
		w.Gaps.Add(x.Seen, 1)
	}
	if !same || after > w.next || first.BaseSequence == 0 {
		w.ProducerID, w.epoch, w.conn, w.next = first.ProducerID, first.ProducerEpoch, x.Conn, after
	}
}

// compare looks for an earlier copy of a batch. Some libraries send the same bytes again, and
// others build a new batch that begins with the same record.
func (c *Cluster) compare(x *exchange, w *Writer, sent *subject.Partition, b *subject.Batches, doubt bool) {
	now := sentBatch{crc: b.First.CRC, conn: int32(x.Conn), timestamp: b.First.BaseTimestamp, sent: x.Event.At.UnixMilli(), stored: !doubt, doubt: doubt}
	recent := w.recent[:min(w.sent, len(w.recent))]
	if w.doubted = w.doubted || doubt; doubt || w.doubted && slices.ContainsFunc(recent, func(s sentBatch) bool { return s.doubt }) {
		c.walk(sent.Records, func(r *record.Record) bool {
			if isBlank(r.Key) || isBlank(r.Value) {
				return false
			}
			h := fnv.New64a()
			h.Write(r.Key)
			h.Write(r.Value)
			now.first = h.Sum64()
			return false
		})
	}
	for i := range recent {
		s := &recent[i]
		if !s.doubt && (s.crc != now.crc || s.conn == now.conn) {
			continue
		}
		identical := s.crc == now.crc && s.timestamp == now.timestamp && now.timestamp > 0
		isRetry := s.conn != now.conn || x.answered() || now.sent-s.sent >= leastTimeout // KafkaJS keeps its connection after a timeout
		if identical || s.doubt && s.first == now.first && now.first != 0 && isRetry {
			w.Resent.Add(x.Seen, x.Weight)
			if w.ResentRecords += int64(b.Records) * x.Weight; s.stored && now.stored {
				w.Stored += x.Weight
			}
			*s = now
			return
		}
	}
	w.recent[w.sent%len(w.recent)] = now
	w.sent++
}
