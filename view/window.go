package view

import (
	"io"
	"iter"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// GridRows writes the rows from up to to (exclusive) of a byte space's grid in
// HTML, without the column heads. A row has 16 bytes.
func GridRows(w io.Writer, d *Doc, space, from, to int) error {
	p := newPen(w, htmlText)
	g := newGridPrinter(p, d.Tape, space)
	g.first = from * rowLen
	g.style = stylePlain
	last := min(to*rowLen, len(g.data))
	leavesIn(d.Tape, space, openerOf(d.Tape, space), g.first, last, func(off, end int, l layout.Layer) {
		g.leaf(off, end, last, l)
	})
	if last > g.first {
		g.ascii(last)
	}
	return p.close(nil)
}

// openerOf returns the node from which a byte space was unpacked, or 0 for the
// input.
func openerOf(t *tape.Tape, space int) int {
	for number, node := range t.Openers() {
		if number == space {
			return node
		}
	}
	return 0
}

// Outline writes ranges of lines of a tree. It remembers the number of lines of
// large items and skips those outside the range, so that the cost depends on the
// range and not on the tree. It is not safe for concurrent use.
type Outline struct {
	doc   *Doc
	opt   Options
	lines map[int]int // of the contents of nodes
}

// NewOutline returns the outline of a document's tree.
func NewOutline(d *Doc, o Options) *Outline { return &Outline{d, o, map[int]int{}} }

// Write writes the lines from up to to (exclusive) of the tree in HTML, and returns
// the number of lines of the whole tree.
func (x *Outline) Write(w io.Writer, from, to int) (total int, err error) {
	p := newPen(w, htmlText)
	rows := newRowPrinter(p, x.doc, x.opt)
	out := &window{out: rows, from: from, to: to, lines: x.lines}
	if err := walk(x.doc, x.opt, out); err != nil {
		return 0, p.close(err)
	}
	for _, text := range failureRows(x.doc.Tape.Err, x.opt) {
		if out.next() {
			rows.remark(nil, styleError, text)
		}
	}
	return out.at, p.close(nil)
}

// Inside returns the number of lines that follow a line and belong to its item: its findings and its contents.
// It ignores Options.Limit.
func (x *Outline) Inside(l Line) int {
	if l.Ref.IsPart() {
		return 0
	}
	w, node := newWalker(x.doc, x.opt, nil), l.Ref.Node()
	return len(w.findingsAt(node, node+1)) + w.lines(node)
}

// window is a printer that passes a range of lines to another one.
type window struct {
	out          printer
	from, to, at int         // at is the next line
	lines        map[int]int // of the contents of nodes
}

// next counts a line and reports whether it is in the range.
func (w *window) next() bool {
	w.at++
	return w.from < w.at && w.at <= w.to
}

// minRemembered is the number of lines from which on remembering it saves time.
const minRemembered = 32

// skip skips the contents of a node if they are outside the range, and reports
// whether it did. count returns their number of lines.
func (w *window) skip(node int, count func(node int) int) bool {
	if w.from <= w.at && w.at < w.to {
		return false // the first line is in the range, so there is no need to count
	}
	n, known := w.lines[node]
	if !known {
		if n = count(node); n >= minRemembered {
			w.lines[node] = n
		}
	}
	if w.at < w.to && w.from < w.at+n {
		return false
	}
	w.at += n
	return true
}

func (w *window) item(it *item) {
	if w.next() {
		w.out.item(it)
	}
}

func (w *window) finding(lead []byte, f tape.Finding) {
	if w.next() {
		w.out.finding(lead, f)
	}
}

func (w *window) gap(lead []byte, n int) {
	if w.next() {
		w.out.gap(lead, n)
	}
}

// Line describes a line of a tree that shows an item.
type Line struct {
	Number   int // from 0 on
	Ref      tape.Ref
	Space    int // byte space of Off and End
	Off, End int
	Leaf     bool   // the item has no contents in its byte space
	Path     []byte // as in Nodes; valid until the next line
}

// Lines yields the lines of a tree that show items, in order.
func Lines(d *Doc, o Options) iter.Seq[Line] {
	return func(yield func(Line) bool) {
		_ = walk(d, o, &lister{tape: d.Tape, yield: yield}) // a path that selects nothing has no lines
	}
}

// lister is a printer that yields lines.
type lister struct {
	tape  *tape.Tape
	yield func(Line) bool
	at    int // the next line
	path  []byte
	ended bool
}

func (l *lister) item(it *item) {
	l.path = it.path.AppendText(l.path[:0])
	if !l.ended {
		isLeaf := !it.children || it.opens != 0 && !isFramed(l.tape, it)
		l.ended = !l.yield(Line{l.at, it.ref, it.space, it.off, it.end, isLeaf, l.path})
	}
	l.at++
}

func (l *lister) finding([]byte, tape.Finding) { l.at++ }

func (l *lister) gap([]byte, int) { l.at++ }
