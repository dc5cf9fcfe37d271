package view

import (
	"strconv"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// piecesOf returns the framing of a node that has been unpacked, or nil.
func piecesOf(t *tape.Tape, node int) []layout.Piece {
	divide := t.Info(t.At(node)).Pieces
	if divide == nil {
		return nil
	}
	if _, isUnpacked := t.Opens(node); !isUnpacked {
		return nil
	}
	data, _ := t.Bytes(t.At(node))
	return divide(data)
}

// isFramed reports whether pieces cover the bytes of an item.
func isFramed(t *tape.Tape, it *item) bool { return it.opens != 0 && piecesOf(t, it.ref.Node()) != nil }

// pieces visits the framing of a packed item, which precedes its contents.
func (w *walker) pieces(it *item) {
	if it.opens == 0 {
		return
	}
	off := it.off
	for _, p := range piecesOf(w.t, it.ref.Node()) {
		w.visit(&item{ref: it.ref, op: layout.Op{Kind: p.Kind}, info: p.Info, off: off, end: off + p.Size,
			base: it.base, space: it.space, outer: it, isPiece: true}, false)
		off += p.Size
	}
}

// countPieces returns the number of pieces of a node and of the nodes in it.
func (w *walker) countPieces(node int) (n int) {
	if len(w.t.Spaces()) == 0 {
		return 0
	}
	for i := node; i < int(w.t.Nodes[node].Next); i++ {
		n += len(piecesOf(w.t, i))
	}
	return n
}

// pieceInt returns the value of a piece that is an integer.
func (v *values) pieceInt(it *item) int64 {
	return tape.ReadInt(it.op.Kind, v.t.SpaceData(it.space), it.off)
}

// piece appends the value of a piece.
func (v *values) piece(dst []byte, it *item) []byte {
	if it.op.Kind == layout.Raw {
		return appendHex(dst, v.t.SpaceData(it.space)[it.off:it.end], v.full)
	}
	return strconv.AppendInt(dst, v.pieceInt(it), 10)
}
