package model

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/subject"
	"github.com/kscope/kscope/tape"
)

// Values in requests of consumers.
const (
	readCommitted    = 1
	latestOffset     = -1
	earliestOffset   = -2
	offsetOutOfRange = 1
)

// replicaID returns the id of the node that sent a request, or a negative number for clients.
func replicaID(request tape.Value) int64 {
	if id := request.Get("ReplicaId"); id.Exists() {
		return id.Int()
	}
	if id := request.Get("ReplicaState").Get("ReplicaId"); id.Exists() {
		return id.Int()
	}
	return -1
}

// replica is like replicaID. Newer versions have the id at the end, where a capture can lack it, but
// brokers also put it into their client id.
func (x *exchange) replica() int64 {
	id := replicaID(x.request())
	if rest, ok := strings.CutPrefix(x.ClientID, "broker-"); ok && id < 0 && !x.request().Complete() {
		number, _, isFetcher := strings.Cut(rest, "-fetcher-")
		if n, err := strconv.ParseInt(number, 10, 32); err == nil && isFetcher {
			return n
		}
	}
	return id
}

func (c *Cluster) fetch(x *exchange) {
	request := x.request()
	if len(x.Topic) == 1 && x.Topic[0] == catalog.MetadataTopic {
		c.fetchMetadata(x)
		return
	}
	var reader *Conn
	var follower *Node
	if id := x.replica(); id >= 0 {
		x.client.IsNode, x.conn.isReplica = true, true
		follower = c.node(id)
		follower.follows(x)
	} else if c.positions(x); request.Get("IsolationLevel").Int() == readCommitted {
		reader = x.conn
	}
	if x.client.LastFetch = (Seen{}); x.answered() && !x.Failed() && x.Event.Exchange.Response.Missing == 0 {
		if x.client.LastFetch = x.Seen; len(x.Topic) > 0 {
			x.conn.LastFetch = x.Seen.At
		}
	}
	response := x.Message(true)
	for i := range response.Partitions {
		r := &response.Partitions[i]
		p := c.partitionIn(x, response, r)
		if r.Start >= 0 {
			p.Start = Value[int64]{r.Start, x.Seen}
		}
		if r.Error != 0 {
			c.served(x, p, r.Error)
		} else {
			p.followers = remember(p.followers, follower)
			p.ends(r.End, x.Seen)
			p.stabilizes(r.Stable, r.End, x.Seen, reader)
		}
		if !x.conn.isReplica && (r.Error == offsetOutOfRange || len(r.Records) > 0) {
			c.deliver(x, p, r)
		}
	}
}

// positions reads the offsets in a Fetch request. In a session, it has only those that changed.
func (c *Cluster) positions(x *exchange) {
	for t := range x.request().Get("Topics").Elements() {
		topic := x.topicName(t)
		for v := range t.Get("Partitions").Elements() {
			offset := v.Get("FetchOffset")
			if !offset.Exists() {
				return
			}
			p := c.partition(topic, int32(v.Get("Partition").Int()))
			if x.conn.offsets == nil {
				x.conn.offsets = map[*Partition]int64{}
			}
			if before, ok := x.conn.offsets[p]; ok && before == offset.Int() || !ok && len(x.conn.offsets) >= maxPartitions {
				continue
			} else if !ok {
				x.client.reads(topic, t)
			}
			x.conn.offsets[p] = offset.Int()
			c.cursorFor(x, p).moves(x, offset.Int())
		}
	}
}

// moves sets the position of a consumer.
func (u *Cursor) moves(x *exchange, offset int64) {
	if !u.Position.Known() && u.Committed.Known() && u.Committed.V < 0 && offset == u.Partition.listed {
		u.StartedAtEnd = Value[int64]{offset, x.Seen}
	}
	if u.resumes && u.Reset.Count == 0 && u.abandons(offset) {
		u.Reset = Reset{From: u.Committed.V, Checked: true}
		u.Reset.Add(u.Committed.Seen, 1)
	}
	if u.resumes = false; !u.Position.Known() && u.Committed.Known() {
		u.began = Sample{x.Seen.At, offset, max(u.Partition.End.V, offset)}
	}
	if r := &u.Reset; r.Count > 0 && !r.To.Known() && offset != r.From {
		r.To = Value[int64]{offset, x.Seen}
	}
	u.Client, u.Position = x.client, Value[int64]{offset, x.Seen}
}

// abandons reports whether a consumer begins at one end of the log, because its committed offset is
// outside. Some libraries compare it with the results of ListOffsets, and so never get an error.
func (u *Cursor) abandons(offset int64) bool {
	p, committed := u.Partition, u.Committed.V
	return p.Start.Known() && p.listed >= 0 && (offset == p.Start.V || offset == p.listed) && committed >= 0 && (committed < p.Start.V || committed > p.End.V)
}

// deliver adds the records of a partition that a consumer got, or the error about its offset.
func (c *Cluster) deliver(x *exchange, p *Partition, r *subject.Partition) {
	u := c.cursorFor(x, p)
	from, known := x.conn.offsets[p]
	if r.Error == offsetOutOfRange {
		if known {
			u.Reset.Add(x.Seen, 1)
			u.Client, u.Reset.From, u.Reset.To = x.client, from, Value[int64]{}
		}
		return
	}
	b := r.Batches()
	if b.Next > p.sampled {
		if p.topic.wants(b.Records, nil) {
			c.sample(x, p, r.Records, 0, nil)
		}
		p.sampled = b.Next
	}
	if !known || b.Next <= from {
		return
	}
	if !u.Delivered.Known() {
		u.began.End = max(u.began.End, r.End) // the end may have been unknown
	}
	if u.Delivered.Known() && from < u.Delivered.V {
		c.repeat(x, u, from, r.Records)
	}
	u.Client, u.Delivered = x.client, Value[int64]{b.Next, x.Seen}
}

// repeat adds a response with records that the consumer has had before.
func (c *Cluster) repeat(x *exchange, u *Cursor, from int64, data []byte) {
	r := &u.Repeat
	if r.Count == 0 || r.Offset != from {
		*r = Repeat{Offset: from}
		r.Add(u.Delivered.Seen, 1)
	}
	r.Longest = max(r.Longest, u.Delivered.At.Sub(r.Last))
	if r.Add(x.Seen, 1); r.conn != x.Conn {
		r.Conns, r.conn = r.Conns+1, x.Conn
	}
	if r.Count != 3 { // consumers often go back once, as after a rebalance
		return
	}
	c.walk(data, func(found *record.Record) bool {
		if found.Offset == from {
			r.Format, r.HasValue = format.Of(found.Value), true
		}
		return found.Offset < from
	})
}

func (c *Cluster) listOffsets(x *exchange) {
	request, response := x.request(), x.Message(true)
	asked := map[*Partition]int64{}
	for t := range request.Get("Topics").Elements() {
		topic := x.topicName(t)
		for v := range t.Get("Partitions").Elements() {
			asked[c.partition(topic, int32(v.Get("PartitionIndex").Int()))] = v.Get("Timestamp").Int()
		}
	}
	stable := request.Get("IsolationLevel").Int() == readCommitted
	for i := range response.Partitions {
		r := &response.Partitions[i]
		if r.Error != 0 || r.Offset < 0 {
			continue
		}
		switch p := c.partitionIn(x, response, r); {
		case asked[p] == earliestOffset:
			p.Start = Value[int64]{r.Offset, x.Seen}
		case asked[p] != latestOffset:
		case stable:
			p.listed = r.Offset
			p.ends(max(r.Offset, p.End.V), x.Seen)
			p.stabilizes(r.Offset, p.End.V, x.Seen, nil)
		default:
			p.listed = r.Offset
			p.ends(r.Offset, x.Seen)
		}
	}
}

// Locks is what the consumers of a share group did with the records that they acquired.
type Locks struct {
	Duration Value[time.Duration]
	Late     time.Duration // the longest time before an acknowledgement that failed
	// Again are the responses with records that were delivered for the third time or more often,
	// and Deliveries is the highest such number, of the record at Offset in Place.
	Again      Evidence
	Deliveries int
	Place
	Offset int64
}

// share adds a request of a share consumer for records.
func (c *Cluster) share(x *exchange) {
	g := c.groupIn(x)
	if g == nil {
		return
	}
	g.Protocol = ShareProtocol
	l, body := &g.Locks, x.response()
	if d := milliseconds(body.Get("AcquisitionLockTimeoutMs")); d > 0 {
		l.Duration = Value[time.Duration]{d, x.Seen}
	}
	if slices.Contains(x.Failure, "INVALID_RECORD_STATE") && !x.conn.acquired.IsZero() {
		l.Late = max(l.Late, x.Event.At.Sub(x.conn.acquired))
	}
	for t := range body.Get("Responses").Elements() {
		for v := range t.Get("Partitions").Elements() {
			for r := range v.Get("AcquiredRecords").Elements() {
				x.conn.acquired = x.Seen.At
				l.acquire(x, Place{x.topicName(t), int32(v.Get("PartitionIndex").Int())}, r)
			}
		}
	}
}

func (l *Locks) acquire(x *exchange, p Place, r tape.Value) {
	n := int(r.Get("DeliveryCount").Int())
	if n >= 3 {
		l.Again.Add(x.Seen, 1)
	}
	if n > l.Deliveries {
		l.Deliveries, l.Place, l.Offset = n, p, r.Get("FirstOffset").Int()
	}
}
