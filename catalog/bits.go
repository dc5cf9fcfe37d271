package catalog

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/kscope/kscope/schema"
)

// BitGroup describes the bits of a value that have one meaning.
type BitGroup struct {
	Mask  int64
	Label string // "codec"
	Text  string // what the bits say in this value: "gzip"; "" for unused bits
}

// BitGroups returns the labelled bits of a set of flags or operations, from the highest to the
// lowest. The masks cover all 64 bits. It returns nil for other meanings.
func (c *Catalog) BitGroups(m Meaning, value int64) []BitGroup {
	switch m.Kind {
	case FlagsValue:
		return withRest(flagGroups(m, value), BitGroup{Label: "unused"})
	case Operations:
		return c.operationGroups(m, value)
	}
	return nil
}

// withRest sorts groups, and puts one before them with the bits that they leave.
func withRest(groups []BitGroup, rest BitGroup) []BitGroup {
	slices.SortFunc(groups, func(a, b BitGroup) int { return cmp.Compare(uint64(b.Mask), uint64(a.Mask)) })
	rest.Mask = -1
	for _, g := range groups {
		rest.Mask &^= g.Mask
	}
	return append([]BitGroup{rest}, groups...)
}

// flagGroups returns a group for each mask of the flags.
func flagGroups(m Meaning, value int64) []BitGroup {
	var groups []BitGroup
	for _, f := range m.Flags {
		hasMask := func(g BitGroup) bool { return g.Mask == f.Mask }
		if slices.ContainsFunc(groups, hasMask) {
			continue
		}
		if i := slices.IndexFunc(m.Groups, hasMask); i >= 0 {
			groups = append(groups, BitGroup{f.Mask, m.Groups[i].Label, choice(m, m.Groups[i], value)})
			continue
		}
		text := "no"
		if value&f.Mask == f.Bits {
			text = "yes"
		}
		groups = append(groups, BitGroup{f.Mask, f.Name, text})
	}
	return groups
}

// choice returns the name of the number in a group of bits, with the other numbers that it can have.
func choice(m Meaning, group BitGroup, value int64) string {
	shift := bits.TrailingZeros64(uint64(group.Mask))
	chosen := "unknown"
	var others []string
	for _, f := range append([]Flag{{Mask: group.Mask, Name: group.Text}}, m.Flags...) {
		switch {
		case f.Mask != group.Mask:
		case value&f.Mask == f.Bits:
			chosen = f.Name
		default:
			others = append(others, fmt.Sprintf("%d %s", f.Bits>>shift, f.Name))
		}
	}
	return chosen + " (" + strings.Join(others, ", ") + ")"
}

// operationGroups returns a group for each operation that is allowed.
func (c *Catalog) operationGroups(m Meaning, value int64) []BitGroup {
	if name, ok := m.Names[value]; ok {
		return withRest([]BitGroup{{Mask: value, Label: name}}, BitGroup{Label: "no operations"})
	}
	names := c.Meaning("", "Operation", schema.FieldType{Elem: "int8"}).Names
	var groups []BitGroup
	for bit := range int64(32) {
		if value>>bit&1 != 0 {
			groups = append(groups, BitGroup{1 << bit, cmp.Or(names[bit], fmt.Sprintf("operation %d", bit)), "allowed"})
		}
	}
	return withRest(groups, BitGroup{Label: "others", Text: "not allowed"})
}
