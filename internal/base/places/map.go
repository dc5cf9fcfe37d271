package places

import (
	"iter"
	"maps"
)

// Map maps partitions to values. The values of a topic lie side by side, so that a walk through a large cluster
// stays in the processor's cache, and the garbage collector finds one name for each topic. A nil map can only be read.
type Map[V any] map[page][]slot[V]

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

func pageOf(p Place) (key page, position int) {
	return page{p.Topic, p.Index &^ (pageSize - 1)}, int(p.Index & (pageSize - 1))
}

// Find returns the address of the value of a partition, or nil. The address is valid until the next call of Set.
func (b Map[V]) Find(p Place) *V {
	key, i := pageOf(p)
	slots := b[key]
	if i >= len(slots) || !slots[i].isSet {
		return nil
	}
	return &slots[i].value
}

// Get returns the value of a partition, and whether it has one.
func (b Map[V]) Get(p Place) (none V, ok bool) {
	if v := b.Find(p); v != nil {
		return *v, true
	}
	return none, false
}

// At returns the value of a partition, or the zero value.
func (b Map[V]) At(p Place) V {
	v, _ := b.Get(p)
	return v
}

// Set sets the value of a partition.
func (b Map[V]) Set(p Place, v V) {
	key, i := pageOf(p)
	slots := b[key]
	if i >= len(slots) {
		slots = append(slots, make([]slot[V], i+1-len(slots))...)
		b[key] = slots
	}
	slots[i] = slot[V]{v, true}
}

// Each returns the partitions with the addresses of their values, in no fixed order.
func (b Map[V]) Each() iter.Seq2[Place, *V] {
	return func(yield func(Place, *V) bool) {
		for key, slots := range b {
			for i := range slots {
				if slots[i].isSet && !yield(Place{key.topic, key.first + int32(i)}, &slots[i].value) {
					return
				}
			}
		}
	}
}

// Places returns the partitions that have a value, in no fixed order.
func (b Map[V]) Places() (all []Place) {
	for p := range b.Each() {
		all = append(all, p)
	}
	return all
}

// Reserve makes room for the partitions of a topic, unless it has values.
func (b Map[V]) Reserve(topic string, partitions int) {
	if key := (page{topic: topic}); b[key] == nil {
		b[key] = make([]slot[V], min(partitions, pageSize))
	}
}

// DeleteTopics removes the values of the topics for which a condition holds.
func (b Map[V]) DeleteTopics(holds func(topic string) bool) {
	maps.DeleteFunc(b, func(key page, _ []slot[V]) bool { return holds(key.topic) })
}
