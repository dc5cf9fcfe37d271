package model

import (
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/subject"
	"github.com/kscope/kscope/tape"
)

// Limits on the entries of each kind.
const (
	maxClients    = 50_000
	maxConns      = 100_000
	maxPartitions = 100_000
	maxNamed      = 20_000 // topics, groups, transactional ids, failures and addresses
	maxKeys       = 100_000
)

// Cluster is the state. It is not safe for concurrent use, and only its methods may change it.
type Cluster struct {
	// Start and Now are the times of the first and the latest traffic.
	Start, Now time.Time
	// IDs are the ids of the clusters in the traffic. If there are several, their nodes and
	// partitions cannot be told apart.
	IDs    []string
	Quorum Quorum
	// Asked reports that the traffic is that of kscope itself, which asks the cluster at intervals.
	Asked bool
	// APIs are the numbers of requests of clients, by the name of the API.
	APIs map[string]*Evidence
	// LeaderChanges are the last changes of the leaders of partitions.
	LeaderChanges []LeaderChange

	codec        *message.Codec
	apis         map[string]*api
	lastAPI      string
	api          *api // with that name, or nil
	clients      *bounded.Map[clientKey, Client]
	conns        *bounded.Map[int, Conn]
	topics       *bounded.Map[string, Topic]
	partitions   *bounded.Map[Place, Partition]
	groups       *bounded.Map[string, Group]
	cursors      *bounded.Map[cursorKey, Cursor]
	transactions *bounded.Map[string, Transaction]
	writers      *bounded.Map[writerKey, Writer]
	failures     *bounded.Map[failureKey, Failure]
	endpoints    *bounded.Map[netip.AddrPort, Endpoint]
	nodes        *bounded.Map[int32, Node]
	keys         *bounded.Map[keyID, keyPlace]
	walker       *record.Walker
	tape         tape.Tape // for the bytes inside of group requests
	current      exchange
}

// exchange is an event with its client.
type exchange struct {
	*traffic.Event
	Seen         // the end of the exchange
	serial int64 // counts from 1; the numbers of events can repeat, and early tables have none
	client *Client
	conn   *Conn // nil without messages
}

func (x *exchange) request() tape.Value  { return x.Body(false) }
func (x *exchange) response() tape.Value { return x.Body(true) }

// answered reports whether the response was captured.
func (x *exchange) answered() bool { return x.Received > 0 }

// succeeded reports whether there is a response without errors.
func (x *exchange) succeeded() bool { return x.answered() && len(x.Error) == 0 }

// topicName returns the name of a topic in a struct that has its name or its id.
func (x *exchange) topicName(v tape.Value) string {
	t := subject.Topic{Name: firstOf(v, "Topic", "Name", "TopicName").Bytes()}
	copy(t.ID[:], v.Get("TopicId").Bytes())
	return x.TopicName(&t)
}

// firstOf returns the first of several fields that a struct has in its version.
func firstOf(v tape.Value, names ...string) (field tape.Value) {
	for _, name := range names {
		if field = v.Get(name); field.Exists() {
			break
		}
	}
	return field
}

func milliseconds(v tape.Value) time.Duration { return time.Duration(v.Int()) * time.Millisecond }

// New returns a Cluster about which nothing is known.
func New(c *message.Codec) *Cluster {
	return &Cluster{
		APIs: map[string]*Evidence{}, codec: c, apis: newAPIs(), walker: record.NewWalker(&c.Records.Codecs),
		clients: bounded.New[clientKey, Client](maxClients), conns: bounded.New[int, Conn](maxConns),
		topics: bounded.New[string, Topic](maxNamed), partitions: bounded.New[Place, Partition](maxPartitions),
		groups: bounded.New[string, Group](maxNamed), cursors: bounded.New[cursorKey, Cursor](maxPartitions),
		transactions: bounded.New[string, Transaction](maxNamed), writers: bounded.New[writerKey, Writer](maxPartitions),
		failures: bounded.New[failureKey, Failure](maxNamed), endpoints: bounded.New[netip.AddrPort, Endpoint](maxNamed),
		nodes: bounded.New[int32, Node](maxNamed), keys: bounded.New[keyID, keyPlace](maxKeys),
	}
}

// Add adds an exchange, and returns its client.
func (c *Cluster) Add(e *traffic.Event) *Client {
	x := &c.current
	x.Event, x.Seen.At, x.Seen.Exchange, x.client, x.conn = e, e.End(), e.Number, nil, nil
	x.serial++
	c.Advance(e.At)
	c.Advance(x.Seen.At)
	c.identify(x)
	if e.API != c.lastAPI {
		c.lastAPI, c.api = e.API, c.apis[e.API]
	}
	a := c.api
	if a != nil && a.betweenNodes {
		x.client.IsNode = true
	}
	if x.conn != nil {
		x.conn.obscured = x.conn.obscured || e.Exchange.Request.Missing > 0 || e.Undecoded != ""
		switch {
		case a == nil || a.read == nil || e.Sent == 0:
		case x.covers(a.needs):
			a.read(c, x)
		default:
			c.skim(x)
		}
		c.converse(x, a)
	}
	if a != nil && !x.client.IsNode {
		if a.used == nil {
			a.used = &Evidence{}
			c.APIs[e.API] = a.used
		}
		a.used.Add(x.Seen, e.Weight)
	}
	if e.Failed() || len(x.client.failing) > 0 {
		c.judge(x)
	}
	return x.client
}

// Advance moves the clock forward to a time.
func (c *Cluster) Advance(now time.Time) {
	later := now.After(c.Now)
	if later {
		c.Now = now
	}
	if !now.IsZero() && (c.Start.IsZero() || !later && now.Before(c.Start)) {
		c.Start = now
	}
}

// Forget removes the failures that ended before a time, so that later ones count from zero.
func (c *Cluster) Forget(before time.Time) {
	for _, f := range c.failures.Values() {
		if f.Last.Before(before) {
			c.failures.Delete(f.key)
			f.Client.failing = nil
		}
	}
}

// Evicted returns the number of entries that were evicted, by their kind in the plural.
func (c *Cluster) Evicted() map[string]int {
	all := map[string]int{
		"clients": c.clients.Evicted, "connections": c.conns.Evicted, "topics": c.topics.Evicted, "partitions": c.partitions.Evicted,
		"groups": c.groups.Evicted, "positions of consumers": c.cursors.Evicted, "transactional ids": c.transactions.Evicted,
		"positions of producers": c.writers.Evicted, "kinds of errors": c.failures.Evicted, "addresses": c.endpoints.Evicted,
	}
	for kind, n := range all {
		if n == 0 {
			delete(all, kind)
		}
	}
	return all
}

// Clients returns all clients, also those that are nodes.
func (c *Cluster) Clients() []*Client { return c.clients.Values() }

// Topics returns all topics.
func (c *Cluster) Topics() []*Topic { return c.topics.Values() }

// Partitions returns all partitions.
func (c *Cluster) Partitions() []*Partition {
	all, keys := c.partitions.Values(), c.partitions.Keys()
	for i, p := range all {
		if p.Place != keys[i] || p.obsolete { // one with an inferred name is also there with its id
			all[i] = nil
		}
	}
	return slices.DeleteFunc(all, func(p *Partition) bool { return p == nil })
}

// Groups returns all groups.
func (c *Cluster) Groups() []*Group { return c.groups.Values() }

// Cursors returns the cursors of all groups and single consumers.
func (c *Cluster) Cursors() []*Cursor {
	return slices.DeleteFunc(c.cursors.Values(), func(u *Cursor) bool { return u.Partition.obsolete })
}

// Transactions returns all transactional ids.
func (c *Cluster) Transactions() []*Transaction { return c.transactions.Values() }

// Writers returns each client with each partition that it writes to.
func (c *Cluster) Writers() []*Writer { return c.writers.Values() }

// Failures returns the errors that clients and nodes got.
func (c *Cluster) Failures() []*Failure { return c.failures.Values() }

// Endpoints returns the addresses that clients have connected to, or tried to.
func (c *Cluster) Endpoints() []*Endpoint { return c.endpoints.Values() }

// Nodes returns the brokers and controllers whose ids are known.
func (c *Cluster) Nodes() []*Node { return c.nodes.Values() }

// Topic returns the topic with a name, or nil.
func (c *Cluster) Topic(name string) *Topic { return c.topics.Peek(name) }

// Partition returns a partition, or nil.
func (c *Cluster) Partition(p Place) *Partition { return c.partitions.Peek(p) }

// Group returns the group with a name, or nil.
func (c *Cluster) Group(name string) *Group { return c.groups.Peek(name) }

// Node returns the node with an id, or nil.
func (c *Cluster) Node(id int32) *Node { return c.nodes.Peek(id) }
