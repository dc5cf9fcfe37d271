package bounded

import (
	"math"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// Map is a map that evicts the entry that was unused for longest when it is full. It is not
// safe for concurrent use.
type Map[K comparable, V any] struct {
	// Evicted is the number of entries that were evicted.
	Evicted int
	lru     *simplelru.LRU[K, weighed[V]]
	lastKey K // traffic mostly asks for the same key several times
	last    *V

	bytes, maxBytes int // see Weigh

	size    int
	crowded bool                   // it was half full when At last added a key
	near    *[1 << 10]hinted[K, V] // nil before the first call of Near
	changes int                    // removed or replaced values
}

// weighed is a value with its size in bytes.
type weighed[V any] struct {
	value *V
	bytes int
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
	m := &Map[K, V]{size: size, maxBytes: bytes}
	m.lru, _ = simplelru.NewLRU(max(size, 1), func(_ K, w weighed[V]) { m.bytes -= w.bytes }) // only the size can be invalid
	return m
}

// Weigh sets the bytes of the entry with a key, and evicts others until all fit.
func (m *Map[K, V]) Weigh(key K, bytes int) {
	w, ok := m.lru.Peek(key)
	if !ok {
		return
	}
	m.bytes += bytes - w.bytes
	m.lru.Add(key, weighed[V]{w.value, bytes})
	for m.bytes > m.maxBytes && m.Len() > 1 {
		m.lru.RemoveOldest()
		m.last = nil
		m.Evicted++
		m.changes++
	}
}

// Get returns the value of a key, or nil.
func (m *Map[K, V]) Get(key K) *V {
	if m.last == nil || m.lastKey != key {
		w, _ := m.lru.Get(key)
		m.lastKey, m.last = key, w.value
	}
	return m.last
}

// Peek is like Get, but does not count as a use.
func (m *Map[K, V]) Peek(key K) *V {
	w, _ := m.lru.Peek(key)
	return w.value
}

// At returns the value of a key. If there is none, it adds the zero value.
func (m *Map[K, V]) At(key K) (v *V, added bool) {
	if v = m.Get(key); v != nil {
		return v, false
	}
	m.last, m.crowded = new(V), m.Len() >= m.size/2
	if m.lru.Add(key, weighed[V]{value: m.last}) {
		m.Evicted++
		m.changes++
	}
	return m.last, true
}

// Near is like At, but several times as fast if the last call with the same hint had the same key. That
// does not count as a use while the map is at most half full.
func (m *Map[K, V]) Near(hint int, key K) (v *V, added bool) {
	if m.near == nil {
		m.near = new([len(m.near)]hinted[K, V])
	}
	h := &m.near[uint(hint)%uint(len(m.near))]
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
	if m.lru.Add(key, weighed[V]{value: v}) {
		m.Evicted++
	}
}

// Delete removes a key.
func (m *Map[K, V]) Delete(key K) {
	m.last = nil
	m.changes++
	m.lru.Remove(key)
}

// Len returns the number of entries.
func (m *Map[K, V]) Len() int { return m.lru.Len() }

// Keys returns all keys, beginning with the one that was unused for longest.
func (m *Map[K, V]) Keys() []K { return m.lru.Keys() }

// Values returns all values in the order of Keys.
func (m *Map[K, V]) Values() []*V {
	all := make([]*V, m.Len())
	for i, w := range m.lru.Values() {
		all[i] = w.value
	}
	return all
}
