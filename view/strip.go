package view

import (
	"io"

	"github.com/kscope/kscope/layout"
)

// Shape of strips, in the units of their SVG.
const (
	stripLen = 1000
	minPiece = 4 // smaller runs join those after them, because nobody could see them
)

// Strip writes an SVG element that shows where the bytes of the input go: a bar with a piece for
// each field, in the colour of its layer. It has a path for each layer, with the number of
// its bytes in data-size. Strip writes nothing for an empty input.
func Strip(w io.Writer, d *Doc) error {
	p := newPen(w, htmlText)
	strip(p, d)
	return p.close(nil)
}

// stripPath is the path of one layer.
type stripPath struct {
	size   int      // in bytes
	pieces [][2]int // their beginnings and ends
}

func strip(p *pen, d *Doc) {
	size := len(d.Tape.Data)
	if size == 0 {
		return
	}
	p.raw(`<svg class=k-strip viewBox="0 -1 1000 2" preserveAspectRatio=none aria-hidden=true>`)
	paths := stripPaths(d)
	for _, layer := range legendOrder() {
		path := paths[layer]
		if path.size == 0 {
			continue
		}
		p.raw("<path class=" + looks[leafStyle(layer)].class + " data-size=")
		p.num(int64(path.size))
		p.raw(` d="`)
		for _, piece := range path.pieces {
			p.raw("M")
			p.num(int64(piece[0]))
			p.raw(" 0H")
			p.num(int64(piece[1] - 1)) // leaves a gap
		}
		p.raw(`"/>`)
	}
	p.raw("</svg>")
}

// stripPaths returns the paths by their layers. A piece of several small runs has the layer with most of its bytes.
func stripPaths(d *Doc) (paths [layout.Body + 1]stripPath) {
	size := int64(len(d.Tape.Data))
	var inPiece [layout.Body + 1]int // the bytes of each layer
	from := 0
	leaves(d.Tape, 0, 0, func(off, end int, l layout.Layer) {
		l = min(l, layout.Body)
		paths[l].size += end - off
		inPiece[l] += end - off
		to := int(int64(end) * stripLen / size)
		if to-from < minPiece {
			return
		}
		for other, n := range inPiece {
			if n > inPiece[l] {
				l = layout.Layer(other)
			}
		}
		paths[l].pieces = append(paths[l].pieces, [2]int{from, to})
		from = to
		clear(inPiece[:])
	})
	return paths
}
