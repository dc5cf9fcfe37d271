package places

import (
	"iter"
	"maps"
)

// Map maps partitions to values. The values of a topic lie side by side, so that a walk through a large cluster
// stays in the processor's cache, and the garbage collector finds one name for each topic. A nil map can only be read.
type Map[V any] map[string]pages[V]

// pages are the values of a topic, in parts of up to pageSize. They keep an absurd index in a response from taking much memory.
type pages[V any] struct {
	first   []slot[V]           // most topics have no other one
	further map[int32][]slot[V] // by their first indexes
}

const pageSize = 256

type slot[V any] struct {
	value V
	isSet bool
}

// pageOf returns the first index in the page of a partition, and its position there.
func pageOf(p Place) (first int32, position int) {
	return p.Index &^ (pageSize - 1), int(p.Index & (pageSize - 1))
}

func (all pages[V]) at(first int32) []slot[V] {
	if first == 0 {
		return all.first
	}
	return all.further[first]
}

func (all pages[V]) with(first int32, slots []slot[V]) pages[V] {
	switch {
	case first == 0:
		all.first = slots
	case all.further == nil:
		all.further = map[int32][]slot[V]{first: slots}
	default:
		all.further[first] = slots
	}
	return all
}

// Find returns the address of the value of a partition, or nil. The address is valid until the next call of Set.
func (b Map[V]) Find(p Place) *V {
	first, i := pageOf(p)
	slots := b[p.Topic].at(first)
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
	first, i := pageOf(p)
	slots := b[p.Topic].at(first)
	if i >= len(slots) {
		slots = append(slots, make([]slot[V], i+1-len(slots))...)
		b[p.Topic] = b[p.Topic].with(first, slots)
	}
	slots[i] = slot[V]{v, true}
}

// Each returns the partitions with the addresses of their values, in no fixed order.
func (b Map[V]) Each() iter.Seq2[Place, *V] {
	return func(yield func(Place, *V) bool) {
		for topic, all := range b {
			if !yieldPage(Place{topic, 0}, all.first, yield) {
				return
			}
			for first, slots := range all.further {
				if !yieldPage(Place{topic, first}, slots, yield) {
					return
				}
			}
		}
	}
}

// yieldPage yields the values of the page that begins with a partition, and reports whether to go on.
func yieldPage[V any](first Place, slots []slot[V], yield func(Place, *V) bool) bool {
	for i := range slots {
		if slots[i].isSet && !yield(Place{first.Topic, first.Index + int32(i)}, &slots[i].value) {
			return false
		}
	}
	return true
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
	if all := b[topic]; all.first == nil {
		b[topic] = all.with(0, make([]slot[V], min(partitions, pageSize)))
	}
}

// DeleteTopics removes the values of the topics for which a condition holds.
func (b Map[V]) DeleteTopics(holds func(topic string) bool) {
	maps.DeleteFunc(b, func(topic string, _ pages[V]) bool { return holds(topic) })
}
