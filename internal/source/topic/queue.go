package topic

import (
	"maps"
	"slices"
)

// queues has the partitions of a job that no request has at the moment. A response costs only the time for its own partitions.
type queues struct {
	ready map[*broker][]*partition // in their order, for each leader that has any
	turns []*broker                // the keys of ready, beginning with the one that has waited longest
	// waiting are those that have failed, or lack a leader.
	waiting []*partition
}

func (q *queues) isEmpty() bool { return len(q.turns)+len(q.waiting) == 0 }

// push adds a partition to the queue of its leader.
func (q *queues) push(b *broker, p *partition) {
	if q.ready[b] == nil {
		q.turns = append(q.turns, b)
	}
	q.ready[b] = append(q.ready[b], p)
}

// pop removes the first partitions of a broker, or all for a limit of 0. The others wait for its next turn.
func (q *queues) pop(b *broker, most int) []*partition {
	all := q.ready[b]
	q.turns = slices.DeleteFunc(q.turns, func(other *broker) bool { return other == b })
	if most == 0 || len(all) <= most {
		delete(q.ready, b)
		return all
	}
	q.ready[b], q.turns = all[most:], append(q.turns, b)
	return all[:most:most]
}

// all returns the partitions. Those of a broker are in their order.
func (q *queues) all() []*partition {
	return slices.Concat(append(slices.Collect(maps.Values(q.ready)), q.waiting)...)
}

func newQueues() queues { return queues{ready: map[*broker][]*partition{}} }
