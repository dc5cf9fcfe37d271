package bounded

import (
	"cmp"
	"math"
	"slices"
)

// Entry is embedded in the values of a Table. In others, it lets a Meter count them once without a lookup.
type Entry struct {
	used  int64  // see Budget.clock
	round uint32 // of the last measurement that has added it
	kept  bool
}

// Kept reports whether a table has the value. Others can still point to one that was evicted.
func (e *Entry) Kept() bool { return e.kept }

func (e *Entry) state() *Entry { return e }

// stored is a value of a Table.
type stored interface{ state() *Entry }

// entries is the part of a Table that is the same for all types. It decides which values stay.
type entries struct {
	budget  *Budget
	kind    Kind[stored]
	order   []stored // can have values that are no longer kept
	kept    int
	reindex func() // removes their keys
	changes int    // see Table.Changes
	list    any    // the last result of Table.List, until a value comes or goes
}

// admit adds a new value of some bytes, and reports whether it is kept.
func (t *entries) admit(v stored, size int) bool {
	b := t.budget
	b.Charge(size)
	b.fresh += size / 2
	if b.fresh > b.Limit/2 {
		t.count(1)
		return false
	}
	*v.state() = Entry{used: b.clock, kept: true}
	t.order, t.list = append(t.order, v), nil
	t.kept++
	t.changes++
	return true
}

func (t *entries) len() int { return t.kept }

// values returns the values that are kept. The caller must not change the slice.
func (t *entries) values() []stored {
	if len(t.order) == t.kept {
		return t.order
	}
	return slices.DeleteFunc(slices.Clone(t.order), func(v stored) bool { return !v.state().kept })
}

func (t *entries) remove(v stored) {
	t.release(v)
	if len(t.order) > 2*t.kept+hints {
		t.compact()
	}
}

func (t *entries) evict(holds func(stored) bool) {
	before := t.kept
	for _, v := range t.order {
		if v.state().kept && holds(v) {
			t.release(v)
		}
	}
	t.count(before - t.kept)
}

func (t *entries) release(v stored) {
	if !v.state().kept {
		return
	}
	v.state().kept, t.list = false, nil
	t.kept--
	t.changes++
	if t.kind.Release != nil {
		t.kind.Release(v)
	}
}

func (t *entries) count(evicted int) {
	if t.kind.Name != "" {
		t.budget.Drop(t.kind.Name, evicted)
	}
}

// compact lets go of removed values.
func (t *entries) compact() {
	t.order = slices.Clone(t.values())
	t.reindex()
}

// tidy frees the memory that the values do not need.
func (t *entries) tidy() {
	if len(t.order) > t.kept {
		t.compact()
	}
	t.list = nil
}

func (t *entries) shrink() bool {
	all := slices.Clone(t.values())
	quarter := (len(all) + 3) / 4
	if t.shorten() < quarter {
		slices.SortFunc(all, func(a, b stored) int { return cmp.Compare(a.state().used, b.state().used) })
		for _, v := range all[:quarter] {
			t.release(v)
		}
		t.count(quarter)
	}
	return quarter > 0
}

// shorten shortens long histories, and returns the number of things that it has dropped.
func (t *entries) shorten() int {
	before := t.budget.drops
	if t.kind.Shorten != nil {
		for _, v := range t.values() {
			t.kind.Shorten(v)
		}
	}
	return t.budget.drops - before
}

// yield is like shrink for a share of the values. It evicts those that were last used before a step, and then
// the newest ones.
func (t *entries) yield(share float64, idle int64) bool {
	n := int(math.Ceil(share * float64(t.kept)))
	if t.shorten() >= n {
		return n > 0
	}
	rest := t.kept - n
	t.evict(func(v stored) bool { return t.kept > rest && v.state().used < idle })
	t.count(t.kept - rest)
	for i := len(t.order) - 1; t.kept > rest; i-- {
		t.release(t.order[i])
	}
	return true
}
