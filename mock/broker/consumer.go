package broker

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/kscope/kscope/tape"
)

// Types of groups. In all but the classic one, the broker assigns the partitions, and members
// only send heartbeats (KIP-848, KIP-932).
const (
	classicGroup  = ""
	consumerGroup = "consumer"
	shareGroup    = "share"
)

// partitionSet is a set of partitions.
type partitionSet map[topicPartition]bool

// subscriber is the state of a member whose partitions the broker assigns.
type subscriber struct {
	topics          []string
	pattern         *regexp.Regexp
	expression      string // of the pattern
	assignor        string // that it has asked for, or ""
	rack            any    // or nil
	epoch, previous int64
	assigned        partitionSet             // what it was told
	revoked         partitionSet             // what it was told before, and has not given up yet
	outdated        bool                     // a topic of assigned was deleted; a new one with its name has another id
	since           map[topicPartition]int64 // the epoch in which it got each partition of assigned and revoked
	revokedAt       time.Time
}

// Epochs with which members join and leave.
const (
	joinEpoch  = 0
	leaveEpoch = -1
	pauseEpoch = -2 // a static member leaves and keeps its partitions
)

// groupOfType returns a group, and creates it if necessary. It returns nil if the group is in
// use with another type.
func (b *Broker) groupOfType(id, kind string) *group {
	g := b.group(id)
	if g.kind != kind && b.groups[id] != nil {
		if len(g.members) > 0 || kind == shareGroup || g.kind == shareGroup {
			return nil
		}
	}
	b.groups[id], g.kind = g, kind
	return g
}

// groupHeartbeat returns the handler for the heartbeats of a type of groups.
func (b *Broker) groupHeartbeat(kind string) func(*request) object {
	return func(r *request) object {
		id, epoch := r.Body.Get("groupId").Text(), r.Body.Get("memberEpoch").Int()
		g := b.group(id)
		if epoch == joinEpoch {
			hasClassicConsumers := g.kind == classicGroup && g.protocolType == "consumer" && len(g.members) > 0
			if kind == consumerGroup && hasClassicConsumers {
				return r.unsupported("GROUP_ID_NOT_FOUND", mixedProtocols).in(object{})
			}
			g = b.groupOfType(id, kind)
		}
		if g == nil || g.kind != kind {
			return failure{"GROUP_ID_NOT_FOUND", "The group is not a " + kind + " group."}.in(object{})
		}
		g.protocolType = kind
		m, code := b.identify(g, r, epoch)
		if code != "" {
			return object{"errorCode": code}
		}
		if epoch < joinEpoch {
			m.epoch = epoch
			g.remove(func(other *member) bool { return other == m && (epoch == leaveEpoch || m.instance == nil) })
			return object{"memberId": m.id, "memberEpoch": epoch}
		}
		interval := b.number(resource{groupKind, g.id}, kind+".heartbeat.interval.ms")
		response := object{"memberId": m.id, "heartbeatIntervalMs": interval, "assignment": nil}
		b.assign(g)
		changed := b.reconcile(g, m, r.Body.Get("topicPartitions"))
		if changed || epoch == joinEpoch || isFullHeartbeat(kind, r.Body) {
			response["assignment"] = b.assignment(m.assigned)
		}
		response["memberEpoch"] = m.epoch
		return response
	}
}

// isFullHeartbeat reports whether a heartbeat repeats all its fields, as members do if they may have missed a response.
func isFullHeartbeat(kind string, heartbeat tape.Value) bool {
	subscribes := nullable(heartbeat.Get("subscribedTopicRegex")) != nil || !heartbeat.Get("subscribedTopicNames").IsNull()
	if kind == shareGroup {
		return subscribes
	}
	return subscribes && heartbeat.Get("rebalanceTimeoutMs").Int() != -1 && !heartbeat.Get("topicPartitions").IsNull()
}

// identify returns the sender of a heartbeat with its subscription, or the name of an error code.
func (b *Broker) identify(g *group, r *request, epoch int64) (m *member, code string) {
	expression := r.Body.Get("subscribedTopicRegex")
	pattern, ok := wholePattern(expression.Text())
	if !ok {
		return nil, "INVALID_REGULAR_EXPRESSION"
	}
	instance := nullable(r.Body.Get("instanceId"))
	switch m = g.member(r.Body.Get("memberId").Text()); {
	case epoch == joinEpoch:
		if m = b.subscribe(g, r); m == nil {
			return nil, "UNRELEASED_INSTANCE_ID"
		}
	case m == nil, instance != nil && m.instance != instance:
		return nil, "UNKNOWN_MEMBER_ID"
	case epoch > joinEpoch && epoch != m.epoch && !b.hasMissedEpoch(g, m, r):
		return nil, "FENCED_MEMBER_EPOCH"
	}
	m.seen = time.Now()
	m.host = clientHost(r)
	// Heartbeats omit the fields that have not changed.
	m.assignor = cmp.Or(r.Body.Get("serverAssignor").Text(), m.assignor)
	m.rack = cmp.Or(nullable(r.Body.Get("rackId")), m.rack)
	m.session = time.Duration(b.number(resource{groupKind, g.id}, g.kind+".session.timeout.ms")) * time.Millisecond
	if timeout := milliseconds(r.Body.Get("rebalanceTimeoutMs")); timeout > 0 {
		m.rebalance = timeout
	}
	if !expression.IsNull() {
		m.pattern, m.expression = pattern, expression.Text()
	}
	if names := r.Body.Get("subscribedTopicNames"); !names.IsNull() {
		m.topics = nil
		for name := range names.Elements() {
			m.topics = append(m.topics, name.Text())
		}
	}
	return m, ""
}

// subscribe adds a member, in the place of an earlier one with its id or instance id. It returns
// nil if another member still uses the instance id.
func (b *Broker) subscribe(g *group, r *request) *member {
	m := &member{id: r.Body.Get("memberId").Text(), instance: nullable(r.Body.Get("instanceId"))}
	if m.id == "" { // in version 0
		m.id = b.newMemberID(r)
	}
	if r.ClientID != nil {
		m.client = *r.ClientID
	}
	same := func(old *member) bool { return old.id == m.id || m.instance != nil && old.instance == m.instance }
	switch i := slices.IndexFunc(g.members, same); {
	case i < 0:
		g.members = append(g.members, m)
	case g.members[i].id != m.id && g.members[i].epoch != pauseEpoch:
		return nil
	default:
		*g.members[i] = *m // in place, so that the member keeps its target
		return g.members[i]
	}
	return m
}

// byTopic returns the topics of a response for the existing partitions of a set, in order.
func (b *Broker) byTopic(set partitionSet, result func(topicPartition, *partition) any) []any {
	all := []any{}
	for _, t := range b.order {
		var results []any
		for i, p := range t.partitions {
			if key := (topicPartition{t.name, int64(i)}); set[key] {
				results = append(results, result(key, p))
			}
		}
		if len(results) > 0 {
			all = append(all, object{"topicId": t.id, "topicName": t.name, "partitions": results})
		}
	}
	return all
}

func (b *Broker) assignment(set partitionSet) object {
	return object{"topicPartitions": b.byTopic(set, func(p topicPartition, _ *partition) any { return p.partition })}
}

// describeGroupsOf returns the handler that describes a type of groups. Clients send
// DescribeGroups for those that it does not find.
func (b *Broker) describeGroupsOf(kind string) func(*request) object {
	return func(r *request) object {
		all := []any{}
		for id := range r.Body.Get("groupIds").Elements() {
			g := b.group(id.Text())
			if g.kind != kind {
				all = append(all, r.failureOf(id).in(object{"groupId": g.id, "errorCode": "GROUP_ID_NOT_FOUND"}))
				continue
			}
			b.assign(g)
			members := []any{}
			for _, m := range g.members {
				members = append(members, object{"memberId": m.id, "instanceId": m.instance, "memberEpoch": m.epoch, "clientId": m.client,
					"clientHost": m.host, "rackId": m.rack,
					"subscribedTopicNames": append([]string{}, m.topics...), "subscribedTopicRegex": m.expression, "memberType": 1,
					"assignment": b.assignment(m.assigned), "targetAssignment": b.assignment(b.target(g, m))})
			}
			all = append(all, object{"groupId": g.id, "groupState": g.state(), "groupEpoch": g.generation,
				"assignmentEpoch": g.generation, "assignorName": g.assignor(), "members": members,
				"authorizedOperations": r.operations("includeAuthorizedOperations", groupOperations)})
		}
		return object{"groups": all}
	}
}
