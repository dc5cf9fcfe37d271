package broker

import (
	"github.com/kscope/kscope/internal/protocol/batchvector"
)

// addVectors creates a topic for each test vector of batches, and for each set of keys.
func (b *Broker) addVectors() {
	for _, v := range batchvector.Served() {
		b.addLogs(v.Topic(), v)
	}
	for _, s := range batchvector.KeySets() {
		b.addLogs(s.Topic(), s.Logs()...)
		// A topic that is created on demand has too few partitions to show the hash of a producer.
		b.create(batchvector.CopyPrefix+s.Topic(), int(s.Partitions))
	}
}

// addLogs creates a topic with a partition for each log.
func (b *Broker) addLogs(name string, logs ...*batchvector.Vector) {
	t, _ := b.create(name, len(logs))
	if t == nil {
		return // Options.Topics has one with this name
	}
	for i, v := range logs {
		p := t.partitions[i]
		p.vector = v
		p.start, p.next = v.Offsets()
		for e := range v.Entries() {
			p.batches = append(p.batches, batch{e.Bytes, e.LastOffset, e.MaxTimestamp, e.ProducerID})
		}
		p.bytes = len(v.Log)
		for _, a := range v.Aborts() {
			p.aborted = append(p.aborted, abort{a.Producer, a.First, a.Last})
		}
	}
}

// Topic is a copy of the state of a topic.
type Topic struct {
	Name, ID string
	IsVector bool     // Options.Vectors has added it, and clients cannot write to it
	Logs     [][]byte // the batches of each partition
}

// Topics returns all topics in the order of their creation, so that a test can check what clients have written.
func (b *Broker) Topics() (all []Topic) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, t := range b.order {
		copied := Topic{Name: t.name, ID: t.id, IsVector: t.partitions[0].vector != nil}
		for _, p := range t.partitions {
			log := make([]byte, 0, p.bytes)
			for _, batch := range p.batches {
				log = append(log, batch.data...)
			}
			copied.Logs = append(copied.Logs, log)
		}
		all = append(all, copied)
	}
	return all
}

// endAsVector shortens the batches from an offset on, so that the response ends where that of the
// partition's vector does. A fetch that begins after its last complete batch gets the rest.
func (p *partition) endAsVector(offset int64, batches []byte) []byte {
	if p.vector == nil {
		return batches
	}
	for e := range p.vector.Entries() {
		if end := int64(len(p.vector.Data)); e.LastOffset >= offset && e.End() <= end {
			return batches[:min(int64(len(batches)), end-e.Position)]
		}
	}
	return batches
}
