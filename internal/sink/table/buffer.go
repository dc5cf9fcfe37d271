package table

import (
	"cmp"
	"slices"
)

const (
	// bufferRows is the number of rows that are sorted together. These are 3 MB, which fit into the
	// cache of a processor.
	bufferRows = 1 << 14
	// bufferText is the size of the names at which a buffer is full before that.
	bufferText = 2 << 20
)

// buffer collects rows until they are sorted and written.
type buffer struct {
	entries   []entry
	kinds     []kind
	shares    []share
	addresses map[learned]*Address
	recent    [1 << 10]int32 // indexes of kinds, by a hash
	text      int            // bytes of names
}

// entry has the columns of an Exchange that are not in its kind.
type entry struct {
	kind, first, shares, correlation                                               int32 // first is the index of a share
	time, number, sent, received, records, batches, recordBytes, latency, duration int64
}

// kind has the columns that the exchanges of an API on a connection mostly have in common.
type kind struct {
	weight, missing, throttle                       int64
	brokerPort, clientPort, key, version, rebalance int32

	cluster, machine, brokerIP, clientIP, clientID, software, user, api string
	group, transaction, codec, wait, error, failure, outcome, undecoded string
}

// share is a Partition without the columns of its exchange.
type share struct {
	topic, error                                  string
	partition                                     int32
	sent, received, records, batches, recordBytes int64
}

// learned identifies an address that a broker sent to clients.
type learned struct {
	brokerIP   string
	brokerPort int32
	host       string
	port       int32
}

func newBuffer() *buffer {
	return &buffer{entries: make([]entry, 0, bufferRows), shares: make([]share, 0, bufferRows), addresses: map[learned]*Address{}}
}

func (b *buffer) full() bool {
	return len(b.entries) >= bufferRows || len(b.shares) >= bufferRows || b.text >= bufferText
}

func (b *buffer) reset() {
	clear(b.kinds) // otherwise, it would keep text alive
	clear(b.shares)
	clear(b.addresses)
	b.entries, b.kinds, b.shares, b.text = b.entries[:0], b.kinds[:0], b.shares[:0], 0
}

// add adds an entry of a kind, with the other columns empty and no shares.
func (b *buffer) add(k *kind) *entry {
	at := &b.recent[uint32(k.clientPort+k.key*97+k.brokerPort*31+hashText(k.clientIP)*7+hashText(k.brokerIP)*131)%uint32(len(b.recent))]
	if int(*at) >= len(b.kinds) || b.kinds[*at] != *k {
		*at, b.kinds = int32(len(b.kinds)), append(b.kinds, *k)
		b.text += len(k.clientID) + len(k.software) + len(k.user) + len(k.group) + len(k.transaction)
	}
	b.entries = append(b.entries, entry{})
	e := &b.entries[len(b.entries)-1]
	e.kind, e.first = *at, int32(len(b.shares))
	return e
}

// hashText returns a hash of the end of a text, where the addresses of a network differ.
func hashText(s string) (h int32) {
	for _, c := range []byte(s[max(len(s)-3, 0):]) {
		h = h*10 + int32(c)
	}
	return h
}

// addShare adds an empty share of a topic to the last entry.
func (b *buffer) addShare(topic string) *share {
	if n := len(b.shares); n == 0 || b.shares[n-1].topic != topic {
		b.text += len(topic)
	}
	b.entries[len(b.entries)-1].shares++
	b.shares = append(b.shares, share{})
	s := &b.shares[len(b.shares)-1]
	s.topic = topic
	return s
}

// put adds an exchange that has the form of the tables.
func (b *buffer) put(x *Exchange, partitions []Partition) {
	e := b.add(&kind{
		weight: x.Weight, missing: x.Missing, throttle: x.Throttle, brokerPort: x.BrokerPort, clientPort: x.ClientPort, key: x.Key, version: x.Version,
		rebalance: x.Rebalance, cluster: x.Cluster, machine: x.Machine, brokerIP: x.BrokerIP, clientIP: x.ClientIP, clientID: x.ClientID,
		software: x.Software, user: x.User, api: x.API, group: x.Group, transaction: x.Transaction, codec: x.Codec, wait: x.Wait,
		error: x.Error, failure: x.Failure, outcome: x.Outcome, undecoded: x.Undecoded,
	})
	e.correlation, e.time, e.number, e.sent, e.received = x.Correlation, x.Time, x.Number, x.Sent, x.Received
	e.records, e.batches, e.recordBytes, e.latency, e.duration = x.Records, x.Batches, x.RecordBytes, x.Latency, x.Duration
	for i := range partitions {
		p := &partitions[i]
		*b.addShare(p.Topic) = share{p.Topic, p.Error, p.Partition, p.Sent, p.Received, p.Records, p.Batches, p.RecordBytes}
	}
}

// learn adds an address from the response of an exchange of a kind at a time.
func (b *buffer) learn(k *kind, time int64, host string, port int32) {
	key := learned{k.brokerIP, k.brokerPort, host, port}
	a := b.addresses[key]
	if a == nil {
		if len(b.addresses) == maxAddresses {
			return
		}
		a = &Address{Time: time, Cluster: k.cluster, BrokerIP: k.brokerIP, BrokerPort: k.brokerPort, Host: host, Port: port}
		b.addresses[key] = a
	}
	a.Responses += k.weight
}

// learnedRows returns the rows of the table addresses.
func (b *buffer) learnedRows() []Address {
	all := make([]Address, 0, len(b.addresses))
	for _, a := range b.addresses {
		all = append(all, *a)
	}
	slices.SortFunc(all, func(a, b Address) int {
		return cmp.Or(cmp.Compare(a.Host, b.Host), cmp.Compare(a.Port, b.Port), cmp.Compare(a.BrokerIP, b.BrokerIP), cmp.Compare(a.BrokerPort, b.BrokerPort))
	})
	return all
}

// order returns the indexes of the entries, sorted by API and client id. Those with the same values
// keep their order. There are mostly few kinds, so it sorts only these.
func (b *buffer) order() []int32 {
	compare := func(i, j int32) int {
		return cmp.Or(cmp.Compare(b.kinds[i].api, b.kinds[j].api), cmp.Compare(b.kinds[i].clientID, b.kinds[j].clientID))
	}
	ranked, rank := make([]int32, len(b.kinds)), make([]int32, len(b.kinds))
	for i := range ranked {
		ranked[i] = int32(i)
	}
	slices.SortFunc(ranked, compare)
	for i := 1; i < len(ranked); i++ {
		rank[ranked[i]] = rank[ranked[i-1]] + int32(compare(ranked[i], ranked[i-1]))
	}
	next := make([]int32, len(b.kinds)+1) // position of each rank
	for i := range b.entries {
		next[rank[b.entries[i].kind]+1]++
	}
	for i := range b.kinds {
		next[i+1] += next[i]
	}
	sorted := make([]int32, len(b.entries))
	for i := range b.entries {
		at := &next[rank[b.entries[i].kind]]
		sorted[*at] = int32(i)
		*at++
	}
	return sorted
}
