package broker

import (
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/protocol/membership"
)

// group is a group of consumers. Its members join to form a generation, receive their
// assignment from the leader's SyncGroup, and send heartbeats.
type group struct {
	id           string
	kind         string // classicGroup, consumerGroup or shareGroup
	protocolType string
	protocol     string
	generation   int32
	leader       string
	members      []*member // in the order in which they joined
	pending      []string  // ids of clients that have not joined yet (KIP-394)
	joining      bool      // the next generation is being formed
	assigned     bool      // the leader has sent the assignments of this generation
	offsets      map[topicPartition]commit
	owners       map[topicPartition]*member // the target assignment of a consumer group
	inputs       string                     // what the target assignment was computed from; "" after a member has left
	queues       map[topicPartition]*queue  // of a share group
	sessions     map[string]*shareSession   // by member id
}

type member struct {
	id         string
	instance   any // group.instance.id or nil
	client     any // client id or nil
	host       string
	protocols  []protocol
	joined     bool // is part of the next generation
	assignment []byte
	session    time.Duration // timeout
	rebalance  time.Duration // timeout
	seen       time.Time     // last request
	subscriber
}

type protocol struct {
	name     string
	metadata []byte
}

type topicPartition struct {
	topic     string // name
	partition int64
}

type commit struct {
	offset, epoch int64
	metadata      any
}

// maxRebalance limits how long a group waits for its members.
const maxRebalance = time.Minute

// group returns a group without its expired members. If it does not exist, the result is
// an empty one, which the caller can add to b.groups.
func (b *Broker) group(id string) *group {
	if g := b.groups[id]; g != nil {
		g.expire()
		return g
	}
	return &group{id: id, offsets: map[topicPartition]commit{}, queues: map[topicPartition]*queue{}, sessions: map[string]*shareSession{}}
}

func (g *group) member(id string) *member {
	i := slices.IndexFunc(g.members, func(m *member) bool { return m.id == id })
	if i < 0 {
		return nil
	}
	return g.members[i]
}

// isUnused reports whether a group has never had members or offsets, so that Kafka would not know it.
func (g *group) isUnused() bool {
	return g.generation == 0 && len(g.members)+len(g.pending)+len(g.offsets) == 0
}

const rebalancing = "REBALANCE_IN_PROGRESS"

// check returns the name of an error code if a client is not a member of the current
// generation, otherwise "". It counts as a sign of life of the member.
func (g *group) check(id string, generation int64) string {
	m := g.member(id)
	if m == nil || g.kind != classicGroup {
		return "UNKNOWN_MEMBER_ID"
	}
	m.seen = time.Now()
	switch {
	case generation != int64(g.generation):
		return "ILLEGAL_GENERATION"
	case g.joining:
		return rebalancing
	}
	return ""
}

// expire removes members whose session has timed out, except those that wait for the
// next generation, and those that have not given up partitions in time.
func (g *group) expire() {
	g.remove(func(m *member) bool {
		stuck := len(m.revoked) > 0 && m.rebalance > 0 && time.Since(m.revokedAt) > m.rebalance
		return stuck || !m.joined && time.Since(m.seen) > m.session
	})
}

// remove removes members, after which the others have to join again.
func (g *group) remove(gone func(*member) bool) {
	before := len(g.members)
	g.members = slices.DeleteFunc(g.members, gone)
	if len(g.members) < before {
		g.joining = len(g.members) > 0
		g.inputs = ""
	}
}

// ready reports whether all members have joined the next generation.
func (g *group) ready() bool {
	return g.joining && !slices.ContainsFunc(g.members, func(m *member) bool { return !m.joined })
}

// begin starts the next generation.
func (g *group) begin() {
	g.joining, g.assigned = false, false
	g.generation++
	if g.member(g.leader) == nil {
		g.leader = g.members[0].id
	}
	g.protocol = g.choose()
	for _, m := range g.members {
		m.joined, m.assignment, m.seen = false, nil, time.Now()
	}
}

// choose returns the first protocol of the leader that all members support.
func (g *group) choose() string {
	for _, p := range g.member(g.leader).protocols {
		if g.supports(p.name, "") {
			return p.name
		}
	}
	return ""
}

// supports reports whether all members but one support a protocol.
func (g *group) supports(protocol, except string) bool {
	return !slices.ContainsFunc(g.members, func(m *member) bool { return m.id != except && m.find(protocol) < 0 })
}

// accepts reports whether a client with these protocols can be a member.
func (g *group) accepts(protocolType string, protocols []protocol, id string) bool {
	alone := !slices.ContainsFunc(g.members, func(m *member) bool { return m.id != id })
	return (alone || protocolType == g.protocolType) &&
		slices.ContainsFunc(protocols, func(p protocol) bool { return g.supports(p.name, id) })
}

func (m *member) find(name string) int {
	return slices.IndexFunc(m.protocols, func(p protocol) bool { return p.name == name })
}

// metadata returns the metadata of a protocol, or nil if the member does not support
// it.
func (m *member) metadata(protocol string) []byte {
	if i := m.find(protocol); i >= 0 {
		return m.protocols[i].metadata
	}
	return nil
}

// subscribes reports whether a consumer subscribes to a topic.
func (m *member) subscribes(topic string) bool {
	if slices.Contains(m.topics, topic) || m.pattern != nil && m.pattern.MatchString(topic) {
		return true
	}
	return slices.ContainsFunc(m.protocols, func(p protocol) bool {
		return slices.Contains(membership.Subscription(p.metadata), topic)
	})
}

// state returns Kafka's name for the state of the group.
func (g *group) state() string {
	switch {
	case len(g.members) == 0:
		return "Empty"
	case slices.ContainsFunc(g.members, func(m *member) bool { return len(m.revoked) > 0 }):
		return "Reconciling"
	case g.kind != classicGroup:
		return "Stable"
	case g.joining:
		return "PreparingRebalance"
	case !g.assigned:
		return "CompletingRebalance"
	}
	return "Stable"
}

func (b *Broker) newMemberID(r *request) string {
	b.members++
	prefix := "member"
	if r.ClientID != nil {
		prefix = *r.ClientID
	}
	return fmt.Sprintf("%s-%d", prefix, b.members)
}

// unsupportedGroup refuses members of streams groups.
func unsupportedGroup(r *request) object {
	return r.unsupported("UNSUPPORTED_VERSION", "streams groups").in(object{})
}

// mixedProtocols names the migration of a running group between the protocols, which the broker lacks.
const mixedProtocols = "both protocols in one group"

// clientHost returns the address of a request's sender, as Java prints it.
func clientHost(r *request) string {
	if peer, ok := r.Peer.(*net.TCPAddr); ok {
		return "/" + peer.IP.String()
	}
	return ""
}
