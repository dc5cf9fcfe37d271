package model

import (
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/subject"
	"github.com/kscope/kscope/tape"
)

// Place identifies a partition.
type Place struct {
	Topic string
	Index int32
}

// String returns the topic and the index: orders/3.
func (p Place) String() string { return p.Topic + "/" + strconv.Itoa(int(p.Index)) }

// Hint returns a number for bounded.Map.Near.
func (p Place) Hint() int {
	if p.Topic == "" {
		return 0
	}
	return int(p.Index) + 67*(len(p.Topic)+int(p.Topic[len(p.Topic)-1]))
}

// NoLeader is the leader of a partition without one.
const NoLeader = -1

// Partition is a partition of a topic.
type Partition struct {
	Place
	Leader           Value[int32]
	Epoch            int32 // of the leader; 0 if unknown
	Replicas, InSync Value[[]int32]
	// Leaderless and Shrunk are the last times without a leader, and with replicas that are not in
	// sync. Dropped are these replicas.
	Leaderless, Shrunk Period
	Dropped            []int32

	// Start is the first offset of the log, End the high watermark, and Stable the last stable offset.
	Start, End, Stable Value[int64]
	// Held is the current time in which Stable stays below End, and Longest the longest earlier one.
	Held, Longest Hold
	Open          []OpenWrite // the oldest ones, in their order

	Written int64 // records that were produced in the traffic
	// Delayed are the requests with acks=all that took a second or more, and Delay is the longest.
	// AckDelay is the longest of those that got a response.
	Delayed         Evidence
	Delay, AckDelay time.Duration
	DelayedAt       *Endpoint // the leader of the longest one

	topic     *Topic
	followers []*Node // that have fetched it
	arrivals  series[arrival]
	runs      []Run
	listed    int64 // the last end that ListOffsets returned
	sampled   int64 // offset up to which records were considered for the sample of the topic
	fetched   int64 // offset up to which fetched records were added to it
	obsolete  bool  // another Partition has taken its place
	reply     int32 // its index in the partitions of a response
	replyTo   int64 // the serial of that exchange
}

// Hold is a time in which an open transaction keeps the last stable offset in place.
type Hold struct {
	Evidence
	Offset, End int64
	FromStart   bool  // it was there when the partition was first seen
	Reader      *Conn // the last one that reads only committed records; nil if there is none
}

// Until returns the last time at which the offset is known to have been held.
func (h *Hold) Until() time.Time {
	if h.Reader != nil && h.Reader.LastFetch.After(h.Last) {
		return h.Reader.LastFetch
	}
	return h.Last
}

// Run is a range of offsets that one client has written.
type Run struct {
	From, To int64 // To is excluded
	Client   *Client
	Seen           // of the first batch
	FirstEnd int64 // offset after that batch
}

// arrival is when the end of a partition was first seen at an offset.
type arrival struct {
	at, end int64 // at is in nanoseconds since 1970
	first   int64 // when the first offset after the previous arrival was seen
}

func (a arrival) time() time.Time { return time.Unix(0, a.at) }

func (a arrival) replacing(before arrival) arrival { return arrival{a.at, a.end, before.first} }

// LeaderChange is a new leader of a partition.
type LeaderChange struct {
	Seen
	Place
	From, To int32
}

func (c *Cluster) partition(topic string, index int32) *Partition {
	p, added := c.partitions.Near(Place{topic, index}.Hint(), Place{topic, index})
	if added {
		p.Place, p.topic, p.listed = Place{topic, index}, c.topic(topic), -1
	}
	return p
}

// partitionIn returns a partition of a message.
func (c *Cluster) partitionIn(x *exchange, m *subject.Message, p *subject.Partition) *Partition {
	return c.partition(x.TopicName(&m.Topics[p.Topic]), p.Index)
}

// reordering is the time by which responses on different connections can overtake each other.
const reordering = 5 * time.Second

// ends sets the high watermark. It only goes back if the log was truncated or created again.
func (p *Partition) ends(end int64, s Seen) {
	if end < 0 || end < p.End.V && s.At.Sub(p.End.At) < reordering {
		return
	}
	if end < p.End.V {
		p.arrivals, p.fetched = series[arrival]{}, 0
	}
	if end != p.End.V || !p.End.Known() {
		p.arrivals.add(arrival{s.At.UnixNano(), end, s.At.UnixNano()})
	}
	p.End = Value[int64]{end, s}
}

// stabilizes sets the last stable offset, and the high watermark at the same time.
func (p *Partition) stabilizes(stable, end int64, s Seen, reader *Conn) {
	if stable < 0 || stable < p.Stable.V && s.At.Sub(p.Stable.At) < reordering {
		return
	}
	if h := &p.Held; h.Count > 0 && (stable != h.Offset || stable >= end) {
		if h.Reader = nil; h.Span() > p.Longest.Span() {
			p.Longest = *h
		}
		*h = Hold{}
	}
	if h := &p.Held; stable < end {
		h.FromStart = h.FromStart || !p.Stable.Known()
		h.Add(s, 1)
		if h.Offset, h.End = stable, end; reader != nil {
			h.Reader = reader
		}
	}
	p.Stable = Value[int64]{stable, s}
}

// Age returns how long the record at an offset has been in the log at a time. If it was there
// before the traffic showed the partition, the result is a lower limit, and exact is false.
func (p *Partition) Age(offset int64, now time.Time) (age time.Duration, exact bool) {
	all := p.arrivals.points
	i := slices.IndexFunc(all, func(a arrival) bool { return a.end > offset })
	if i < 0 {
		return 0, true
	}
	at := all[i].time()
	if i > 0 && all[i].end-all[i-1].end > 1 { // points between them may have been dropped
		part := float64(all[i].end-offset-1) / float64(all[i].end-all[i-1].end-1)
		at = at.Add(-time.Duration(part * float64(all[i].at-all[i].first)))
	}
	return max(now.Sub(at), 0), i > 0
}

// WriterOf returns the range with an offset, if the traffic has shown who wrote it.
func (p *Partition) WriterOf(offset int64) (Run, bool) {
	i := slices.IndexFunc(p.runs, func(r Run) bool { return r.From <= offset && offset < r.To })
	if i < 0 {
		return Run{}, false
	}
	return p.runs[i], true
}

// wrote adds a range of offsets that the client of an exchange has written.
func (p *Partition) wrote(x *exchange, from, to int64) {
	if n := len(p.runs); n > 0 && p.runs[n-1].Client == x.client && p.runs[n-1].To == from {
		p.runs[n-1].To = to
		return
	}
	p.runs = keepLast(p.runs, Run{from, to, x.client, x.Seen, to}, 8)
}

// leads sets the leader, unless a later one is known. The epoch is negative in old versions.
func (c *Cluster) leads(p *Partition, leader, epoch int32, s Seen) (current bool) {
	if epoch >= 0 && epoch < p.Epoch && s.At.Sub(p.Leader.At) < time.Minute {
		return false
	}
	if p.Leader.Known() && leader != p.Leader.V {
		c.LeaderChanges = keepLast(c.LeaderChanges, LeaderChange{s, p.Place, p.Leader.V, leader}, 1<<14)
	}
	p.Leaderless.set(leader == NoLeader, s.At)
	p.Leader, p.Epoch = Value[int32]{leader, s}, max(epoch, 0)
	return true
}

// set begins or ends a period.
func (p *Period) set(lasts bool, now time.Time) {
	switch open := !p.From.IsZero() && p.To.IsZero(); {
	case lasts && !open:
		*p = Period{From: now}
	case !lasts && open:
		p.To = now
	}
}

// syncs sets the replicas in sync.
func (p *Partition) syncs(list tape.Value, s Seen) {
	p.InSync = Value[[]int32]{ids(p.InSync.V[:0], list), s}
	short := len(p.InSync.V) < len(p.Replicas.V)
	if short && !slices.ContainsFunc(p.Dropped, p.isMissing) { // others were missing before
		p.Shrunk = Period{}
	}
	if p.Shrunk.set(short, s.At); short {
		p.Dropped = slices.DeleteFunc(slices.Clone(p.Replicas.V), func(id int32) bool { return !p.isMissing(id) })
	}
}

func (p *Partition) isMissing(replica int32) bool {
	return !slices.Contains(p.InSync.V, replica)
}

// ids appends the ids of the replicas in a list.
func ids(dst []int32, list tape.Value) []int32 {
	const most = 64
	for id := range list.Elements() {
		if len(dst) < most {
			dst = append(dst, int32(id.Int()))
		}
	}
	return dst
}

// epochIn returns the epoch of the leader in a struct, or -1.
func epochIn(v tape.Value) int32 {
	if epoch := v.Get("LeaderEpoch"); epoch.Exists() {
		return int32(epoch.Int())
	}
	return -1
}

func (c *Cluster) metadata(x *exchange) {
	asked := x.request().Get("Topics")
	if all := asked.IsNull() || x.Version == 0 && asked.Len() == 0; all || asked.Len() > 0 {
		x.client.Metadata.Add(x.Seen, x.Weight)
		x.client.MetadataBytes += int64(x.Received) * x.Weight
		if all {
			x.client.AllTopics.Add(x.Seen, x.Weight)
		}
	}
	body := x.response()
	c.IDs = remember(c.IDs, body.Get("ClusterId").Text())
	c.brokers(x, body.Get("Brokers"))
	for t := range body.Get("Topics").Elements() {
		list := t.Get("Partitions")
		if list.Len() == 0 {
			continue
		}
		name := x.topicName(t)
		c.reveal(t.Get("TopicId").Bytes(), name, list.Len())
		c.topic(name).Partitions = Value[int]{list.Len(), x.Seen}
		for v := range list.Elements() {
			inSync := v.Get("IsrNodes")
			if !inSync.Complete() { // the rest was not captured
				return
			}
			p := c.partition(name, int32(v.Get("PartitionIndex").Int()))
			if before := p.Leader; c.leads(p, int32(v.Get("LeaderId").Int()), epochIn(v), x.Seen) {
				p.Replicas = Value[[]int32]{ids(p.Replicas.V[:0], v.Get("ReplicaNodes")), x.Seen}
				p.syncs(inSync, x.Seen)
				c.demote(p, before, x.Seen)
			}
		}
	}
}

// demote notes the brokers that a Metadata response still names, but no longer has in sync for a partition.
// One that has led the partition a moment before is shutting down: a leader cannot fall behind, and
// after a crash, the controller removes the broker itself too.
func (c *Cluster) demote(p *Partition, leader Value[int32], s Seen) {
	if !p.Shrunk.From.Equal(s.At) {
		return
	}
	for _, id := range p.Dropped {
		if n := c.nodes.Peek(id); n != nil && n.Listed == s {
			if n.release(s.At); leader.V == id && s.At.Sub(leader.At) < 5*time.Second {
				mark(&n.Stopping, s.At)
			}
		}
	}
}

func (c *Cluster) alterPartition(x *exchange) {
	for t := range x.response().Get("Topics").Elements() {
		for v := range t.Get("Partitions").Elements() {
			if v.Get("ErrorCode").Int() != 0 || !v.Get("Isr").Exists() {
				continue
			}
			p := c.partition(x.topicName(t), int32(v.Get("PartitionIndex").Int()))
			if c.leads(p, int32(v.Get("LeaderId").Int()), epochIn(v), x.Seen) {
				p.syncs(v.Get("Isr"), x.Seen)
			}
		}
	}
}

// notLeader is the code of NOT_LEADER_OR_FOLLOWER, and fencedEpoch that of FENCED_LEADER_EPOCH.
const (
	notLeader   = 6
	fencedEpoch = 74
)

// served notes what the response of a broker for a partition shows about both.
func (c *Cluster) served(x *exchange, p *Partition, code int16) {
	if code != notLeader && code != fencedEpoch {
		return
	}
	if n := c.NodeAt(x.conn.Endpoint); n != nil && (!p.Leader.Known() || slices.Contains(p.Replicas.V, n.ID)) {
		mark(&n.Deposed, x.Seen.At)
	}
}
