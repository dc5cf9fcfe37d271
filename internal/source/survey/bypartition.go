package survey

import "iter"

// byPartition maps partitions to values. The values of a topic lie side by side, so that a walk through a large cluster
// stays in the processor's cache, and the garbage collector finds one name for each topic. A nil map can only be read.
type byPartition[V any] map[page][]slot[V]

// page identifies up to pageSize partitions of a topic. Pages keep an absurd index in a response from taking much memory.
type page struct {
	topic string
	first int32
}

const pageSize = 256

type slot[V any] struct {
	value V
	isSet bool
}

func pageOf(p partition) (key page, position int) {
	return page{p.topic, p.index &^ (pageSize - 1)}, int(p.index & (pageSize - 1))
}

// find returns the address of the value of a partition, or nil. The address is valid until the next call of set.
func (b byPartition[V]) find(p partition) *V {
	key, i := pageOf(p)
	slots := b[key]
	if i >= len(slots) || !slots[i].isSet {
		return nil
	}
	return &slots[i].value
}

// get returns the value of a partition, and whether it has one.
func (b byPartition[V]) get(p partition) (none V, ok bool) {
	if v := b.find(p); v != nil {
		return *v, true
	}
	return none, false
}

// at returns the value of a partition, or the zero value.
func (b byPartition[V]) at(p partition) V {
	v, _ := b.get(p)
	return v
}

func (b byPartition[V]) set(p partition, v V) {
	key, i := pageOf(p)
	slots := b[key]
	if i >= len(slots) {
		slots = append(slots, make([]slot[V], i+1-len(slots))...)
		b[key] = slots
	}
	slots[i] = slot[V]{v, true}
}

// all returns the partitions with their values, in no fixed order.
func (b byPartition[V]) all() iter.Seq2[partition, V] {
	return func(yield func(partition, V) bool) {
		for key, slots := range b {
			for i := range slots {
				if slots[i].isSet && !yield(partition{key.topic, key.first + int32(i)}, slots[i].value) {
					return
				}
			}
		}
	}
}

// partitions returns the partitions that have a value, in no fixed order.
func (b byPartition[V]) partitions() (all []partition) {
	for p := range b.all() {
		all = append(all, p)
	}
	return all
}

// roomFor returns an empty map with room for the partitions of the examined topics.
func roomFor[V any](s *survey) byPartition[V] {
	b := byPartition[V]{}
	for topic, list := range s.topics {
		if s.isExamined(topic) {
			b[page{topic: topic}] = make([]slot[V], min(len(list), pageSize))
		}
	}
	return b
}
