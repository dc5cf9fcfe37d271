package broker

import (
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/tape"
)

// reconcile moves a member towards its target, and reports whether its assignment has changed. A consumer
// keeps its epoch until it has given up what it loses, and gets a partition once no other has it. owned is
// what it reports to have, or null.
func (b *Broker) reconcile(g *group, m *member, owned tape.Value) (changed bool) {
	if b.mayOwnAny(owned, m.revoked) {
		return false
	}
	next, epoch := b.target(g, m), int64(g.generation)
	if m.epoch == epoch && maps.Equal(next, m.assigned) && !m.outdated {
		return false
	}
	m.previous = m.epoch
	m.revoked = nil
	if g.kind == consumerGroup {
		lost := m.assigned.without(next)
		if b.mayOwnAny(owned, lost) {
			m.assigned = m.assigned.without(lost)
			m.revoked, m.revokedAt = lost, time.Now()
			return true
		}
		maps.DeleteFunc(next, func(p topicPartition, _ bool) bool { return !m.assigned[p] && g.holds(p) })
	}
	changed = m.outdated || !maps.Equal(next, m.assigned)
	m.advance(epoch, next)
	return changed
}

// advance gives a member an epoch with its partitions.
func (m *member) advance(epoch int64, partitions partitionSet) {
	since := map[topicPartition]int64{}
	for p := range partitions {
		since[p] = epoch
		if m.assigned[p] {
			since[p] = m.since[p]
		}
	}
	m.epoch, m.assigned, m.since = epoch, partitions, since
	m.outdated = false
}

// without returns the partitions that another set lacks.
func (s partitionSet) without(other partitionSet) partitionSet {
	rest := maps.Clone(s)
	maps.DeleteFunc(rest, func(p topicPartition, _ bool) bool { return other[p] })
	return rest
}

// holds reports whether a member may be reading a partition.
func (g *group) holds(p topicPartition) bool {
	return slices.ContainsFunc(g.members, func(m *member) bool { return m.assigned[p] || m.revoked[p] })
}

// mayOwnAny reports whether a heartbeat leaves open that its member has one of some partitions.
func (b *Broker) mayOwnAny(owned tape.Value, set partitionSet) bool {
	if len(set) == 0 {
		return false
	}
	return owned.IsNull() || len(set.without(b.partitionsIn(owned))) < len(set)
}

// partitionsIn returns the existing partitions in the topics of a heartbeat or a commit.
func (b *Broker) partitionsIn(topics tape.Value) partitionSet {
	all := partitionSet{}
	for topic := range topics.Elements() {
		t, _ := b.find(topic)
		for index := range topic.Get("partitions").Elements() {
			if field := index.Get("partitionIndex"); field.Exists() {
				index = field
			}
			if t != nil && index.Int() >= 0 && index.Int() < int64(len(t.partitions)) {
				all[topicPartition{t.name, index.Int()}] = true
			}
		}
	}
	return all
}

// hasMissedEpoch reports whether a heartbeat is that of a member that has only missed the response with its new epoch.
// A consumer has to show that it reads no partition that it has lost.
func (b *Broker) hasMissedEpoch(g *group, m *member, r *request) bool {
	if r.Body.Get("memberEpoch").Int() != m.previous || m.epoch == pauseEpoch {
		return false
	}
	if g.kind == shareGroup {
		return true
	}
	owned := r.Body.Get("topicPartitions")
	return !owned.IsNull() && len(b.partitionsIn(owned).without(m.assigned)) == 0
}

const staleEpoch = "STALE_MEMBER_EPOCH"

// memberEpochs is the version from which OffsetCommit can have the epoch of a member.
const memberEpochs = 9

// checkConsumerCommit is checkSender for a commit in the consumer protocol. An older epoch is valid if the member has
// had all partitions of the commit since then (KIP-1251).
func (b *Broker) checkConsumerCommit(g *group, r *request, epoch int64) (code string) {
	m := g.member(r.Body.Get("memberId").Text())
	switch {
	case m == nil:
		return "UNKNOWN_MEMBER_ID"
	case r.API == "OffsetCommit" && r.Version < memberEpochs:
		return "UNSUPPORTED_VERSION"
	case epoch == m.epoch:
		return ""
	case epoch > m.epoch:
		return staleEpoch
	}
	for p := range b.partitionsIn(r.Body.Get("topics")) {
		if since, isOwned := m.since[p]; !isOwned || epoch < since {
			return staleEpoch
		}
	}
	return ""
}

// checkFetcher returns the name of an error code if the sender of an OffsetFetch claims to be a member of a group with
// the consumer protocol, and is none or has another epoch. asked is the element for the group.
func (g *group) checkFetcher(asked tape.Value) (code string) {
	id, epoch := asked.Get("memberId"), asked.Get("memberEpoch")
	isOutsider := !id.Exists() || id.IsNull() && epoch.Int() < 0
	if g.kind != consumerGroup || isOutsider {
		return ""
	}
	switch m := g.member(id.Text()); {
	case id.IsNull(): // Kafka does not expect an epoch without an id
		return "UNKNOWN_SERVER_ERROR"
	case m == nil:
		return "UNKNOWN_MEMBER_ID"
	case m.epoch != epoch.Int():
		return staleEpoch
	}
	return ""
}
