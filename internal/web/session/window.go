package session

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/kscope/kscope/view"
)

// window is a range of grid rows in a byte space and a range of tree lines. The
// second number of a range is exclusive.
type window struct {
	Space int    `json:"space"`
	Rows  [2]int `json:"rows"`
	Lines [2]int `json:"lines"`
	Full  bool   `json:"full"` // do not shorten long values
}

// viewed is the HTML for a window.
type viewed struct {
	Grid  string `json:"grid"`
	Tree  string `json:"tree"`
	Lines int    `json:"lines"` // the number of lines in the whole tree
}

func (e *Engine) view(w *window) (*viewed, error) {
	if e.open == nil {
		return nil, errNotOpen
	}
	return e.open.view(w)
}

func (o *opened) view(w *window) (*viewed, error) {
	if w.Space < 0 || w.Space > len(o.Tape.Spaces()) {
		return nil, in("space", fmt.Errorf("no byte space %d", w.Space))
	}
	var grid, tree bytes.Buffer
	if err := view.GridRows(&grid, o.doc, w.Space, max(0, w.Rows[0]), w.Rows[1]); err != nil {
		return nil, err
	}
	lines, err := o.outline(w.Full).Write(&tree, w.Lines[0], w.Lines[1])
	return &viewed{grid.String(), tree.String(), lines}, err
}

// shortRequest is the request of short.
type shortRequest struct {
	Full bool `json:"full"`
}

// names is the HTML with the names and values of the open reading.
type names struct {
	Short string `json:"short"`
}

// shortLimit is the number of elements above which short leaves out the middle of an array.
const shortLimit = 20

func (e *Engine) short(r *shortRequest) (*names, error) {
	if e.open == nil {
		return nil, errNotOpen
	}
	o := view.Options{Full: r.Full, Limit: shortLimit}
	if r.Full {
		o.Limit = 0
	}
	var out bytes.Buffer
	err := view.ShortHTML(&out, e.open.doc, e.open.Spec, o)
	return &names{out.String()}, err
}

// place identifies a line of the tree by its number, its path, or an offset. An offset
// selects the innermost node that contains it.
type place struct {
	Line   *int   `json:"line"`
	Path   string `json:"path"`
	Space  int    `json:"space"`
	Offset *int   `json:"offset"`
}

// placed is the position of a line and its bytes.
type placed struct {
	Line  int    `json:"line"`
	Path  string `json:"path"`
	Space int    `json:"space"`
	Off   int    `json:"off"`
	End   int    `json:"end"`
}

func (e *Engine) locate(p *place) (*placed, error) {
	found, err := e.find(p)
	if err != nil {
		return nil, err
	}
	return &placed{found.Number, string(found.Path), found.Space, found.Off, found.End}, nil
}

// find returns the line at a place.
func (e *Engine) find(p *place) (found view.Line, err error) {
	if e.open == nil {
		return found, errNotOpen
	}
	matches, field, what := p.matcher()
	ok := false
	for l := range view.Lines(e.open.doc, e.open.options()) {
		if !matches(&l) {
			continue
		}
		found, ok = l, true
		found.Path = bytes.Clone(l.Path)
		if p.Offset == nil {
			break // for an offset, the last match is the innermost node
		}
	}
	if !ok {
		return found, in(field, fmt.Errorf("the tree has no node at %s", what))
	}
	return found, nil
}

// matcher returns a predicate for the lines at a place, and the key of the request and
// a description for errors.
func (p *place) matcher() (matches func(*view.Line) bool, field, what string) {
	switch {
	case p.Line != nil:
		return func(l *view.Line) bool { return l.Number == *p.Line }, "line", fmt.Sprintf("line %d", *p.Line)
	case p.Offset != nil:
		return func(l *view.Line) bool {
			return l.Space == p.Space && l.Off <= *p.Offset && *p.Offset < l.End
		}, "offset", fmt.Sprintf("offset 0x%04x", *p.Offset)
	}
	return func(l *view.Line) bool { return strings.EqualFold(string(l.Path), p.Path) }, "path", fmt.Sprintf("path %q", p.Path)
}
