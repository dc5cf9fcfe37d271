package avro

import (
	"strconv"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// Branch is a value in a union that also has other types than null. Its type is named, or its JSON can fit another branch.
type Branch struct {
	Path      string // such as "events[0]"; "" for the whole value
	Type      string // full name, or a word such as "long" or "map"
	IsUnnamed bool   // it is such a word
}

// maxBranches limits the bytes of the paths and types of one value.
const maxBranches = 1 << 20

// Branches returns the branches in the value that Read has indexed at a node without an error.
// The plain JSON does not show them.
func (s *Schema) Branches(t *tape.Tape, node int) []Branch {
	if len(s.choices) == 0 {
		return nil
	}
	f := branchFinder{writer: writer{s, t.Nodes, t.DataOf(node), t.Nodes[node].Op}}
	if s.root.kind != record {
		node++
	}
	f.visit(uint32(node), make([]byte, 0, 64))
	return f.found
}

type branchFinder struct {
	writer
	found []Branch
	size  int
}

func (f *branchFinder) visit(node uint32, path []byte) {
	n := f.nodes[node]
	op := int(n.Op - f.base)
	if b, ok := f.choices[op]; ok {
		b.Path = string(path)
		f.found, f.size = append(f.found, b), f.size+len(path)+len(b.Type)
	}
	index := int64(0)
	for i := node + 1; i < n.Next && f.size < maxBranches; i = f.nodes[i].Next {
		inner := f.nodes[i].Op - f.base
		switch info := &f.layout.Info[inner]; {
		case info.JSON == nil && f.layout.Ops[inner].Kind == layout.Raw: // a count or an index
		case f.kinds[op] == array:
			f.visit(i, append(strconv.AppendInt(append(path, '['), index, 10), ']'))
			index++
		case f.kinds[op] == mapping:
			f.visit(i+2, append(f.value(append(path, '['), i+1), ']'))
		case len(path) > 0:
			f.visit(i, append(append(path, '.'), info.Name...))
		default:
			f.visit(i, append(path, info.Name...))
		}
	}
}
