package broker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Names of Kafka's assignors. The last one is for share groups.
const (
	uniformAssignor = "uniform"
	rangeAssignor   = "range"
	simpleAssignor  = "simple"
)

// assignor returns the assignor that most members have asked for.
func (g *group) assignor() string {
	if g.kind == shareGroup {
		return simpleAssignor
	}
	votes := map[string]int{}
	for _, m := range g.members {
		votes[m.assignor]++
	}
	if votes[rangeAssignor] > votes[uniformAssignor] {
		return rangeAssignor
	}
	return uniformAssignor
}

// subscription is a topic with the members that subscribe to it.
type subscription struct {
	topic   *topic
	members []*member
}

// assign updates the target assignment of a consumer group. A change of what it depends on begins a new epoch.
func (b *Broker) assign(g *group) {
	var all []subscription
	for _, t := range b.order {
		members := slices.DeleteFunc(slices.Clone(g.members), func(m *member) bool { return !m.subscribes(t.name) })
		if len(members) > 0 {
			all = append(all, subscription{t, members})
		}
	}
	if inputs := g.describeInputs(all); inputs != g.inputs {
		g.inputs = inputs
		g.generation++
	}
	switch g.assignor() {
	case rangeAssignor:
		g.owners = assignRanges(all)
	case uniformAssignor:
		g.owners = assignUniformly(all, g.owners)
	}
}

// describeInputs returns a text that changes with the members, their subscriptions, and the topics of these.
func (g *group) describeInputs(all []subscription) string {
	var text strings.Builder
	text.WriteString(g.assignor())
	for _, m := range g.members {
		name := cmp.Or(m.instance, any(m.id)) // a static member returns with another id
		fmt.Fprintf(&text, "%q %q %q", name, slices.Sorted(slices.Values(m.topics)), m.expression)
	}
	for _, s := range all {
		fmt.Fprintln(&text, s.topic.id, len(s.topic.partitions))
	}
	return text.String()
}

// assignRanges gives a member the same partitions of all topics that have the same size and subscribers.
func assignRanges(all []subscription) map[topicPartition]*member {
	owners := map[topicPartition]*member{}
	for _, s := range all {
		for i := range s.topic.partitions {
			owners[topicPartition{s.topic.name, int64(i)}] = s.members[i*len(s.members)/len(s.topic.partitions)]
		}
	}
	return owners
}

// assignUniformly balances the numbers of partitions. A partition keeps its previous owner, unless another subscriber
// has at least two partitions fewer.
func assignUniformly(all []subscription, previous map[topicPartition]*member) map[topicPartition]*member {
	var partitions []topicPartition
	subscribers := map[string][]*member{}
	for _, s := range all {
		subscribers[s.topic.name] = s.members
		for i := range s.topic.partitions {
			partitions = append(partitions, topicPartition{s.topic.name, int64(i)})
		}
	}
	owners := map[topicPartition]*member{}
	load := map[*member]int{}
	give := func(p topicPartition, m *member) {
		owners[p] = m
		load[m]++
	}
	idlest := func(p topicPartition) *member {
		return slices.MinFunc(subscribers[p.topic], func(a, b *member) int { return load[a] - load[b] })
	}
	for _, p := range partitions {
		if slices.Contains(subscribers[p.topic], previous[p]) {
			give(p, previous[p])
		}
	}
	for _, p := range partitions {
		if owners[p] == nil {
			give(p, idlest(p))
		}
	}
	// The busiest members give up partitions first, so that no member loses one partition and gains another.
	held := map[int][]topicPartition{} // by the load at which the owner would give them up
	counts := map[*member]int{}
	for _, p := range partitions {
		counts[owners[p]]++
		held[counts[owners[p]]] = append(held[counts[owners[p]]], p)
	}
	for level := len(held); level > 0; level-- {
		for _, p := range held[level] {
			if taker := idlest(p); load[owners[p]] > load[taker]+1 {
				load[owners[p]]--
				give(p, taker)
			}
		}
	}
	return owners
}

// target returns the partitions that a member should have. Members of share groups get all partitions of their topics.
func (b *Broker) target(g *group, m *member) partitionSet {
	all := partitionSet{}
	for _, t := range b.order {
		if !m.subscribes(t.name) {
			continue
		}
		for i := range t.partitions {
			p := topicPartition{t.name, int64(i)}
			if g.kind == shareGroup || g.owners[p] == m {
				all[p] = true
			}
		}
	}
	return all
}
