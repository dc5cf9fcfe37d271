package signs

// IndexBy returns the items for each key, in their order.
func IndexBy[T any, K comparable](items []T, key func(T) K) map[K][]T {
	all := map[K][]T{}
	for _, item := range items {
		k := key(item)
		all[k] = append(all[k], item)
	}
	return all
}
