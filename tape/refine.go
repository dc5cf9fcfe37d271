package tape

import (
	"cmp"
	"slices"
)

// summary is the short text of a leaf that Refine has indexed.
type summary struct {
	node int
	text string
}

// Refine returns a copy of t for views, in which some leaves have contents. It is for formats
// that depend on more than the bytes before them, such as the value of a record on its headers.
// The copy is valid until t reads other data.
//
// The leaves are nodes of bytes with a length, in ascending order. For each, read receives its
// index in the list and a Builder for its bytes; it may be called twice. It returns a summary of
// the contents, or reads nothing. An error becomes a finding, as in [Builder.Contain]. Leaves
// with secrets that Redact has replaced are skipped.
func (t *Tape) Refine(leaves []int, read func(b Builder, i int) (summary string)) *Tape {
	r := &Tape{Data: t.Data, Base: t.Base, layouts: slices.Clone(t.layouts), unpacked: t.unpacked}
	r.Nodes = make([]Node, 0, len(t.Nodes)+8*len(leaves))
	f := refiner{from: t, to: r, moved: make([]uint32, len(t.Nodes)+1), numbers: []int{0}}
	next := 0
	for i, n := range t.Nodes {
		f.arrive(i)
		r.Nodes = append(r.Nodes, n)
		if next == len(leaves) || leaves[next] != i {
			continue
		}
		if !t.IsHidden(t.At(i)) {
			f.leaf(i, func(b Builder) string { return read(b, next) })
		}
		next++
	}
	f.arrive(len(t.Nodes))
	f.finish()
	if len(r.summaries) == 0 {
		return t
	}
	return r
}

// Summary returns the text that [Tape.Refine] has stored for a field, and reports whether the
// contents of the field are from Refine.
func (t *Tape) Summary(r Ref) (text string, ok bool) {
	i, ok := slices.BinarySearchFunc(t.summaries, r.Node(), func(s summary, node int) int { return cmp.Compare(s.node, node) })
	if !ok || r.IsPart() {
		return "", false
	}
	return t.summaries[i].text, true
}

type refiner struct {
	from, to *Tape
	moved    []uint32 // new index of each node
	numbers  []int    // new number of each space that has begun
	around   []visit  // the current node and its containers
}

// visit is a node with its index among the elements of its container.
type visit struct{ node, index, elements int }

// arrive prepares the copy of a node.
func (f *refiner) arrive(node int) {
	t, r := f.from, f.to
	f.moved[node] = uint32(len(r.Nodes))
	for len(f.numbers) <= len(t.spaces) && int(t.spaces[len(f.numbers)-1].first) == node {
		s := t.spaces[len(f.numbers)-1]
		r.spaces = append(r.spaces, Space{Data: s.Data, first: f.moved[node], outer: f.numbers[s.outer]})
		f.numbers = append(f.numbers, len(r.spaces))
	}
	if node == len(t.Nodes) {
		return
	}
	for len(f.around) > 0 && node >= int(t.Nodes[f.around[len(f.around)-1].node].Next) {
		f.around = f.around[:len(f.around)-1]
	}
	v := visit{node: node}
	if last := len(f.around) - 1; last >= 0 && t.info(t.Nodes[node].Op).Element {
		v.index = f.around[last].elements
		f.around[last].elements++
	}
	f.around = append(f.around, v)
}

// leaf reads the contents of the node that was copied last.
func (f *refiner) leaf(node int, read func(Builder) string) {
	t, r := f.from, f.to
	contents, _ := t.Bytes(t.At(node))
	end, nodes, findings, spaces, unpacked := int(t.Nodes[node].End), len(r.Nodes), len(r.Findings), len(r.spaces), r.unpacked
	r.current, r.data = f.numbers[t.SpaceOf(node)], t.DataOf(node)
	text := ""
	for {
		r.count, r.pos = nodes, end-len(contents)
		b := Builder{r}
		b.Contain(end, func() {
			if text = read(b); r.count == nodes && r.Err == nil {
				r.pos = end
			}
		})
		if r.count <= cap(r.Nodes) {
			break
		}
		r.Nodes = slices.Grow(r.Nodes[:nodes], r.count)
		r.Findings, r.spaces, r.unpacked = r.Findings[:findings], r.spaces[:spaces], unpacked
	}
	if r.count > nodes {
		r.summaries = append(r.summaries, summary{nodes - 1, text})
	}
	for i := findings; i < len(r.Findings); i++ {
		if err := r.Findings[i].Err; err != nil {
			err.Path = f.path(err.Path)
			r.Findings[i].Text = err.Error()
		}
	}
}

// path returns the path of a value inside the current node.
func (f *refiner) path(inner string) string {
	var p path
	for _, v := range f.around {
		ref := f.from.At(v.node)
		switch {
		case f.from.Info(ref).Element:
			p = p.index(v.index)
		case f.from.named(ref):
			p = f.from.pathOf(ref, p)
		}
	}
	if inner == "" || inner[0] == '[' {
		return string(p) + inner
	}
	return string(p) + "." + inner
}

// finish updates all references to nodes and spaces.
func (f *refiner) finish() {
	t, r := f.from, f.to
	for i, n := range t.Nodes {
		r.Nodes[f.moved[i]].Next = f.moved[n.Next]
	}
	for i, s := range t.spaces {
		r.spaces[f.numbers[i+1]-1].end = f.moved[s.end]
	}
	for _, one := range t.Findings {
		if one.Node >= 0 && one.Node < len(f.moved) {
			one.Node = int(f.moved[one.Node])
		}
		r.Findings = append(r.Findings, one)
	}
	r.Err, r.missing = t.Err, t.missing
	if t.original == nil {
		return
	}
	r.original = &Tape{Data: t.original.Data, spaces: slices.Clone(r.spaces)}
	for i, s := range t.original.spaces {
		r.original.spaces[f.numbers[i+1]-1].Data = s.Data
	}
	for _, s := range t.hidden {
		r.hidden = append(r.hidden, span{f.numbers[s.space], s.off, s.end})
	}
}
