package sorting

import "sort"

// Stable sorts items in place, keeps equal ones in their order, and returns them.
func Stable[T any](items []T, compare func(a, b T) int) []T {
	sort.SliceStable(items, func(i, j int) bool { return compare(items[i], items[j]) < 0 })
	return items
}
