package model

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/protocol/partitioner"
)

// Trait is a set of properties that Apache Kafka has, and that other brokers and hosted services can lack.
type Trait uint8

// The traits.
const (
	// Copies means that each replica is a copy on a disk of its broker, so that a partition depends on these brokers.
	Copies Trait = 1 << iota
	// ManualPlacement means that replicas stay where they are until an operator moves them, and that the first one leads.
	ManualPlacement
	// Elections means that a new leader is the result of a fault or of an operator, and no way to balance the load.
	Elections
	// MinInSync means that min.insync.replicas states how many replicas a write needs. A cluster with Copies that lacks
	// it needs a majority, and lists all replicas as in sync.
	MinInSync
	// Administration means that a permission is enough to describe the controllers and the log directories.
	Administration
	// DenseCoordinatorLogs means that only compaction leaves gaps between the offsets in the logs of coordinators.
	DenseCoordinatorLogs
)

// Traits are the ways in which a cluster differs from Apache Kafka. The zero value describes Apache Kafka.
type Traits struct {
	Lacks  Trait
	Groups partitioner.GroupHash
}

// Has reports whether the cluster has all of some traits.
func (t Traits) Has(some Trait) bool { return t.Lacks&some == 0 }

// Marks are the parts of responses that show the traits. A zero field is no sign of anything.
type Marks struct {
	ClusterID string
	// APIs has the newest version of each API of a broker, by the key.
	APIs map[int]int
	// Placed reports whether any partition has a leader, and MostReplicas is the longest list of replicas of those.
	Placed       bool
	MostReplicas int
	// Broker has the settings of a broker.
	Broker *Settings
}

// Traits returns the traits that the marks show. No other code recognizes a kind of broker.
func (m Marks) Traits() (t Traits) {
	const stateless = Copies | ManualPlacement | Elections | MinInSync
	switch {
	case strings.HasPrefix(m.ClusterID, "redpanda."): // each partition is a Raft group, and balancers move them
		return Traits{ManualPlacement | MinInSync | DenseCoordinatorLogs, partitioner.JumpHash}
	case strings.HasPrefix(m.ClusterID, "lkc-"): // Confluent Cloud
		t.Lacks = ManualPlacement | Administration
	case strings.HasPrefix(m.ClusterID, "vci_"), // WarpStream
		m.Placed && m.MostReplicas == 0,         // Event Hubs
		m.hidesStorage() && m.MostReplicas == 1: // no service keeps a single copy that its users cannot move
		return Traits{stateless | Administration, partitioner.UnknownHash}
	case m.Broker.IsOn("elasticstream.enable"): // AutoMQ
		t.Lacks = stateless
	case m.hidesStorage(): // MSK Serverless
		t.Lacks = ManualPlacement | Administration
	}
	return t
}

// hidesStorage reports whether a recent broker has APIs for administration, but none that shows where its replicas are.
func (m Marks) hidesStorage() bool {
	const fetch, describeConfigs, describeLogDirs, listReassignments = 1, 32, 35, 46 // the keys of APIs
	// Kafka 1.0 added DescribeLogDirs, and this version of Fetch.
	const since = 6
	has := func(key int) bool {
		_, ok := m.APIs[key]
		return ok
	}
	isRecent := m.APIs[fetch] >= since && has(describeConfigs)
	return isRecent && !has(describeLogDirs) && !has(listReassignments)
}

// Traits returns the traits that the responses so far show. It can take time in proportion to the partitions.
func (c *Cluster) Traits() Traits {
	var m Marks
	if len(c.IDs) == 1 {
		m.ClusterID = c.IDs[0]
	}
	for _, p := range c.partitions.List() {
		if p.Replicas.Known() && p.Leader.V != NoLeader {
			m.Placed, m.MostReplicas = true, max(m.MostReplicas, len(p.Replicas.V))
		}
		if m.MostReplicas > 1 {
			break // no trait depends on how many more there are
		}
	}
	nodes, endpoints := c.nodes.List(), c.endpoints.Values()
	if i := slices.IndexFunc(nodes, func(n *Node) bool { return n.Settings != nil }); i >= 0 {
		m.Broker = nodes[i].Settings
	}
	// Clients can get a part of the APIs from a proxy, and a capture can have a part of the response.
	if i := slices.IndexFunc(endpoints, func(e *Endpoint) bool { return e.Versions.Known() }); i >= 0 && c.Asked {
		m.APIs = endpoints[i].Versions.V
	}
	return m.Traits()
}

// Of returns the traits of a topic in the cluster. Some clusters keep single topics in an object store.
func (t Traits) Of(topic *Topic) Traits {
	if topic.Settings != nil && topic.Settings.isDiskless {
		t.Lacks |= Copies | ManualPlacement | Elections | MinInSync
	}
	return t
}
