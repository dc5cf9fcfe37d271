package journal

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/protocol/membership"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// group has the state that the records of the newer protocols change in parts.
type group struct {
	*traffic.GroupHistory
	members map[string]traffic.RecordedMember
	sources map[string][]string // the topics of each subtopology
}

func (r *Reader) group(name string) *group {
	g := r.groups[name]
	if g == nil {
		g = &group{&traffic.GroupHistory{Name: name}, map[string]traffic.RecordedMember{}, map[string][]string{}}
		r.groups[name], r.Groups = g, append(r.Groups, g.GroupHistory)
	}
	return g
}

// groupHandler returns the handler for a kind of record, such as ConsumerGroupMemberMetadata, or nil.
func (r *Reader) groupHandler(kind string, key tape.Value) handler {
	name, id := key.Get("group").Text()+key.Get("GroupId").Text(), key.Get("MemberId").Text()
	protocol, part, _ := strings.Cut(kind, "Group")
	protocol = strings.ToLower(protocol)
	switch {
	case !r.options.WantsGroup(name):
		return nil
	case strings.HasSuffix(kind, "OffsetCommit"):
		return r.commitHandler(name, key)
	}
	g := r.group(name)
	switch {
	case kind == "GroupMetadata":
		return func(v tape.Value) { r.addGeneration(g, v) }
	case part == "Metadata":
		return func(v tape.Value) { g.change(r.now, protocol).Generation = v.Get("Epoch").Int() }
	case part == "MemberMetadata":
		return func(v tape.Value) { g.describe(g.change(r.now, protocol), id, v) }
	case part == "CurrentMemberAssignment":
		return func(v tape.Value) { g.assign(g.change(r.now, protocol), id, v, r.options.TopicNames) }
	case part == "Topology":
		return g.setTopology
	}
	return nil
}

// addGeneration adds the record of a classic group. Its tombstone follows the last member, or a change of the protocol.
func (r *Reader) addGeneration(g *group, v tape.Value) {
	if !v.Exists() {
		return
	}
	c := traffic.GroupChange{
		At: r.now, Protocol: "classic", Type: text(v.Get("protocolType")), Generation: v.Get("generation").Int(), Whole: true,
	}
	for x := range v.Get("members").Elements() {
		m := traffic.RecordedMember{
			ID: x.Get("memberId").Text(), Instance: text(x.Get("groupInstanceId")), Client: text(x.Get("clientId")),
			Host: hostIn(x), Poll: milliseconds(x.Get("rebalanceTimeout")), Session: milliseconds(x.Get("sessionTimeout")),
		}
		if c.Type == "consumer" {
			m.Topics, m.Assigned = membership.Subscription(x.Get("subscription").Bytes()), map[string][]int32{}
			assignment := membership.Assignment(r.options.Codec, &r.inner, x.Get("assignment").Bytes(), nil)
			for t := range assignment.Get("AssignedPartitions").Elements() {
				addPartitions(&m, t, text(t.Get("Topic")))
			}
		}
		c.Members = append(c.Members, m)
	}
	g.Changes = append(g.Changes, c)
}

func hostIn(member tape.Value) string { return strings.TrimPrefix(text(member.Get("ClientHost")), "/") }

func addPartitions(m *traffic.RecordedMember, list tape.Value, topics ...string) {
	for _, topic := range topics {
		for index := range list.Get("Partitions").Elements() {
			m.Assigned[topic] = append(m.Assigned[topic], int32(index.Int()))
		}
	}
}

// change returns the change at a time, which consists of several records.
func (g *group) change(at int64, protocol string) *traffic.GroupChange {
	if n := len(g.Changes); n == 0 || g.Changes[n-1].At != at || g.Changes[n-1].Whole {
		g.Changes = append(g.Changes, traffic.GroupChange{At: at, Protocol: protocol})
	}
	return &g.Changes[len(g.Changes)-1]
}

func (g *group) describe(c *traffic.GroupChange, id string, v tape.Value) {
	if !v.Exists() {
		g.remove(c, id)
		c.Left = append(c.Left, id)
		return
	}
	old := g.members[id]
	m := traffic.RecordedMember{
		ID: id, Instance: text(v.Get("InstanceId")), Client: text(v.Get("ClientId")), Host: hostIn(v),
		Poll:     milliseconds(v.Get("RebalanceTimeoutMs")),
		Assigned: old.Assigned, Epoch: old.Epoch, IsReconciling: old.IsReconciling,
	}
	for topic := range v.Get("SubscribedTopicNames").Elements() {
		m.Topics = append(m.Topics, text(topic))
	}
	g.put(c, m)
}

func (g *group) assign(c *traffic.GroupChange, id string, v tape.Value, names map[string]string) {
	if !v.Exists() {
		return // the tombstone of the member follows
	}
	m := g.members[id]
	m.ID, m.Assigned = id, map[string][]int32{}
	m.Epoch = v.Get("MemberEpoch").Int()
	m.IsReconciling = v.Get("State").Int() != stableState(c.Protocol)
	for _, field := range []string{"AssignedPartitions", "PartitionsPendingRevocation"} {
		for t := range v.Get(field).Elements() {
			if name, exists := names[string(t.Get("TopicId").Bytes())]; exists {
				addPartitions(&m, t, name)
			}
		}
	}
	for t := range v.Get("ActiveTasks").Elements() {
		addPartitions(&m, t, g.sources[t.Get("SubtopologyId").Text()]...)
	}
	g.put(c, m)
}

// stableState returns the number of MemberState.STABLE, which the coordinator defines apart for Kafka Streams.
func stableState(protocol string) int64 {
	if protocol == "streams" {
		return 1
	}
	return 0
}

func (g *group) put(c *traffic.GroupChange, m traffic.RecordedMember) {
	g.remove(c, m.ID)
	g.members[m.ID], c.Members = m, append(c.Members, m)
}

func (g *group) remove(c *traffic.GroupChange, id string) {
	delete(g.members, id)
	c.Members = slices.DeleteFunc(c.Members, func(m traffic.RecordedMember) bool { return m.ID == id })
}

func (g *group) setTopology(v tape.Value) {
	for part := range v.Get("Subtopologies").Elements() {
		var topics []string
		for t := range part.Get("SourceTopics").Elements() {
			topics = append(topics, text(t))
		}
		for t := range part.Get("RepartitionSourceTopics").Elements() {
			topics = append(topics, text(t.Get("Name")))
		}
		g.sources[part.Get("SubtopologyId").Text()] = topics
	}
}
