package rules

// groupBy returns the items with the same key together, in the order of their first ones.
func groupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, item := range items {
		k := key(item)
		i, ok := index[k]
		if !ok {
			i, index[k], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], item)
	}
	return groups
}

// where returns the items for which a condition holds.
func where[T any](items []T, holds func(T) bool) (kept []T) {
	for _, item := range items {
		if holds(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// each returns a value for each item.
func each[T, V any](items []T, of func(T) V) (values []V) {
	for _, item := range items {
		values = append(values, of(item))
	}
	return values
}

// total returns the sum of a value of some items.
func total[T any, N ~int | ~int64](items []T, of func(T) N) (sum N) {
	for _, item := range items {
		sum += of(item)
	}
	return sum
}
