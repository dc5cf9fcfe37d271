package explain

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/unwritten"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Mistakes in the subscription or assignment of a consumer, inside a field of bytes. The message around
// it is intact, so that no other cause is tried.

// versionSize is the size in bytes of the int16 before a nested message.
const versionSize = 2

// diagnoseNested marks an intact reading as damaged if one of its fields has a message that cannot be read.
// It explains only the first such field, because the same code has written the others.
func (x *Explainer) diagnoseNested(r *Reading) {
	if r.Spec == nil || r.Request == nil && len(r.Candidates) > 0 {
		return
	}
	for _, n := range x.codec.Catalog.Nested(r.Spec.Name) {
		if !unwritten.ConsumerProtocol.Rule().Concerns(n.Format, 0) {
			continue // plugins can replace other formats, such as that of a principal
		}
		for node, isSure := range nestedFields(r, &n) {
			if text := x.nestedMistake(r.Tape, node, n.Format, isSure); text != "" {
				r.Damaged, r.Hints, r.Notes = true, append(r.Hints, Hint{"nested", text}), append(r.Notes, text)
				return
			}
		}
	}
}

// maxNested is the number of fields that are examined for a format.
const maxNested = 8

// nestedFields iterates over the nodes of the fields that may have a format. The second value reports
// whether the message states that format, as old versions of SyncGroup do not.
func nestedFields(r *Reading, n *catalog.Nested) iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		t, op := r.Tape, opByPath(r.Spec.Body, n.Path)
		var around []tape.Value
		for i, left := 0, maxNested; i < min(len(t.Nodes), maxRemarked) && left > 0; i++ {
			if l, at := t.Layout(t.At(i)); l != r.Spec.Body || at != op {
				continue
			}
			left--
			around = around[:0]
			for j := range i {
				if int(t.Nodes[j].Next) > i {
					around = append(around, t.Value(t.At(j)))
				}
			}
			if holds, isSure := holdsAround(n, around); holds && !yield(i, isSure) {
				return
			}
		}
	}
}

// holdsAround evaluates the condition of a format on the structs around its field.
func holdsAround(n *catalog.Nested, around []tape.Value) (holds, isSure bool) {
	for _, term := range n.When {
		i := slices.IndexFunc(around, func(v tape.Value) bool { return v.Get(term.Path.String()).Len() > 0 })
		if i < 0 {
			return term.Holds(tape.Value{}), false
		}
		if !term.Holds(around[i]) {
			return false, false
		}
	}
	return true, true
}

// nestedMistake describes why the bytes of a node are not the named message, or returns "".
func (x *Explainer) nestedMistake(t *tape.Tape, node int, format string, isSure bool) string {
	data, _ := t.Bytes(t.At(node))
	e, err := x.codec.Catalog.Lookup(format, "")
	if err != nil || len(data) == 0 || len(data) > maxAligned {
		return ""
	}
	// Later versions only add fields at the end, and some clients state such a version without writing them.
	s, err := x.codec.Newest().Spec(format, e.Versions().Lo)
	if err != nil || x.beginsWith(data, s) {
		return ""
	}
	_, end := t.Span(t.At(node))
	mistakes := x.alignNested(data, end-len(data), s)
	if mistakes == "" && !isSure {
		return ""
	}
	l, op := t.Layout(t.At(node))
	text := fmt.Sprintf("%s at offset 0x%04x is no %s", opName(l, op), end-len(data), format)
	if mistakes != "" {
		text += ": " + mistakes
	}
	return text + "; " + unwritten.ConsumerProtocol.Rule().Cite()
}

// beginsWith reports whether data has any version, and then the fields of s, or at least the first one.
func (x *Explainer) beginsWith(data []byte, s *message.Spec) bool {
	if len(data) < versionSize || int16(binary.BigEndian.Uint16(data)) < 0 {
		return false
	}
	t := x.try(data[versionSize:], plan{s, message.Body}).tape
	return t.Err == nil || t.Err.Offset == len(data)-versionSize && t.Body().Exists() && opByPath(s.Body, t.Err.Path) >= int(s.Body.Ops[1].End)
}

// alignNested returns the mistakes in a nested message at an offset, with or without its version, or "" if
// no alignment explains all of its bytes.
func (x *Explainer) alignNested(data []byte, offset int, s *message.Spec) string {
	var best *aligned
	bestBits := 0.0
	for _, start := range []int{0, versionSize} {
		if start >= len(data) {
			continue
		}
		a := &aligned{aligner: x.newAligner(s.Body, data[start:], false), spec: s, base: offset + start}
		a.push(walk{})
		all := a.run(beamBudget / 4)
		if len(all) == 0 || !all[0].isComplete() {
			continue
		}
		bits := all[0].bits - deviationKinds[fieldMissing].cost
		if start > 0 {
			bits = all[0].bits + number(8*versionSize, signed(data[:start]))
		}
		a.best = all[0]
		if bits > bestBits {
			best, bestBits = a, bits
		}
	}
	if best == nil {
		return ""
	}
	texts := best.describeAll(best.best)
	if best.base == offset {
		texts = slices.Insert(texts, 0, "its version is missing")
	}
	return strings.Join(texts, "; in addition, ")
}
