package broker

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// Options configure a broker.
type Options struct {
	Topics     map[string]int // number of partitions of each topic that exists from the start
	Partitions int            // of topics that clients create by asking for their metadata; 0 is 1
	NoCreation bool           // do not create topics that clients ask for
	// MaxLog is the maximum size of a partition's log in bytes. The oldest batches are
	// deleted first. 0 is 64 MiB.
	MaxLog int
	// MaxLogs is the maximum size of all logs in bytes. The oldest batches of the largest
	// log are deleted first. 0 is 512 MiB.
	MaxLogs int
	// Controller makes the node the only voter of a quorum with an empty log. It then refuses what a controller refuses.
	Controller bool
	// MinSession is the shortest session timeout that members of groups may have. 0 is
	// the default of group.min.session.timeout.ms, 6 seconds.
	MinSession time.Duration
	// MaxMessage is message.max.bytes: the size of the largest batch in topics that do not
	// set max.message.bytes. 0 is DefaultMaxMessage.
	MaxMessage int
	// Vectors adds a topic batch-NAME for each test vector of batches, with exactly its bytes.
	// Clients can read these topics, but not write to them. It also adds keys-HASH, with keys in the partitions
	// of each hash, and an empty copy-keys-HASH for each.
	Vectors bool
}

// DefaultMaxMessage is Kafka's default of message.max.bytes.
const DefaultMaxMessage = 1<<20 + 12

// Broker is a mock.Handler with the state of a broker. See the package documentation
// for what it supports.
type Broker struct {
	opts     Options
	codec    *message.Codec
	records  *record.Layouts
	handlers map[string]func(context.Context, *request) (object, error) // by API

	static settings // as in the server.properties of a real broker

	mu           sync.Mutex
	changed      chan struct{} // closed and replaced at every change that requests wait for
	topics       map[string]*topic
	order        []*topic        // in the order of creation
	metricNames  map[string]bool // of all topics
	groups       map[string]*group
	transactions map[string]*transaction
	definitions  map[catalog.Release]definitions // of the releases that requests have needed
	settings     map[resource]settings
	settingBytes int      // size of all settings
	deleted      []string // names of the latest deleted topics
	created      int      // partitions of the topics that clients created, less those that they deleted
	producers    int64    // last producer id
	members      int      // last number of a member id
	received     int      // bytes of requests since the last call of limitGroups
}

// object is a struct of a response in Kafka's JSON form.
type object = map[string]any

// New returns a broker.
func New(o Options) *Broker {
	o.Partitions, o.MinSession = cmp.Or(o.Partitions, 1), cmp.Or(o.MinSession, 6*time.Second)
	o.MaxLog, o.MaxLogs = cmp.Or(o.MaxLog, defaultLog), cmp.Or(o.MaxLogs, defaultLogs)
	b := &Broker{opts: o, records: record.NewLayouts(), changed: make(chan struct{}), topics: map[string]*topic{}, groups: map[string]*group{}, transactions: map[string]*transaction{}}
	b.codec = message.New(catalog.Builtin(), "")
	b.definitions = map[catalog.Release]definitions{}
	b.settings = map[resource]settings{}
	b.metricNames = map[string]bool{}
	b.static = b.staticConfigs()
	for name, partitions := range o.Topics {
		b.create(name, partitions)
		b.created = 0
	}
	if o.Vectors {
		b.addVectors()
	}
	b.register()
	b.registerAccess()
	b.registerCluster()
	b.registerQuorum()
	return b
}

// now returns a handler that never waits.
func now(handle func(*request) object) func(context.Context, *request) (object, error) {
	return func(_ context.Context, r *request) (object, error) { return handle(r), nil }
}

// register sets the handlers.
func (b *Broker) register() {
	// Only APIs that depend on state are here. The mirror responds to all others.
	b.handlers = map[string]func(context.Context, *request) (object, error){
		"Metadata":                   now(b.metadata),
		"DescribeCluster":            now(b.describeCluster),
		"DescribeTopicPartitions":    now(b.describeTopicPartitions),
		"CreateTopics":               now(b.createTopics),
		"DeleteTopics":               now(b.deleteTopics),
		"CreatePartitions":           now(b.createPartitions),
		"DeleteRecords":              now(b.deleteRecords),
		"DescribeLogDirs":            now(b.describeLogDirs),
		"DescribeConfigs":            now(b.describeConfigs),
		"AlterConfigs":               now(b.alterConfigs),
		"IncrementalAlterConfigs":    now(b.alterConfigs),
		"Produce":                    b.produce,
		"Fetch":                      b.fetch,
		"ListOffsets":                now(b.listOffsets),
		"OffsetForLeaderEpoch":       now(b.offsetForLeaderEpoch),
		"InitProducerId":             now(b.initProducerID),
		"AddPartitionsToTxn":         now(b.addPartitionsToTxn),
		"AddOffsetsToTxn":            now(b.addOffsetsToTxn),
		"TxnOffsetCommit":            now(b.txnOffsetCommit),
		"EndTxn":                     now(b.endTxn),
		"ListTransactions":           now(b.listTransactions),
		"DescribeTransactions":       now(b.describeTransactions),
		"DescribeProducers":          now(b.describeProducers),
		"FindCoordinator":            now(b.findCoordinator),
		"JoinGroup":                  b.joinGroup,
		"SyncGroup":                  b.syncGroup,
		"Heartbeat":                  now(b.heartbeat),
		"LeaveGroup":                 now(b.leaveGroup),
		"OffsetCommit":               now(b.offsetCommit),
		"OffsetFetch":                now(b.offsetFetch),
		"OffsetDelete":               now(b.offsetDelete),
		"DescribeGroups":             now(b.describeGroups),
		"ListGroups":                 now(b.listGroups),
		"DeleteGroups":               now(b.deleteGroups),
		"ConsumerGroupHeartbeat":     now(b.groupHeartbeat(consumerGroup)),
		"ShareGroupHeartbeat":        now(b.groupHeartbeat(shareGroup)),
		"ShareFetch":                 b.share,
		"ShareAcknowledge":           b.share,
		"AlterShareGroupOffsets":     now(b.alterShareGroupOffsets),
		"DeleteShareGroupOffsets":    now(b.deleteShareGroupOffsets),
		"DescribeShareGroupOffsets":  now(b.describeShareGroupOffsets),
		"StreamsGroupHeartbeat":      now(unsupportedGroup),
		"ConsumerGroupDescribe":      now(b.describeGroupsOf(consumerGroup)),
		"ShareGroupDescribe":         now(b.describeGroupsOf(shareGroup)),
		"StreamsGroupDescribe":       now(b.describeGroupsOf("streams")),
		"ListPartitionReassignments": now(noReassignments),
		"SaslHandshake":              now(saslHandshake),
		"SaslAuthenticate":           now(saslAuthenticate),
	}
}

// noReassignments is needed because the mirror would list the partitions of the request.
func noReassignments(*request) object { return object{"topics": []any{}} }

// caveat adds to the caveat of a request. The text is the broker's own, never a client's,
// because it is printed.
func caveat(r *request, text string) {
	switch {
	case r.Caveat == "":
		r.Caveat = text
	case !slices.Contains(strings.Split(r.Caveat, "; "), text):
		r.Caveat += "; " + text
	}
}

// Respond implements mock.Handler.
func (b *Broker) Respond(ctx context.Context, r *mock.Request) (map[string]any, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	handle, valid := b.handlers[r.API], b.validate(r)
	switch {
	case valid == nil, len(r.Refusals) > 0 && (handle == nil || b.isOfQuorum(r.API)):
		return b.refuseAll(r)
	case handle == nil:
		return nil, nil
	}
	b.received += len(r.Frame)
	b.limitGroups()
	response, err := handle(ctx, valid)
	if r.Body.Get("validateOnly").Bool() {
		r.Caveat = "" // the client expects no change
	}
	return response, err
}

// wait releases the lock until something changes or the time comes.
func (b *Broker) wait(ctx context.Context, until time.Time) error {
	changed := b.changed
	b.mu.Unlock()
	defer b.mu.Lock()
	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// notify wakes all requests that wait.
func (b *Broker) notify() {
	close(b.changed)
	b.changed = make(chan struct{})
}

// newUUID returns a random uuid in Kafka's text form.
func newUUID() string {
	var id [wire.UUIDLen]byte
	rand.Read(id[:])
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80 // version 4, RFC 9562
	return string(wire.AppendUUIDText(nil, id[:]))
}

// milliseconds returns the value of a field that ends in Ms.
func milliseconds(v tape.Value) time.Duration { return time.Duration(v.Int()) * time.Millisecond }
