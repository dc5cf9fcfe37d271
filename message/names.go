package message

import (
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// Names returns the names of values: of errors, APIs and enumerations from a
// catalog, and of topic ids from messages that contain them with their names.
// It is not safe for concurrent use.
type Names struct {
	catalog  *catalog.Catalog
	meanings map[*layout.Layout][]catalog.Meaning // one for each op
	topics   map[[wire.UUIDLen]byte]string
}

// NewNames returns names that have learned from the given messages, such as a
// request and its response.
func NewNames(c *catalog.Catalog, messages ...*tape.Tape) *Names {
	n := &Names{c, map[*layout.Layout][]catalog.Meaning{}, map[[wire.UUIDLen]byte]string{}}
	for _, t := range messages {
		n.Learn(t)
	}
	return n
}

// meaning returns what the values that an op reads stand for. Layouts are
// looked up on first use, because bytes fields may contain any message.
func (n *Names) meaning(l *layout.Layout, op int) *catalog.Meaning {
	found, ok := n.meanings[l]
	if !ok {
		found = n.catalog.Meanings(l)
		n.meanings[l] = found
	}
	return &found[op]
}

// Number returns the name of an integer that an op of a layout has read, or "".
// Timestamps are in UTC; bit sets list the names of their bits.
func (n *Names) Number(l *layout.Layout, op int, value int64) string {
	return n.catalog.ValueText(*n.meaning(l, op), value)
}

// Bits returns the labelled bits of an integer that an op of a layout has read, or nil if it is no set of bits.
func (n *Names) Bits(l *layout.Layout, op int, value int64) []catalog.BitGroup {
	return n.catalog.BitGroups(*n.meaning(l, op), value)
}

// UUID returns the name of the topic if an op has read a topic id that Learn
// has seen, or "".
func (n *Names) UUID(l *layout.Layout, op int, id []byte) string {
	if len(n.topics) == 0 || len(id) != wire.UUIDLen || n.meaning(l, op).Kind != catalog.TopicID {
		return ""
	}
	return n.Topic([wire.UUIDLen]byte(id))
}

// Topic returns the name of the topic with an id, or "" if Learn has not seen it.
func (n *Names) Topic(id [16]byte) string { return n.topics[id] }

// SetTopic records the name of a topic that is known from elsewhere.
func (n *Names) SetTopic(id [16]byte, name string) { n.topics[id] = name }

// Learn records the names of topics from a message whose structs contain both
// their ids and their names, such as a MetadataResponse.
func (n *Names) Learn(t *tape.Tape) {
	without := ^uint32(0) // the last op of a struct that has no uuid
	for i, node := range t.Nodes {
		if int(node.Next) == i+1 || node.Op == without {
			continue
		}
		switch op, _ := t.Lookup(node.Op); {
		case !op.Kind.IsStruct():
		case hasUUID(t.Layout(t.At(i))):
			n.learn(t, t.At(i))
		default:
			without = node.Op
		}
	}
}

// hasUUID reports whether a struct contains a uuid. Most do not, and their ops are
// much cheaper to search than their nodes.
func hasUUID(l *layout.Layout, op int) bool {
	return slices.ContainsFunc(l.Ops[op:l.Ops[op].End], func(o layout.Op) bool { return o.Kind == layout.UUID })
}

func (n *Names) learn(t *tape.Tape, r tape.Ref) {
	var id, name []byte
	for c := range t.Children(r) {
		info := t.Info(c)
		l, op := t.Layout(c)
		switch {
		case c.IsPart() || info.Element:
		case t.Op(c).Kind == layout.UUID && n.meaning(l, op).Kind == catalog.TopicID:
			id, _ = t.Bytes(c)
		case t.Op(c).Kind.IsString() && n.meaning(l, op).Kind == catalog.TopicName:
			name, _ = t.Bytes(c)
		}
	}
	if zero := [wire.UUIDLen]byte{}; len(name) > 0 && id != nil && string(id) != string(zero[:]) {
		n.topics[[wire.UUIDLen]byte(id)] = string(name)
	}
}
