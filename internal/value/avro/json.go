package avro

import (
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// AppendJSON appends the value that Read has indexed at a node without an error.
func (s *Schema) AppendJSON(dst []byte, t *tape.Tape, node int) []byte {
	w := writer{s, t.Nodes, t.DataOf(node), t.Nodes[node].Op}
	if s.root.kind != record {
		node++
	}
	return w.value(dst, uint32(node))
}

type writer struct {
	*Schema
	nodes []tape.Node
	data  []byte
	base  uint32 // reference to op 0
}

func (w *writer) value(dst []byte, node uint32) []byte {
	n := w.nodes[node]
	op := int(n.Op - w.base)
	if json := w.layout.Info[op].JSON; json != nil {
		return json(dst, w.data[n.Off:n.End])
	}
	k, start := w.kinds[op], len(dst)
	for i := node + 1; i < n.Next && len(dst) <= walk.MaxJSON; i = w.nodes[i].Next {
		inner := w.nodes[i].Op - w.base
		switch info := &w.layout.Info[inner]; {
		case info.JSON == nil && w.layout.Ops[inner].Kind == layout.Raw:
		case k == array:
			dst = w.value(append(dst, ','), i)
		case k == mapping:
			dst = w.value(append(w.value(append(dst, ','), i+1), ':'), i+2)
		default:
			dst = w.value(append(dst, info.Member...), i)
		}
	}
	if k == array {
		return walk.Enclose(dst, start, '[', ']')
	}
	return walk.Enclose(dst, start, '{', '}')
}
