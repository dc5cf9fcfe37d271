package bounded

import (
	"math"
	"time"
)

// Map is a map that evicts the entry that was unused for longest when it is full. It is not
// safe for concurrent use.
type Map[K comparable, V any] struct {
	// Evicted is the number of entries that were evicted.
	Evicted int

	// Get returns the value of a key, or nil.
	Get func(K) *V
	// Peek is like Get, but does not count as a use.
	Peek func(K) *V
	// At returns the value of a key. If there is none, it adds the zero value.
	At func(K) (v *V, added bool)
	// Near is like At, but several times as fast if the last call with the same hint had the same key. That
	// does not count as a use while the map is at most half full.
	Near func(hint int, key K) (v *V, added bool)
	// Offer is like At, but returns nil instead of evicting an entry that was offered within Patience. Otherwise
	// keys that take turns would evict each other, and none would stay. The caller takes now from the clock of the traffic.
	Offer func(key K, now time.Time) *V
	// Put sets the value of a key. Other keys can have the same one.
	Put func(K, *V)
	// Weigh sets the bytes of the entry with a key, and evicts others until all fit.
	Weigh func(key K, bytes int)
	// Delete removes a key.
	Delete func(K)
	// Len returns the number of entries.
	Len func() int
	// Keys returns all keys, beginning with the one that was unused for longest.
	Keys func() []K
	// Values returns all values in the order of Keys.
	Values func() []*V
}

// pair is an entry of a Map.
type pair[K comparable, V any] struct {
	key   K
	value *V
	place place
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
	q, byKey := newQueue(size, bytes), map[K]*pair[K, V]{}
	m := &Map[K, V]{Len: q.len}
	q.evict = func(v any) {
		m.Delete(as[*pair[K, V]](v).key)
		m.Evicted++
	}
	var last *pair[K, V] // traffic mostly asks for the same key several times
	m.Get = func(key K) *V {
		if last != nil && last.key == key {
			return last.value
		}
		p := byKey[key]
		if p == nil {
			return nil
		}
		q.use(&p.place)
		last = p
		return p.value
	}
	m.Peek = func(key K) *V {
		if p := byKey[key]; p != nil {
			return p.value
		}
		return nil
	}
	m.Put = func(key K, v *V) {
		m.Delete(key)
		p := &pair[K, V]{key: key, value: v}
		byKey[key] = p
		p.place.entry = p
		q.add(&p.place)
		last = p
	}
	m.Weigh = func(key K, bytes int) {
		if p := byKey[key]; p != nil {
			q.weigh(&p.place, bytes)
		}
	}
	m.Delete = func(key K) {
		if p := byKey[key]; p != nil {
			delete(byKey, key)
			q.remove(&p.place)
			last = nil
		}
	}
	m.Offer = func(key K, now time.Time) *V {
		if m.Get(key) == nil && !q.hasRoom(now) {
			return nil
		}
		v, _ := m.At(key)
		last.place.offered = now.UnixNano()
		return v
	}
	derive(m, q)
	return m
}

// derive sets the functions of a Map that need only its others and its order.
func derive[K comparable, V any](m *Map[K, V], q *queue) {
	m.At = func(key K) (*V, bool) {
		if v := m.Get(key); v != nil {
			return v, false
		}
		q.crowded = m.Len() >= q.size/2
		v := new(V)
		m.Put(key, v)
		return v, true
	}
	var near []hinted[K, V] // nil before the first call of Near
	m.Near = func(hint int, key K) (v *V, added bool) {
		if near == nil {
			near = make([]hinted[K, V], hints)
		}
		h := &near[uint(hint)%hints]
		if h.key == key && h.value != nil && h.changes == q.changes && !q.crowded {
			return h.value, false
		}
		h.value, added = m.At(key)
		h.key, h.changes = key, q.changes
		return h.value, added
	}
	m.Keys = func() []K {
		all := make([]K, 0, m.Len())
		for p := q.ring.next; p != &q.ring; p = p.next {
			all = append(all, as[*pair[K, V]](p.entry).key)
		}
		return all
	}
	m.Values = func() []*V {
		all := make([]*V, 0, m.Len())
		for p := q.ring.next; p != &q.ring; p = p.next {
			all = append(all, as[*pair[K, V]](p.entry).value)
		}
		return all
	}
}
