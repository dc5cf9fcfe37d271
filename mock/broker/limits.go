package broker

// Limits of what clients can create, so that no sequence of requests exhausts the
// memory.
const (
	maxPartitions = 20_000
	maxGroups     = 256 << 20 // bytes of groups and transactions, estimated
	maxSettings   = 16 << 20  // bytes of settings, access rules, quotas and users, estimated
	maxDeleted    = 1000      // names of deleted topics
)

// MaxPartitions is the number of partitions that one topic of Options, or all created ones, can have.
const MaxPartitions = maxPartitions

// limitLogs deletes batches of the largest logs while all logs together are too large.
func (b *Broker) limitLogs() {
	for {
		total, largest := 0, &partition{}
		for _, t := range b.order {
			for _, p := range t.partitions {
				total += p.bytes
				if p.bytes > largest.bytes {
					largest = p
				}
			}
		}
		if total <= b.opts.MaxLogs {
			return
		}
		for excess := total - b.opts.MaxLogs; excess > 0 && len(largest.batches) > 0; {
			excess -= len(largest.batches[0].data)
			largest.drop()
		}
	}
}

// limitGroups forgets all groups and transactions if they are too large. Adding up their
// sizes takes time, so it waits until clients have sent enough to change the result.
func (b *Broker) limitGroups() {
	const entry = 200 // bytes of a struct in a map
	if b.received < maxGroups/16 {
		return
	}
	b.received = 0
	size := 0
	offsets := func(all map[topicPartition]commit) {
		for _, c := range all {
			metadata, _ := c.metadata.(string)
			size += entry + len(metadata)
		}
	}
	for id, g := range b.groups {
		size += 2*entry + len(id) + entry*len(g.owners)
		offsets(g.offsets)
		for _, id := range g.pending {
			size += len(id)
		}
		for _, q := range g.queues {
			size += entry + entry/3*len(q.records)
		}
		for id, s := range g.sessions {
			size += len(id) + entry*(1+len(s.partitions))
		}
		for _, m := range g.members {
			size += entry*(1+len(m.assigned)+len(m.revoked)) + len(m.id) + len(m.assignment)
			rack, _ := m.rack.(string)
			size += len(rack)
			for _, name := range m.topics {
				size += entry + len(name)
			}
			for _, p := range m.protocols {
				size += len(p.name) + len(p.metadata)
			}
		}
	}
	for id, x := range b.transactions {
		size += entry + len(id) + entry*len(x.partitions)
		for _, all := range x.offsets {
			size += entry
			offsets(all)
		}
	}
	if size > maxGroups {
		for _, x := range b.transactions {
			b.end(x, aborted)
		}
		clear(b.groups)
		clear(b.transactions)
		b.notify()
	}
}

// The defaults of Options.MaxLog and Options.MaxLogs.
const (
	defaultLog  = 64 << 20
	defaultLogs = 512 << 20
)
