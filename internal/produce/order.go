package produce

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/value/walk"
)

// hasOtherOrder reports whether the text of a record shows that a tool has changed the order in which kscope records prints it.
func (l *line) hasOtherOrder(text []byte) bool {
	var names []string
	o, n := l.Object, walk.Skim(text, 0)
	for _, member := range n.Items() {
		names = append(names, member.Name)
	}
	if l.isWhole() {
		return !slices.IsSorted([]int{slices.Index(names, "topic"), slices.Index(names, "partition"), slices.Index(names, "offset")})
	}
	return slices.IsSorted(names) && (o["checksum"] != nil || o["valueFormat"] != nil && o["offset"] != nil) // a selection has any order
}

var numberAsName = lazy.Compile(`"\d+"\s*:`)

// noteOrder reports JSON without original bytes whose members a tool can have reordered. Its checksum cannot tell that
// from an edit, and does not have the old order.
func (c *encoder) noteOrder(f *field) {
	mayBeSorted := f.line.isReordered || f.sum != "" && numberAsName().Match(f.shown)
	if !mayBeSorted || !f.isText() || walk.Count(f.shown) > walk.MaxTree || !hasOrder(new(walk.Scan(f.shown, 0))) {
		return
	}
	if !f.line.isReordered {
		c.notes.once(f.lineNumber, "the %s has fields with numbers as names, which JavaScript sorts, so it can have other bytes even without an edit", f.label())
	} else {
		c.notes.once(f.lineNumber, "a tool has reordered the fields of the line, so the %s is written in the new order, and can have other bytes "+
			"even without an edit; use one that keeps the order, such as jq without -S", f.label())
	}
}

// hasOrder reports whether JSON has an object with several members.
func hasOrder(n *walk.Node) bool {
	return n.Kind() == "object" && len(n.Inner) > 1 || slices.ContainsFunc(n.Inner, func(inner walk.Node) bool { return hasOrder(&inner) })
}
