package model

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// Status is what the coordinator reports about a group.
type Status struct {
	Seen
	First time.Time // of the first description
	State string    // such as Stable or Empty
	// Empty and Rebalancing are the last times without members, and without a stable assignment.
	Empty, Rebalancing Period

	heard Seen // the last value of Group.Heard that came from the coordinator
}

// OpenWrite is a transaction that is open in a partition, as its leader reports it.
type OpenWrite struct{ ProducerID, First int64 }

// TransactionStatus is what the coordinator reports about a transactional id.
type TransactionStatus struct {
	Seen
	State      string
	ProducerID int64
	Started    time.Time // on the clock of the coordinator; zero if unknown
	Places     []Place
}

// describingAPIs returns the APIs with which tools ask for the state that clients cause.
func describingAPIs() map[string]*api {
	return map[string]*api{
		"DescribeGroups":            {read: (*Cluster).describeGroups, tool: true},
		"ConsumerGroupDescribe":     {read: (*Cluster).describeGroups, tool: true},
		"ShareGroupDescribe":        {read: (*Cluster).describeGroups, tool: true},
		"StreamsGroupDescribe":      {read: (*Cluster).describeGroups, tool: true},
		"DescribeShareGroupOffsets": {read: (*Cluster).shareOffsets, tool: true},
		"DescribeTransactions":      {read: (*Cluster).describeTransactions, tool: true},
		"DescribeProducers":         {read: (*Cluster).describeProducers, tool: true},
		"DescribeConfigs":           {read: (*Cluster).describeConfigs, tool: true},
		"ListGroups":                {tool: true},
	}
}

// Watched returns the time from the first to the last round of an Asked cluster.
func (c *Cluster) Watched() time.Duration {
	if rounds := c.APIs["ListGroups"]; rounds != nil {
		return rounds.Span()
	}
	return c.Now.Sub(c.Start)
}

// OnlyDescribed reports whether the members of a group are known from its coordinator alone.
func (g *Group) OnlyDescribed() bool { return g.Status.Known() && g.Heard == g.Status.heard }

func validText(v tape.Value) string { return strings.ToValidUTF8(v.Text(), "\ufffd") }

func (c *Cluster) describeGroups(x *exchange) {
	for v := range x.response().Get("Groups").Elements() {
		state := validText(v.Get("GroupState"))
		if x.Missing > 0 || v.Get("ErrorCode").Int() != 0 || state == "" || state == "Dead" {
			continue
		}
		g := c.group(v.Get("GroupId").Text())
		if x.API == "DescribeGroups" {
			g.Protocol, g.Type = ClassicProtocol, validText(v.Get("ProtocolType"))
		} else {
			g.Protocol = strings.ToLower(strings.TrimSuffix(x.API, "GroupDescribe"))
		}
		if name := validText(firstOf(v, "ProtocolData", "AssignorName")); name != "" {
			g.Assignor = Value[string]{name, x.Seen}
		}
		s, empty := &g.Status, v.Get("Members").Len() == 0
		s.First = cmp.Or(s.First, x.Seen.At)
		s.Empty.set(empty, x.Seen.At)
		s.Rebalancing.set(!empty && state != "Stable", x.Seen.At)
		if s.State = state; g.Heard == s.heard { // otherwise the requests of members show more
			c.describeMembers(x, g, v)
		}
		s.Seen = x.Seen
	}
}

// describeMembers replaces the members of a group with those in its description.
func (c *Cluster) describeMembers(x *exchange, g *Group, described tape.Value) {
	for part := range described.Get("Topology").Get("Subtopologies").Elements() {
		if g.sources == nil {
			g.sources = map[string][]string{}
		}
		id := part.Get("SubtopologyId").Text()
		for t := range part.Get("SourceTopics").Elements() {
			g.sources[id] = remember(g.sources[id], validText(t))
		}
		for t := range part.Get("RepartitionSourceTopics").Elements() {
			g.sources[id] = remember(g.sources[id], validText(t.Get("Name")))
		}
	}
	// Classic coordinators report no assignments during a rebalance.
	assigned := g.Protocol != ClassicProtocol || g.Type == consumerType && g.Status.State == "Stable"
	if assigned || described.Get("Members").Len() == 0 {
		for _, m := range g.members {
			c.release(g, m, g.Status.State == "Stable")
		}
	}
	var topics []string // of the group, for members that subscribe with a pattern
	for v := range described.Get("Members").Elements() {
		m, _ := g.member(v.Get("MemberId").Text())
		if m.Client == nil {
			m.Client = &Client{ID: validText(v.Get("ClientId")), Host: strings.TrimPrefix(validText(v.Get("ClientHost")), "/")}
		}
		m.Instance, m.Heard, g.Heard, g.Status.heard = firstOf(v, "GroupInstanceId", "InstanceId").Text(), x.Seen, x.Seen, x.Seen
		if assigned {
			m.Topics = c.subscription(v)
			c.owns(g, m, c.describedPlaces(x, g, v), x.Seen)
		}
		for _, p := range m.Assigned.V {
			topics = remember(topics, p.Topic)
		}
	}
	for _, m := range g.members {
		if m.Heard != x.Seen {
			delete(g.members, m.ID)
		}
	}
	for _, m := range g.members {
		if len(m.Topics) == 0 {
			m.Topics = topics
		}
		if g.Status.State != "Stable" {
			m.empty = time.Time{}
		} else if !m.empty.IsZero() {
			m.Idle, m.Among = Period{m.empty, x.Seen.At}, len(g.members)
		}
	}
}

// subscription returns the topics of a described member.
func (c *Cluster) subscription(member tape.Value) (topics []string) {
	list := member.Get("SubscribedTopicNames")
	if !list.Exists() {
		list = c.inside("ConsumerProtocolSubscription", member.Get("MemberMetadata")).Get("Topics")
	}
	for t := range list.Elements() {
		topics = remember(topics, validText(t))
	}
	return topics
}

// describedPlaces returns the partitions of a described member.
func (c *Cluster) describedPlaces(x *exchange, g *Group, member tape.Value) []Place {
	all := c.assignment(member.Get("MemberAssignment"))
	for t := range member.Get("Assignment").Get("TopicPartitions").Elements() {
		all = appendPlaces(all, x.topicName(t), t.Get("Partitions"))
	}
	for t := range member.Get("Assignment").Get("ActiveTasks").Elements() {
		for _, topic := range g.sources[t.Get("SubtopologyId").Text()] {
			all = appendPlaces(all, topic, t.Get("Partitions"))
		}
	}
	return all
}

// release takes the partitions from a member. In a stable group, no other one is about to get them.
func (c *Cluster) release(g *Group, m *Member, stable bool) {
	for _, place := range m.Assigned.V {
		if u := c.cursors.Peek(cursorKey{group: g, partition: c.partitions.Peek(place)}); u != nil {
			if u.Owner = nil; stable {
				u.Client = nil
			}
		}
	}
}

// owns sets the partitions of a described member.
func (c *Cluster) owns(g *Group, m *Member, places []Place, s Seen) {
	c.assign(g, m, places, s, nil)
	for _, place := range places {
		u := c.cursor(cursorKey{group: g, partition: c.partition(place.Topic, place.Index)})
		if !u.wasOwned { // it could not make progress before
			u.Moved = s.At
		}
		u.Owner, u.Client, u.wasOwned = m, m.Client, true
	}
}

// polled sets the committed offset from a response of the coordinator. Between two commits the
// lag of every group grows, so rounds without a commit are not part of the history.
func (c *Cluster) polled(u *Cursor, offset int64, s Seen) {
	changed := u.Committed.Known() && offset != u.Committed.V
	if c.Asked && changed {
		u.Commits.Add(s, 1)
	}
	if c.Asked && !changed && len(u.History()) > 0 {
		u.Committed.Seen = s
		return
	}
	u.commits(offset, s)
}

func (c *Cluster) shareOffsets(x *exchange) {
	for v := range x.response().Get("Groups").Elements() {
		for t := range v.Get("Topics").Elements() {
			g, topic := c.group(v.Get("GroupId").Text()), x.topicName(t)
			g.Polled = x.Seen
			for part := range t.Get("Partitions").Elements() {
				if code := part.Get("ErrorCode"); code.Exists() && code.Int() == 0 {
					c.shareOffset(cursorKey{group: g, partition: c.partition(topic, int32(part.Get("PartitionIndex").Int()))}, part, x.Seen)
				}
			}
		}
	}
}

func (c *Cluster) shareOffset(key cursorKey, v tape.Value, s Seen) {
	u := c.cursor(key)
	c.polled(u, v.Get("StartOffset").Int(), s)
	lag := v.Get("Lag")
	if !lag.Exists() || lag.Int() < 0 {
		u.shareLag = Value[int64]{}
		return
	}
	if lag.Int() < u.shareLag.V { // records after the start offset were acknowledged
		u.Moved = s.At
	}
	u.shareLag = Value[int64]{lag.Int(), s}
}

func (c *Cluster) describeTransactions(x *exchange) {
	for v := range x.response().Get("TransactionStates").Elements() {
		if x.Missing > 0 || v.Get("ErrorCode").Int() != 0 {
			continue
		}
		t := c.transaction(validText(v.Get("TransactionalId")))
		t.Timeout = Value[time.Duration]{milliseconds(v.Get("TransactionTimeoutMs")), x.Seen}
		t.Status = TransactionStatus{Seen: x.Seen, State: validText(v.Get("TransactionState")), ProducerID: v.Get("ProducerId").Int()}
		if ms := v.Get("TransactionStartTimeMs").Int(); ms > 0 {
			t.Status.Started = time.UnixMilli(ms)
		}
		for topic := range v.Get("Topics").Elements() {
			t.Status.Places = appendPlaces(t.Status.Places, x.topicName(topic), topic.Get("Partitions"))
		}
	}
}

func (c *Cluster) describeProducers(x *exchange) {
	for t := range x.response().Get("Topics").Elements() {
		for v := range t.Get("Partitions").Elements() {
			if x.Missing > 0 || v.Get("ErrorCode").Int() != 0 {
				continue
			}
			var open []OpenWrite
			for producer := range v.Get("ActiveProducers").Elements() {
				if first := producer.Get("CurrentTxnStartOffset").Int(); first >= 0 {
					open = append(open, OpenWrite{producer.Get("ProducerId").Int(), first})
				}
			}
			slices.SortFunc(open, func(a, b OpenWrite) int { return cmp.Compare(a.First, b.First) })
			c.partition(x.topicName(t), int32(v.Get("PartitionIndex").Int())).Open = slices.Clone(open[:min(len(open), 8)])
		}
	}
}

func (c *Cluster) describeConfigs(x *exchange) {
	const topicResource = 2
	for v := range x.response().Get("Results").Elements() {
		for setting := range v.Get("Configs").Elements() {
			if v.Get("ResourceType").Int() != topicResource || setting.Get("Name").Text() != "min.insync.replicas" {
				continue
			}
			if n, err := strconv.Atoi(setting.Get("Value").Text()); err == nil {
				c.topic(validText(v.Get("ResourceName"))).MinInSync = Value[int]{n, x.Seen}
			}
		}
	}
}

// Visited adds the result of using the advertised address of a broker.
func (c *Cluster) Visited(v traffic.Visit) {
	n := c.node(int64(v.Node))
	if n.Visit = v; v.Err != nil {
		n.FailedVisits.Add(Seen{At: v.At}, 1)
	}
	if !v.Remote.IsValid() {
		return
	}
	e := c.endpoint(v.Remote)
	if e.Node = n; v.Err != nil {
		c.Refused(capture.Attempt{Server: v.Remote, Time: v.At, Reset: true})
	}
}

// unlisted notes that Metadata no longer names a node. If the node has just responded, it is
// shutting down in order: controllers take longer to notice a crash.
func (n *Node) unlisted(at time.Time) {
	if n.Visit.Err == nil && at.Sub(n.Visit.At) < 5*time.Second {
		mark(&n.Stopping, at)
	}
}
