package broker

import (
	"context"
	"slices"
	"time"

	"github.com/kscope/kscope/tape"
)

// checkInterval is how often requests that wait for a group look for expired members.
const checkInterval = 200 * time.Millisecond

// joinGroup waits until all members have joined, or removes those that have not at the
// end of their timeout.
func (b *Broker) joinGroup(ctx context.Context, r *request) (object, error) {
	g := b.groupOfType(r.Body.Get("groupId").Text(), classicGroup)
	if g == nil && b.group(r.Body.Get("groupId").Text()).kind == consumerGroup {
		return refuse(r.unsupported("INCONSISTENT_GROUP_PROTOCOL", mixedProtocols).code, ""), nil
	}
	if g == nil {
		return refuse("INCONSISTENT_GROUP_PROTOCOL", ""), nil
	}
	m, refused := b.enter(g, r)
	if refused != nil {
		return refused, nil
	}
	if !g.joining {
		return g.welcomeBack(m, r.Version), nil
	}
	id := m.id // a static member can be replaced while it waits
	var timeout time.Duration
	for _, other := range g.members {
		timeout = max(timeout, min(other.rebalance, maxRebalance))
	}
	until := time.Now().Add(timeout)
	for generation := g.generation; g.generation == generation && g.member(id) == m; {
		g.expire()
		if time.Now().After(until) {
			g.remove(func(m *member) bool { return !m.joined })
		}
		if g.ready() {
			g.begin()
			b.notify()
			break
		}
		if err := b.wait(ctx, time.Now().Add(checkInterval)); err != nil {
			g.remove(func(other *member) bool { return other == m && m.id == id })
			return nil, err
		}
	}
	if m.id != id {
		return refuse("FENCED_INSTANCE_ID", id), nil
	}
	if g.member(m.id) == nil {
		return refuse("UNKNOWN_MEMBER_ID", m.id), nil
	}
	return g.welcome(m), nil
}

func refuse(code, id string) object {
	return object{"errorCode": code, "memberId": id, "generationId": -1}
}

// enter makes the client a member of the next generation, or returns the response that
// refuses it.
func (b *Broker) enter(g *group, r *request) (m *member, refused object) {
	id, instance := r.Body.Get("memberId").Text(), nullable(r.Body.Get("groupInstanceId"))
	session, protocolType := milliseconds(r.Body.Get("sessionTimeoutMs")), r.Body.Get("protocolType").Text()
	var protocols []protocol
	for p := range r.Body.Get("protocols").Elements() {
		protocols = append(protocols, protocol{p.Get("name").Text(), slices.Clone(p.Get("metadata").Bytes())})
	}
	known := slices.IndexFunc(g.members, func(m *member) bool { return instance != nil && m.instance == instance })
	returns := known >= 0 && id == ""
	if returns {
		id = g.members[known].id
	}
	m = g.member(id)
	pending := slices.Index(g.pending, id)
	switch {
	case id != "" && g.checkInstance(id, instance) != "":
		return nil, refuse(g.checkInstance(id, instance), id)
	case !g.accepts(protocolType, protocols, id):
		return nil, refuse("INCONSISTENT_GROUP_PROTOCOL", id)
	case id == "" && r.Version >= 4 && instance == nil: // KIP-394
		id = b.newMemberID(r)
		g.pending = append(g.pending, id)
		g.pending = g.pending[max(0, len(g.pending)-maxPending):]
		return nil, refuse("MEMBER_ID_REQUIRED", id)
	case id != "" && m == nil && pending < 0:
		return nil, refuse("UNKNOWN_MEMBER_ID", id)
	case returns:
		// A static member returns with a new id (KIP-345).
		m.id = b.newMemberID(r)
	case m == nil:
		if pending >= 0 {
			g.pending = slices.Delete(g.pending, pending, pending+1)
		} else {
			id = b.newMemberID(r)
		}
		m = &member{id: id, instance: instance}
		g.members = append(g.members, m)
	}
	g.protocolType = protocolType
	m.host = clientHost(r)
	if r.ClientID != nil && !returns { // Kafka keeps the first client id of a static member
		m.client = *r.ClientID
	}
	m.protocols, m.seen, m.session = protocols, time.Now(), session
	if m.rebalance = milliseconds(r.Body.Get("rebalanceTimeoutMs")); m.rebalance <= 0 {
		m.rebalance = session // version 0 has a single timeout
	}
	if !returns || g.state() != "Stable" || m.find(g.protocol) < 0 {
		g.joining, m.joined = true, true
	}
	b.notify()
	return m, nil
}

// maxPending limits the pending ids of a group.
const maxPending = 1000

// welcome is the response to a member of the new generation. Only the leader gets the
// list of members.
func (g *group) welcome(m *member) object {
	members := []any{}
	if m.id == g.leader {
		for _, other := range g.members {
			members = append(members, object{"memberId": other.id, "groupInstanceId": other.instance, "metadata": other.metadata(g.protocol)})
		}
	}
	return object{"generationId": g.generation, "protocolType": g.protocolType, "protocolName": g.protocol,
		"leader": g.leader, "memberId": m.id, "members": members}
}

// syncGroup waits for the assignments of the leader.
func (b *Broker) syncGroup(ctx context.Context, r *request) (object, error) {
	g, id, generation := b.group(r.Body.Get("groupId").Text()), r.Body.Get("memberId").Text(), r.Body.Get("generationId").Int()
	for {
		g.expire()
		if code := g.checkSender(r, generation); code != "" {
			return object{"errorCode": code}, nil
		}
		if differs(r.Body.Get("protocolType"), g.protocolType) || differs(r.Body.Get("protocolName"), g.protocol) {
			return r.refuse("INCONSISTENT_GROUP_PROTOCOL", "protocolName", "protocolType or protocolName is not that of the group").in(object{}), nil
		}
		if id == g.leader && !g.assigned {
			for a := range r.Body.Get("assignments").Elements() {
				if m := g.member(a.Get("memberId").Text()); m != nil {
					m.assignment = slices.Clone(a.Get("assignment").Bytes())
				}
			}
			g.assigned = true
			b.notify()
		}
		if g.assigned {
			return object{"protocolType": g.protocolType, "protocolName": g.protocol, "assignment": g.member(id).assignment}, nil
		}
		if err := b.wait(ctx, time.Now().Add(checkInterval)); err != nil {
			return nil, err
		}
	}
}

// differs reports whether an optional field has another value than the expected one.
func differs(v tape.Value, expected string) bool { return nullable(v) != nil && v.Text() != expected }

func (b *Broker) heartbeat(r *request) object {
	g := b.group(r.Body.Get("groupId").Text())
	code := g.checkSender(r, r.Body.Get("generationId").Int())
	response := object{}
	fail(response, code)
	return response
}

func (b *Broker) leaveGroup(r *request) object {
	g := b.group(r.Body.Get("groupId").Text())
	defer b.notify()
	leave := func(id string, instance any) object {
		result := object{"memberId": id, "groupInstanceId": instance}
		if code := g.checkInstance(id, instance); id != "" && code != "" {
			fail(result, code)
			return result
		}
		is := func(m *member) bool { return m.id == id || instance != nil && m.instance == instance }
		if !slices.ContainsFunc(g.members, is) {
			result["errorCode"] = "UNKNOWN_MEMBER_ID"
		}
		g.remove(is)
		return result
	}
	if r.Version < 3 { // for a single member
		return leave(r.Body.Get("memberId").Text(), nil)
	}
	members := []any{}
	for m := range r.Body.Get("members").Elements() {
		members = append(members, leave(m.Get("memberId").Text(), nullable(m.Get("groupInstanceId"))))
	}
	return object{"members": members}
}
