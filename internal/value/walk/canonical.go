package walk

import (
	"slices"
	"strings"
)

// Canonical returns one spelling for all texts of valid JSON that have the same value: without white space, with the members of
// objects sorted by name, and otherwise as Normal returns it.
func Canonical(text []byte) []byte {
	exact, _ := Normal(appendSorted(nil, new(Scan(text, 0))))
	return exact
}

func appendSorted(dst []byte, n *Node) []byte {
	start, isObject := len(dst), n.Kind() == "object"
	if !isObject && n.Kind() != "array" {
		return append(dst, n.Text...)
	}
	slices.SortStableFunc(n.Inner, func(a, b Node) int { return strings.Compare(a.Name, b.Name) }) // elements have no names
	for i := range n.Inner {
		if isObject {
			dst = append(dst, Member(n.Inner[i].Name)...)
		} else {
			dst = append(dst, ',')
		}
		dst = appendSorted(dst, &n.Inner[i])
	}
	return Enclose(dst, start, n.Text[0], n.Text[len(n.Text)-1])
}
