package model

import (
	"cmp"
	"strings"
	"time"

	"github.com/kscope/kscope/tape"
)

// groupHeartbeat adds the only request with which members of the newer protocols join, get their
// partitions, and leave. The epoch is 0 for joining, and negative for leaving.
func (c *Cluster) groupHeartbeat(x *exchange) {
	g := c.groupIn(x)
	if g == nil {
		return
	}
	g.Protocol = strings.ToLower(strings.TrimSuffix(x.API, "GroupHeartbeat"))
	request, response := x.request(), x.response()
	id, epoch := cmp.Or(request.Get("MemberId").Text(), response.Get("MemberId").Text()), request.Get("MemberEpoch").Int()
	switch {
	case x.Failed():
		c.hears(x, g)
		return
	case epoch < 0:
		m, _ := g.member(id)
		m.Client, m.conn = x.client, x.Conn
		g.depart(m, Departure{Seen: Seen{x.Event.At, x.Number}, How: Left})
		return
	case !x.answered():
		return
	}
	m, added := g.member(id)
	g.subscribe(m, request)
	if g.heard(m, x); epoch == 0 && added {
		m.Rejoined, m.empty = x.Event.At, x.Seen.At
		g.welcome(m, x)
		g.pending = keepLast(g.pending, Change{Kind: Joined, Member: m}, 16)
	}
	now := response.Get("MemberEpoch").Int()
	if x.Rebalance {
		g.expire(x, milliseconds(response.Get("HeartbeatIntervalMs")))
	}
	if x.Rebalance || epoch == 0 {
		g.rebalance(x, now)
	}
	if places, ok := g.tasks(x, response); ok {
		c.assign(g, m, places, x.Seen, g.latest(now))
	}
}

// subscribe sets what a heartbeat says about its member. It leaves out what has not changed.
func (g *Group) subscribe(m *Member, request tape.Value) {
	m.Instance = cmp.Or(request.Get("InstanceId").Text(), m.Instance)
	if d := milliseconds(request.Get("RebalanceTimeoutMs")); d > 0 {
		m.Poll = d
	}
	if topics := request.Get("SubscribedTopicNames"); topics.Len() > 0 {
		m.Topics = nil
		for t := range topics.Elements() {
			m.Topics = remember(m.Topics, t.Text())
		}
	}
	if parts := request.Get("Topology").Get("Subtopologies"); parts.Len() > 0 {
		g.sources = map[string][]string{}
		for part := range parts.Elements() {
			id := part.Get("SubtopologyId").Text()
			for t := range part.Get("SourceTopics").Elements() {
				g.sources[id], m.Topics = remember(g.sources[id], t.Text()), remember(m.Topics, t.Text())
			}
		}
	}
}

// tasks returns the partitions in a response; ok is false if they have not changed.
func (g *Group) tasks(x *exchange, response tape.Value) (all []Place, ok bool) {
	if assignment := response.Get("Assignment"); assignment.Exists() && !assignment.IsNull() {
		for t := range assignment.Get("TopicPartitions").Elements() {
			all = appendPlaces(all, x.topicName(t), t.Get("Partitions"))
		}
		return all, x.Missing == 0
	}
	tasks := response.Get("ActiveTasks")
	for t := range tasks.Elements() {
		id := t.Get("SubtopologyId").Text()
		topics := g.sources[id]
		if topics == nil {
			topics = []string{"subtopology " + id}
		}
		for _, topic := range topics {
			all = appendPlaces(all, topic, t.Get("Partitions"))
		}
	}
	return all, tasks.Exists() && !tasks.IsNull() && x.Missing == 0
}

// expire removes the members that have missed several heartbeats. These protocols have no list of
// members that would show it.
func (g *Group) expire(x *exchange, interval time.Duration) {
	for _, m := range g.Members() {
		if x.Seen.At.Sub(m.Heard.At) > max(4*interval, 5*time.Second) {
			g.depart(m, Departure{Seen: x.Seen, How: Vanished})
		}
	}
}
