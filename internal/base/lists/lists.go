package lists

import (
	"cmp"
	"slices"
)

// GroupBy returns the items with the same key together, in the order of their first ones.
func GroupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	add := func(k K, run []T) {
		i, ok := index[k]
		if !ok {
			i = len(groups)
			index[k] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], run...)
	}
	// Many lists are sorted by their key. A run of equal keys takes one lookup and one allocation.
	var runKey K
	first := 0
	for i, item := range items {
		k := key(item)
		if i > 0 && k != runKey {
			add(runKey, items[first:i])
			first = i
		}
		runKey = k
	}
	if len(items) > 0 {
		add(runKey, items[first:])
	}
	return groups
}

// Where returns the items for which a condition holds.
func Where[T any](items []T, holds func(T) bool) (kept []T) {
	for i, item := range items {
		if !holds(item) {
			continue
		}
		if len(kept) == manyKept && 2*len(kept) > i { // most are kept, and a long slice would grow in many small steps
			kept = slices.Grow(kept, len(items)-i)
		}
		kept = append(kept, item)
	}
	return kept
}

// Without returns the items for which a condition does not hold. If it holds for none, that is the list itself.
func Without[T any](items []T, holds func(T) bool) []T {
	first := slices.IndexFunc(items, holds)
	if first < 0 {
		return items
	}
	rest := Where(items[first+1:], func(item T) bool { return !holds(item) })
	return slices.Concat(items[:first], rest)
}

const manyKept = 256

// Map returns a value for each item.
func Map[T, V any](items []T, of func(T) V) (values []V) {
	values = slices.Grow(values, len(items))
	for _, item := range items {
		values = append(values, of(item))
	}
	return values
}

// Total returns the sum of a value of some items.
func Total[T any, N ~int | ~int64 | ~float64](items []T, of func(T) N) (sum N) {
	for _, item := range items {
		sum += of(item)
	}
	return sum
}

// AppendNew appends the items that a list does not have yet. It is for short lists.
func AppendNew[T comparable](all []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(all, item) {
			all = append(all, item)
		}
	}
	return all
}

// With returns a function with its first argument filled in, for use as a condition or a key.
func With[A, T, V any](a A, f func(A, T) V) func(T) V {
	return func(item T) V { return f(a, item) }
}

// Find returns the first item for which a condition holds, or else the zero value.
func Find[T any](items []T, holds func(T) bool) (none T) {
	if i := slices.IndexFunc(items, holds); i >= 0 {
		return items[i]
	}
	return none
}

// FindLast is like Find, but begins at the end.
func FindLast[T any](items []T, holds func(T) bool) (none T) {
	for _, item := range slices.Backward(items) {
		if holds(item) {
			return item
		}
	}
	return none
}

// Flat returns the values of all items in one new list.
func Flat[T, V any](items []T, of func(T) []V) (values []V) {
	for _, item := range items {
		values = append(values, of(item)...)
	}
	return values
}

// Distinct returns the different items in a new, sorted list.
func Distinct[T cmp.Ordered](items []T) []T {
	sorted := slices.Clone(items)
	slices.Sort(sorted)
	return slices.Compact(sorted)
}

// Set returns a map that is true for each item. It is never nil.
func Set[T comparable](items []T) map[T]bool { return SetOf(items, func(item T) T { return item }) }

// SetOf returns a map that is true for the key of each item. It is never nil.
func SetOf[T any, K comparable](items []T, key func(T) K) map[K]bool {
	set := map[K]bool{}
	for _, item := range items {
		set[key(item)] = true
	}
	return set
}

// ByKey returns a map with the last item for each key. It is never nil.
func ByKey[T any, K comparable](items []T, key func(T) K) map[K]T {
	last := map[K]T{}
	for _, item := range items {
		last[key(item)] = item
	}
	return last
}

// IndexBy returns a map with all items for each key, in their order. It is never nil.
func IndexBy[T any, K comparable](items []T, key func(T) K) map[K][]T {
	all := map[K][]T{}
	for _, same := range GroupBy(items, key) {
		all[key(same[0])] = same
	}
	return all
}

// Split returns the items for which a condition holds, and the others. It tests each item once, in their order.
func Split[T any](items []T, holds func(T) bool) (kept, others []T) {
	for _, item := range items {
		if holds(item) {
			kept = append(kept, item)
		} else {
			others = append(others, item)
		}
	}
	return kept, others
}

// Or returns a list itself, or another one if it is empty.
func Or[T any](items, fallback []T) []T {
	if len(items) == 0 {
		return fallback
	}
	return items
}
