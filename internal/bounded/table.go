package bounded

import (
	"cmp"
	"slices"
)

// Entry is embedded in the values of a Table, and in others that a Meter must count only once.
type Entry struct {
	used  int64  // see Budget.clock
	round uint32 // of the last Claim
	kept  bool
}

// Kept reports whether a table has the value. Others can still point to one that was evicted.
func (e *Entry) Kept() bool { return e.kept }

func (e *Entry) state() *Entry { return e }

// Stored is a pointer to a struct that embeds Entry.
type Stored[V any] interface {
	*V
	// state comes with Entry.
	state() *Entry
}

// Kind describes the values of a Table.
type Kind[P any] struct {
	// Name is the noun in the plural under which evictions are counted; "" for a sample, which need
	// not be complete.
	Name string
	// Measure adds a value with all that it points to.
	Measure func(*Meter, P)
	// Shorten drops the older part of the histories of a value. It may be nil.
	Shorten func(P)
	// Release lets go of what an evicted value points to. It may be nil.
	Release func(P)
}

// Table is a map within a Budget.
type Table[K comparable, V any, P Stored[V]] struct {
	budget *Budget
	kind   Kind[P]
	byKey  map[K]P // can have values that are no longer kept
	order  []P     // the same
	kept   int
	near   []found[K, P] // nil before the first call of Near
}

// found is the last result of Table.Near for a hint.
type found[K comparable, P any] struct {
	key   K
	value P
	entry *Entry // of the value; generic code would need an indirect call for it
}

// NewTable adds an empty Table to a Budget.
func NewTable[K comparable, V any, P Stored[V]](b *Budget, kind Kind[P]) *Table[K, V, P] {
	t := &Table[K, V, P]{budget: b, kind: kind, byKey: map[K]P{}}
	b.Include(Part{t.measure, t.Shrink})
	return t
}

// Peek returns the value of a key, or nil. That does not count as a use.
func (t *Table[K, V, P]) Peek(key K) P {
	if v := t.byKey[key]; v != nil && v.state().kept {
		return v
	}
	return nil
}

// At returns the value of a key. If there is none, it adds the zero value, and charges it with the bytes
// of its names. If the step has added too much already, that value is evicted at once.
func (t *Table[K, V, P]) At(key K, names int) (v P, added bool) {
	b := t.budget
	if v = t.Peek(key); v != nil {
		b.Use(v.state())
		return v, false
	}
	v = new(V)
	size := 2*(SizeOf[K]()+SizeOf[V]()) + names
	b.Charge(size)
	b.fresh += size / 2
	if b.fresh > b.Limit/2 {
		t.count(1)
		return v, true
	}
	*v.state() = Entry{used: b.clock, kept: true}
	t.byKey[key], t.order = v, append(t.order, v)
	t.kept++
	return v, true
}

// hints is the number of results that Near keeps. They are in a slice, since Go checks a pointer to an array by reading its first bytes.
const hints = 1 << 10

// Near is like At, but several times as fast if the last call with the same hint had the same key.
func (t *Table[K, V, P]) Near(hint int, key K, names int) (v P, added bool) {
	if t.near == nil {
		t.near = make([]found[K, P], hints)
	}
	h := &t.near[uint(hint)%hints]
	if h.key == key && h.entry != nil && h.entry.kept {
		t.budget.Use(h.entry)
		return h.value, false
	}
	v, added = t.At(key, names)
	*h = found[K, P]{key, v, v.state()}
	return v, added
}

// Alias gives a value of the table a further key. The value that had this key is removed.
func (t *Table[K, V, P]) Alias(key K, v P) {
	if old := t.Peek(key); old != nil && old != v {
		t.Remove(old)
	}
	t.byKey[key] = v
}

// Remove removes a value that is no longer needed.
func (t *Table[K, V, P]) Remove(v P) {
	t.remove(v)
	if len(t.order) > 2*t.kept+hints {
		t.compact()
	}
}

// Evict removes the values for which a condition holds, and counts them as dropped.
func (t *Table[K, V, P]) Evict(holds func(P) bool) {
	before := t.kept
	for _, v := range t.order {
		if v.state().kept && holds(v) {
			t.remove(v)
		}
	}
	t.count(before - t.kept)
}

// Len returns the number of values.
func (t *Table[K, V, P]) Len() int { return t.kept }

// Values returns a new slice with all values, in the order of their addition.
func (t *Table[K, V, P]) Values() []P {
	all := slices.Clone(t.order)
	if len(all) == t.kept {
		return all
	}
	return slices.DeleteFunc(all, func(v P) bool { return !v.state().kept })
}

func (t *Table[K, V, P]) remove(v P) {
	if !v.state().kept {
		return
	}
	v.state().kept = false
	t.kept--
	if t.kind.Release != nil {
		t.kind.Release(v)
	}
}

func (t *Table[K, V, P]) count(evicted int) {
	if t.kind.Name != "" {
		t.budget.Drop(t.kind.Name, evicted)
	}
}

// compact lets go of removed values. It makes a new map, because one never returns its memory.
func (t *Table[K, V, P]) compact() {
	byKey := make(map[K]P, t.kept)
	for key, v := range t.byKey {
		if v.state().kept {
			byKey[key] = v
		}
	}
	t.byKey, t.order = byKey, slices.Clone(t.Values())
	clear(t.near)
}

func (t *Table[K, V, P]) measure(m *Meter) {
	if len(t.order) > t.kept {
		t.compact()
	}
	Slots(m, t.byKey)
	Slice(m, t.order)
	Slice(m, t.near)
	for _, v := range t.order {
		t.kind.Measure(m, v)
	}
}

// Shrink shortens long histories. Unless that drops much, it also evicts the quarter of the values
// that was unused for longest. It reports whether the table had any.
func (t *Table[K, V, P]) Shrink() bool {
	all, before := t.Values(), t.budget.drops
	quarter := (len(all) + 3) / 4
	if t.kind.Shorten != nil {
		for _, v := range all {
			t.kind.Shorten(v)
		}
	}
	if t.budget.drops-before < quarter {
		slices.SortFunc(all, func(a, b P) int { return cmp.Compare(a.state().used, b.state().used) })
		for _, v := range all[:quarter] {
			t.remove(v)
		}
		t.count(quarter)
	}
	return quarter > 0
}
