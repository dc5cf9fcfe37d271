package bounded

import (
	"container/list"
	"math"
)

// Map is a map that evicts the entry that was unused for longest when it is full. It is not
// safe for concurrent use.
type Map[K comparable, V any] struct {
	// Evicted is the number of entries that were evicted.
	Evicted int
	byKey   map[K]*weighed[K, V]
	// order has the entries, and ends with the last used one. A generic list would be compiled for each of the
	// many types of maps.
	order   list.List
	lastKey K // traffic mostly asks for the same key several times
	last    *V

	bytes, maxBytes int // see Weigh

	size    int
	crowded bool           // it was half full when At last added a key
	near    []hinted[K, V] // nil before the first call of Near
	changes int            // removed or replaced values
}

// weighed is an entry with its size in bytes.
type weighed[K comparable, V any] struct {
	key   K
	value *V
	bytes int
	place *list.Element
}

// hinted is the last result of Near for a hint, as of a number of changes.
type hinted[K comparable, V any] struct {
	key     K
	value   *V
	changes int
}

// New returns a Map for a positive number of entries.
func New[K comparable, V any](size int) *Map[K, V] { return NewWeighed[K, V](size, math.MaxInt) }

// NewWeighed is like New, but also limits the sum of the bytes that Weigh sets.
func NewWeighed[K comparable, V any](size, bytes int) *Map[K, V] {
	return &Map[K, V]{size: size, maxBytes: bytes, byKey: map[K]*weighed[K, V]{}}
}

// Weigh sets the bytes of the entry with a key, and evicts others until all fit.
func (m *Map[K, V]) Weigh(key K, bytes int) {
	if w := m.byKey[key]; w != nil {
		m.bytes += bytes - w.bytes
		w.bytes = bytes
		m.order.MoveToBack(w.place)
		m.evict()
	}
}

// evict removes entries until the others fit, but never the last one.
func (m *Map[K, V]) evict() {
	for m.Len() > 1 && (m.Len() > m.size || m.bytes > m.maxBytes) {
		m.Delete(m.entry(m.order.Front()).key)
		m.Evicted++
	}
}

func (*Map[K, V]) entry(place *list.Element) *weighed[K, V] {
	w, _ := place.Value.(*weighed[K, V])
	return w
}

// Get returns the value of a key, or nil.
func (m *Map[K, V]) Get(key K) *V {
	if m.last != nil && m.lastKey == key {
		return m.last
	}
	w := m.byKey[key]
	if w == nil {
		return nil
	}
	m.order.MoveToBack(w.place)
	m.lastKey, m.last = key, w.value
	return w.value
}

// Peek is like Get, but does not count as a use.
func (m *Map[K, V]) Peek(key K) *V {
	if w := m.byKey[key]; w != nil {
		return w.value
	}
	return nil
}

// At returns the value of a key. If there is none, it adds the zero value.
func (m *Map[K, V]) At(key K) (v *V, added bool) {
	if v = m.Get(key); v != nil {
		return v, false
	}
	v, m.crowded = new(V), m.Len() >= m.size/2
	m.Put(key, v)
	return v, true
}

// Near is like At, but several times as fast if the last call with the same hint had the same key. That
// does not count as a use while the map is at most half full.
func (m *Map[K, V]) Near(hint int, key K) (v *V, added bool) {
	if m.near == nil {
		m.near = make([]hinted[K, V], hints)
	}
	h := &m.near[uint(hint)%hints]
	if h.key == key && h.value != nil && h.changes == m.changes && !m.crowded {
		return h.value, false
	}
	h.value, added = m.At(key)
	h.key, h.changes = key, m.changes
	return h.value, added
}

// Put sets the value of a key. Other keys can have the same one.
func (m *Map[K, V]) Put(key K, v *V) {
	m.Delete(key)
	w := &weighed[K, V]{key: key, value: v}
	m.byKey[key], w.place = w, m.order.PushBack(w)
	m.evict()
	m.lastKey, m.last = key, v
}

// Delete removes a key.
func (m *Map[K, V]) Delete(key K) {
	if w := m.byKey[key]; w != nil {
		delete(m.byKey, key)
		m.order.Remove(w.place)
		m.bytes -= w.bytes
		m.last = nil
		m.changes++
	}
}

// Len returns the number of entries.
func (m *Map[K, V]) Len() int { return len(m.byKey) }

// Keys returns all keys, beginning with the one that was unused for longest.
func (m *Map[K, V]) Keys() []K {
	all := make([]K, 0, m.Len())
	for place := m.order.Front(); place != nil; place = place.Next() {
		all = append(all, m.entry(place).key)
	}
	return all
}

// Values returns all values in the order of Keys.
func (m *Map[K, V]) Values() []*V {
	all := make([]*V, 0, m.Len())
	for place := m.order.Front(); place != nil; place = place.Next() {
		all = append(all, m.entry(place).value)
	}
	return all
}
