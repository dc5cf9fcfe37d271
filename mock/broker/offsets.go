package broker

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/tape"
)

func (b *Broker) findCoordinator(r *request) object {
	n, kind := r.Node, r.Body.Get("keyType").Int()
	if kind == 0 {
		if t, _ := b.create(offsetsTopic, 1); t != nil { // nil if it exists
			b.store(t.resource(), settings{"cleanup.policy": "compact"})
		}
	}
	find := func(key tape.Value) object {
		if refused := r.failureOf(key); refused.code != "" {
			return refused.in(object{"key": key.Text(), "nodeId": -1, "port": -1})
		}
		return object{"key": key.Text(), "nodeId": n.ID, "host": n.Host, "port": n.Port}
	}
	response := find(r.Body.Get("key"))
	all := []any{}
	for key := range r.Body.Get("coordinatorKeys").Elements() {
		all = append(all, find(key))
	}
	response["coordinators"] = all
	return response
}

// offsetCommit stores the offsets of a member. Clients that are not in the group have
// a negative generation.
func (b *Broker) offsetCommit(r *request) object {
	g := b.group(r.Body.Get("groupId").Text())
	refused := b.checkCommit(g, r)
	if refused == "" {
		b.groups[g.id] = g
	}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), commitFields, func(t *topic, _ *partition, asked tape.Value, result object) {
		if refused != "" {
			fail(result, refused)
			return
		}
		g.offsets[topicPartition{t.name, asked.Get("partitionIndex").Int()}] = commitOf(asked)
	})
	return object{"topics": topics}
}

var commitFields = shape{"partitions", "partitions", "partitionIndex", "partitionIndex", nil}

func commitOf(asked tape.Value) commit {
	c := commit{offset: asked.Get("committedOffset").Int(), epoch: -1, metadata: asked.Get("committedMetadata").Text()}
	if epoch := asked.Get("committedLeaderEpoch"); epoch.Exists() {
		c.epoch = epoch.Int()
	}
	return c
}

func (b *Broker) offsetFetch(r *request) object {
	if r.Version < 8 { // for a single group
		return object{"topics": b.committed(r, r.Body)}
	}
	groups := []any{}
	for asked := range r.Body.Get("groups").Elements() {
		g := b.group(asked.Get("groupId").Text())
		if code := g.checkFetcher(asked); code != "" {
			groups = append(groups, object{"groupId": g.id, "topics": []any{}, "errorCode": code})
			continue
		}
		groups = append(groups, object{"groupId": g.id, "topics": b.committed(r, asked)})
	}
	return object{"groups": groups}
}

// committed returns the offsets of the partitions that a client asks for, or of all
// partitions if it does not list topics.
func (b *Broker) committed(r *request, asked tape.Value) []any {
	g := b.group(asked.Get("groupId").Text())
	topics, unstable := asked.Get("topics"), b.unstable(r, g)
	if !topics.Exists() || topics.IsNull() {
		return b.allCommitted(g, unstable)
	}
	all := []any{}
	for topic := range topics.Elements() {
		out := names(topic)
		if t, _ := b.find(topic); t != nil {
			out["name"] = t.name
		}
		name, _ := out["name"].(string)
		results := []any{}
		for index := range topic.Get("partitionIndexes").Elements() {
			results = append(results, g.committed(topicPartition{name, index.Int()}, unstable))
		}
		out["partitions"] = results
		all = append(all, out)
	}
	return all
}

func (b *Broker) allCommitted(g *group, unstable partitionSet) []any {
	byTopic := map[string][]any{}
	for p := range g.offsets {
		byTopic[p.topic] = append(byTopic[p.topic], g.committed(p, unstable))
	}
	all := []any{}
	for _, name := range slices.Sorted(maps.Keys(byTopic)) {
		out := object{"name": name, "partitions": byTopic[name]}
		if t := b.topics[name]; t != nil {
			out["topicId"] = t.id
		}
		all = append(all, out)
	}
	return all
}

func (g *group) committed(p topicPartition, unstable partitionSet) object {
	if unstable[p] {
		return object{"partitionIndex": p.partition, "committedOffset": -1, "errorCode": "UNSTABLE_OFFSET_COMMIT"}
	}
	c, ok := g.offsets[p]
	if !ok {
		c = commit{offset: -1, epoch: -1, metadata: ""}
	}
	return object{"partitionIndex": p.partition, "committedOffset": c.offset, "committedLeaderEpoch": c.epoch, "metadata": c.metadata}
}

// offsetDelete deletes the offsets of topics that no member subscribes to.
func (b *Broker) offsetDelete(r *request) object {
	g := b.groups[r.Body.Get("groupId").Text()]
	if g == nil {
		return object{"errorCode": "GROUP_ID_NOT_FOUND"}
	}
	g.expire()
	if len(g.members) > 0 && g.protocolType != "consumer" {
		return object{"errorCode": "NON_EMPTY_GROUP"}
	}
	topics, _ := b.each(r, r.Body.Get("topics").Elements(), commitFields, func(t *topic, _ *partition, asked tape.Value, result object) {
		if slices.ContainsFunc(g.members, func(m *member) bool { return m.subscribes(t.name) }) {
			fail(result, "GROUP_SUBSCRIBED_TO_TOPIC")
			return
		}
		delete(g.offsets, topicPartition{t.name, asked.Get("partitionIndex").Int()})
	})
	return object{"topics": topics}
}

func (b *Broker) describeGroups(r *request) object {
	all := []any{}
	for asked := range r.Body.Get("groups").Elements() {
		id := asked.Text()
		g := b.group(id)
		if b.groups[id] == nil || g.kind != classicGroup {
			dead := object{"groupId": id, "groupState": "Dead"}
			if r.Version >= 6 { // KIP-1043
				dead["errorCode"], dead["errorMessage"] = "GROUP_ID_NOT_FOUND", "there is no group "+id
			}
			all = append(all, dead)
			continue
		}
		members := []any{}
		for _, m := range g.members {
			members = append(members, object{"memberId": m.id, "groupInstanceId": m.instance, "clientId": m.client, "clientHost": m.host,
				"memberAssignment": m.assignment, "memberMetadata": m.metadata(g.protocol)})
		}
		described := object{"groupId": id, "groupState": g.state(), "protocolType": g.protocolType, "members": members}
		described["authorizedOperations"] = r.operations("includeAuthorizedOperations", groupOperations)
		if len(members) > 0 {
			described["protocolData"] = g.protocol
		}
		all = append(all, described)
	}
	return object{"groups": all}
}

func (b *Broker) listGroups(r *request) object {
	passes := func(filter, value string) bool {
		for wanted := range r.Body.Get(filter).Elements() {
			if strings.EqualFold(wanted.Text(), value) {
				return true
			}
		}
		return r.Body.Get(filter).Len() == 0
	}
	all := []any{}
	for _, id := range slices.Sorted(maps.Keys(b.groups)) {
		g := b.group(id)
		if kind := cmp.Or(g.kind, "classic"); passes("typesFilter", kind) && passes("statesFilter", g.state()) {
			all = append(all, object{"groupId": id, "protocolType": g.protocolType, "groupState": g.state(), "groupType": kind})
		}
	}
	return object{"groups": all}
}

func (b *Broker) deleteGroups(r *request) object {
	all, seen := []any{}, map[string]bool{}
	for asked := range r.Body.Get("groupsNames").Elements() {
		id := asked.Text()
		if seen[id] {
			continue
		}
		seen[id] = true
		result := object{"groupId": id}
		switch g := b.group(id); {
		case b.groups[id] == nil:
			result["errorCode"] = "GROUP_ID_NOT_FOUND"
		case len(g.members) > 0:
			result["errorCode"] = "NON_EMPTY_GROUP"
		default:
			delete(b.groups, id)
		}
		all = append(all, result)
	}
	return object{"results": all}
}
