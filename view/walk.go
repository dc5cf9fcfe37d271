package view

import (
	"sort"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/match"
	"github.com/kscope/kscope/tape"
)

// All views use the same walker, which visits a tape in wire order and passes each
// item to a printer. Its recursion follows the nesting of layouts, which is
// bounded, so that no input can exhaust the stack.

// item is anything on the wire that has a line in a tree.
type item struct {
	ref      tape.Ref
	op       layout.Op
	info     *layout.Info
	off, end int
	base     int  // of the tape: off+base is the offset in the file
	space    int  // byte space of off and end
	opens    int  // byte space that was unpacked from the item, else 0
	index    int  // among the elements of its container
	root     bool // outermost struct of its layout, but not an element
	tagged   bool // value of a known tagged field
	children bool
	isPiece  bool // of the framing of its container, whose ref it has
	chosen   bool // selected by Options.Path
	last     bool // in its container
	odd      tape.TagRemark
	outer    *item      // its container, or nil
	path     match.Path // including its own step
	lead     []byte     // indentation in a tree
}

// printer writes the items that a walker visits.
type printer interface {
	// item writes an item. Its contents follow.
	item(it *item)
	// finding writes a remark on the previous item. lead is the indentation.
	finding(lead []byte, f tape.Finding)
	// gap writes that n elements are left out.
	gap(lead []byte, n int)
}

// walker visits the items of a tape.
type walker struct {
	doc    *Doc
	t      *tape.Tape
	limit  int
	out    printer
	sel    *selector // nil when everything is shown
	found  []tape.Finding
	path   match.Path
	inJSON []string // names of the path's steps in JSON, "" if they are the same
	lead   []byte
	chosen bool    // inside a selected item
	window *window // nil if contents cannot be skipped
}

// walk shows a document, or the part of it that the options select. A path that selects
// nothing from the body on can begin at any depth.
func walk(d *Doc, o Options, out printer) error {
	w := newWalker(d, o, out)
	if o.Path == "" {
		if o.Limit <= 0 {
			w.window, _ = out.(*window)
		}
		w.all()
		return nil
	}
	path, err := match.ParsePath(o.Path)
	if err != nil {
		return err
	}
	w.sel = &selector{path: path}
	w.all()
	if w.sel.matched > 0 {
		return nil
	}
	err = w.sel.missing()
	w = newWalker(d, o, out)
	w.sel = &selector{path: path, deep: true}
	w.all()
	if w.sel.matched > 0 {
		return nil
	}
	return err
}

func newWalker(d *Doc, o Options, out printer) *walker {
	return &walker{doc: d, t: d.Tape, limit: o.Limit, out: out, found: findings(d)}
}

// all visits the whole tape.
func (w *walker) all() {
	elements := w.doc.First
	for r := range w.t.Roots() {
		it := newItem(w.t, r, nil, elements)
		if it.info.Element {
			elements++
		}
		it.last = true
		w.visit(&it, true)
	}
}

func newItem(t *tape.Tape, r tape.Ref, outer *item, index int) item {
	it := item{ref: r, op: t.Op(r), info: t.Info(r), outer: outer, index: index, children: t.HasChildren(r)}
	it.off, it.end = t.Span(r)
	if outer != nil {
		it.space = outer.space
		if outer.opens != 0 && !r.IsPart() {
			it.space = outer.opens
		}
	}
	if it.space == 0 {
		it.base = t.Base
	}
	if it.children {
		if number, ok := t.Opens(r.Node()); ok {
			it.opens = number
		}
	}
	_, op := t.Layout(r)
	it.root = op == 0 && !r.IsPart() && !it.info.Element && it.op.Kind.IsStruct()
	return it
}

// visit shows an item and its contents, or searches them for selected items. In
// paths, tagged fields are next to other fields, without the section around them.
func (w *walker) visit(it *item, root bool) {
	depth, lead := len(w.path), len(w.lead)
	if it.op.Kind == layout.Tagged && depth > 0 {
		section, name := w.path[depth-1], w.inJSON[depth-1]
		w.path, w.inJSON = w.path[:depth-1], w.inJSON[:depth-1]
		defer func() { w.path, w.inJSON = append(w.path[:depth-1], section), append(w.inJSON[:depth-1], name) }()
	}
	if s, ok := stepTo(it); ok {
		w.path, w.inJSON = append(w.path, s), append(w.inJSON, w.nameInJSON(it))
	}
	switch w.judge(it) {
	case selected:
		w.chosen, it.chosen = true, true
		w.show(it, true)
		w.inner(it)
		w.chosen = false
	case inside:
		w.show(it, root)
		w.inner(it)
	case above:
		w.contents(it)
	}
	w.path, w.inJSON, w.lead = w.path[:depth], w.inJSON[:depth], w.lead[:lead]
}

// inner visits the contents of an item that is shown, unless they are outside the
// window.
func (w *walker) inner(it *item) {
	if w.window == nil || !it.children || !w.window.skip(it.ref.Node(), w.lines) {
		w.contents(it)
	}
}

// lines returns the number of lines of a node's contents: one for each item and
// each finding.
func (w *walker) lines(node int) int {
	return w.t.Within(w.t.At(node)) + w.countPieces(node) + len(w.findingsAt(node+1, int(w.t.Nodes[node].Next)))
}

// judge returns where an item is, relative to the selection.
func (w *walker) judge(it *item) relation {
	if w.sel == nil || w.chosen {
		return inside
	}
	v := w.sel.compare(w.path, w.inJSON, it)
	if v == elsewhere && it.op.Kind == layout.Tags && it.children {
		return above
	}
	return v
}

// show writes an item and its findings, and sets w.lead for its contents.
func (w *walker) show(it *item, root bool) {
	outer := len(w.lead)
	if !root {
		w.lead = append(w.lead, branch...)
	}
	it.path, it.lead = w.path, w.lead
	w.out.item(it)
	switch {
	case root:
	case it.last:
		w.lead = append(w.lead[:outer], blank...)
	default:
		w.lead = append(w.lead[:outer], bar...)
	}
	if it.ref.IsPart() || it.isPiece {
		return
	}
	for _, f := range w.findingsAt(it.ref.Node(), it.ref.Node()+1) {
		w.out.finding(w.lead, f)
	}
}

const (
	branch = "+-- "
	bar    = "|   "
	blank  = "    "
)

// findingsAt returns the findings on the nodes from one index up to another.
func (w *walker) findingsAt(from, to int) []tape.Finding {
	if len(w.found) == 0 {
		return nil
	}
	i := sort.Search(len(w.found), func(i int) bool { return w.found[i].Node >= from })
	j := i
	for j < len(w.found) && w.found[j].Node < to {
		j++
	}
	return w.found[i:j]
}

// contents visits the contents of a container. It visits each item only when the
// next one is known, because the last item is drawn in another way.
func (w *walker) contents(it *item) {
	if !it.children {
		return
	}
	w.pieces(it)
	first, after := w.cut(it)
	tagged := it.op.Kind == layout.Tagged && it.info.Field != nil
	var held item
	have, left, elements, before := false, 0, 0, -1
	for r := range w.t.Children(it.ref) {
		next := newItem(w.t, r, it, elements)
		next.tagged = tagged && !r.IsPart()
		if next.op.Kind == layout.Tagged {
			before, next.odd = w.t.CheckTag(r.Node(), before)
		}
		if repeats(&next) {
			elements++
			if i := elements - 1; i >= first && i < after && !w.marked(r) {
				left++
				continue
			}
		}
		if have {
			w.visit(&held, false)
		}
		if left > 0 {
			w.gap(left)
			left = 0
		}
		held, have = next, true
	}
	held.last = left == 0
	if have {
		w.visit(&held, false)
	}
	if left > 0 {
		w.gap(left)
	}
}

func (w *walker) gap(n int) {
	outer := len(w.lead)
	w.lead = append(w.lead, branch...)
	w.out.gap(w.lead, n)
	w.lead = w.lead[:outer]
}

// repeats reports whether an item is an element or a tagged field, of which a
// container can have any number.
func repeats(it *item) bool { return it.info.Element || it.op.Kind == layout.Tagged }

// cut returns the range of elements that are left out of a container.
func (w *walker) cut(it *item) (first, after int) {
	if w.limit <= 0 || w.sel != nil && !w.chosen {
		return 0, 0
	}
	n := 0
	for r := range w.t.Children(it.ref) {
		if w.t.Info(r).Element || w.t.Op(r).Kind == layout.Tagged {
			n++
		}
	}
	if n <= w.limit {
		return 0, 0
	}
	return (w.limit + 1) / 2, n - w.limit/2
}

// marked reports whether an element or its contents have findings or the focus.
func (w *walker) marked(r tape.Ref) bool {
	if r.IsPart() {
		return false
	}
	from, to := r.Node(), int(w.t.Nodes[r.Node()].Next)
	hasFocus := w.doc.Focus > 0 && from <= w.doc.Focus && w.doc.Focus < to
	return hasFocus || len(w.findingsAt(from, to)) > 0
}
