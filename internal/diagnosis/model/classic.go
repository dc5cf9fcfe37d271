package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// consumerType is the protocol type of groups whose assignments are partitions.
const consumerType = "consumer"

func (c *Cluster) joinGroup(x *exchange) {
	g := c.groupIn(x)
	if g == nil {
		return
	}
	request, response := x.request(), x.response()
	g.fences(x)
	if slices.Contains(x.Error, "INCONSISTENT_GROUP_PROTOCOL") {
		m := &Member{Client: x.client, Heard: x.Seen}
		c.describe(m, request)
		g.Rejected = keepLast(g.Rejected, m, 8)
		return
	}
	if !x.succeeded() {
		if slices.Contains(x.Error, "MEMBER_ID_REQUIRED") {
			x.conn.invited = response.Get("MemberId").Text()
		} else if x.Failed() {
			c.hears(x, g)
		}
		return
	}
	g.Protocol, g.Type = ClassicProtocol, request.Get("ProtocolType").Text()
	g.Assignor = Value[string]{response.Get("ProtocolName").Text(), x.Seen}
	m, added := g.member(response.Get("MemberId").Text())
	isNew := m.Client == nil && (x.conn.invited == m.ID || request.Get("MemberId").Text() == "")
	announced := !added && m.Joined.Known() // by the list of the leader
	asked := !isNew && m.Heard.Known() && m.noticed.IsZero()
	c.describe(m, request)
	x.client.Assignor = g.Assignor.V
	m.Rejoined, m.noticed = x.Event.At, time.Time{}
	g.heard(m, x)
	if isNew {
		g.welcome(m, x)
	}
	if isNew && !announced {
		g.pending = append(g.pending, Change{Kind: Joined, Member: m})
	} else if asked {
		reason, _, _ := strings.Cut(reasonIn(request), ":") // the member id may follow
		g.pending = append(g.pending, Change{Rejoined, m, reason})
	}
	g.roster(x, response)
	if r := g.rebalance(x, response.Get("GenerationId").Int()); r != nil && x.Event.At.Before(r.Pause.From) {
		r.Pause.From = x.Event.At
	}
}

func reasonIn(v tape.Value) string {
	return strings.TrimSuffix(prose.Cut(strings.ToValidUTF8(v.Get("Reason").Text(), "\ufffd"), 120), ".")
}

// describe sets what a JoinGroup request says about its member.
func (c *Cluster) describe(m *Member, request tape.Value) {
	m.Instance, m.Session, m.Poll = request.Get("GroupInstanceId").Text(), milliseconds(request.Get("SessionTimeoutMs")), milliseconds(request.Get("RebalanceTimeoutMs"))
	m.Assignors, m.Topics = nil, nil
	if !request.Get("Protocols").Complete() {
		return
	}
	for p := range request.Get("Protocols").Elements() {
		m.Assignors = remember(m.Assignors, p.Get("Name").Text())
	}
	if request.Get("ProtocolType").Text() == consumerType {
		for t := range c.inside("ConsumerProtocolSubscription", request.Get("Protocols").Index(0).Get("Metadata")).Get("Topics").Elements() {
			m.Topics = remember(m.Topics, t.Text())
		}
	}
}

// inside reads a subscription or an assignment as version 0, with which all later ones begin.
// The result is valid until the next call.
func (c *Cluster) inside(name string, field tape.Value) tape.Value {
	const versionSize = 2
	spec, err := c.codec.Spec(name, 0)
	if data := field.Bytes(); err == nil && len(data) > versionSize && field.Complete() {
		spec.Read(&c.tape, data[versionSize:], message.Body, nil)
		return c.tape.Body()
	}
	return tape.Value{}
}

// roster compares the members with the list that the leader of the group receives.
func (g *Group) roster(x *exchange, response tape.Value) {
	list := response.Get("Members")
	if list.Len() == 0 || x.Missing > 0 {
		return
	}
	listed := map[string]bool{}
	for v := range list.Elements() {
		m, added := g.member(v.Get("MemberId").Text())
		if listed[m.ID] = true; added && g.complete {
			m.Joined = x.Seen
			g.pending = keepLast(g.pending, Change{Kind: Joined, Member: m}, 16)
		}
	}
	for _, m := range g.Members() {
		if !listed[m.ID] {
			g.depart(m, Departure{Seen: x.Seen, How: Vanished})
		}
	}
	g.complete = true
}

func (c *Cluster) syncGroup(x *exchange) {
	g := c.groupIn(x)
	if g == nil {
		return
	}
	m, request := c.hears(x, g), x.request()
	if m != nil && slices.Contains(x.Error, "REBALANCE_IN_PROGRESS") {
		m.noticed = x.Seen.At
	}
	if m == nil || !x.succeeded() || x.Missing > 0 || g.Type != consumerType {
		return
	}
	r := g.latest(request.Get("GenerationId").Int())
	c.assign(g, m, c.assignment(x.response().Get("Assignment")), x.Seen, r)
	for v := range request.Get("Assignments").Elements() { // of the leader
		if other := g.members[v.Get("MemberId").Text()]; other != nil && other.Client == nil {
			c.assign(g, other, c.assignment(v.Get("Assignment")), x.Seen, r)
		}
	}
}

// assignment returns the partitions in the bytes of an assignment.
func (c *Cluster) assignment(field tape.Value) (all []Place) {
	for t := range c.inside("ConsumerProtocolAssignment", field).Get("AssignedPartitions").Elements() {
		all = appendPlaces(all, strings.ToValidUTF8(t.Get("Topic").Text(), "\ufffd"), t.Get("Partitions"))
	}
	return all
}

func appendPlaces(dst []Place, topic string, indexes tape.Value) []Place {
	const most = 10_000
	for index := range indexes.Elements() {
		if len(dst) < most {
			dst = append(dst, Place{topic, int32(index.Int())})
		}
	}
	return dst
}

func (c *Cluster) heartbeat(x *exchange) {
	g := c.groupIn(x)
	if g == nil {
		return
	}
	g.Protocol = ClassicProtocol
	if m := c.hears(x, g); m != nil {
		m.Instance = cmp.Or(m.Instance, x.request().Get("GroupInstanceId").Text())
		if m.noticed.IsZero() && slices.Contains(x.Error, "REBALANCE_IN_PROGRESS") {
			m.noticed = x.Seen.At
		}
	}
}

func (c *Cluster) leaveGroup(x *exchange) {
	g := c.groupIn(x)
	if g == nil || x.Failed() {
		return
	}
	leave := func(v tape.Value) {
		id := v.Get("MemberId").Text()
		if g.overtaken(id, reasonIn(v), x.Event.At) {
			return
		}
		m, _ := g.member(id)
		if m.Client == nil {
			m.Client, m.conn = x.client, x.Conn
		}
		g.depart(m, Departure{Seen: Seen{x.Event.At, x.Number}, How: Left, Reason: reasonIn(v)})
	}
	request := x.request()
	if request.Get("MemberId").Exists() {
		leave(request)
	}
	for v := range request.Get("Members").Elements() {
		leave(v)
	}
}

// overtaken corrects the departure of a member that the leader's list already lacks, because the
// coordinator ended the rebalance before it responded to LeaveGroup. It reports whether that is so.
func (g *Group) overtaken(id, reason string, sent time.Time) bool {
	i := slices.IndexFunc(g.Former, func(m *Member) bool { return m.ID == id && m.Left.How == Vanished })
	if i < 0 || len(g.Rebalances) == 0 {
		return false
	}
	m, changes := g.Former[i], g.Rebalances[len(g.Rebalances)-1].Changes
	at := slices.Index(changes, Change{Kind: Vanished, Member: m})
	if at >= 0 && m.Left.At.After(sent) {
		m.Left.How, m.Left.Reason, changes[at] = Left, reason, Change{Left, m, reason}
	}
	return at >= 0
}
