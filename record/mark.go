package record

import "github.com/kscope/kscope/layout"

// The names under which keys and values are passed to a tape's Nester. Those of control
// records are always passed on, others only by marked layouts.
const (
	KeyField          = "record-key"
	ValueField        = "record-value"
	ControlKeyField   = "control-key"
	ControlValueField = "control-value"
)

// ChunkField is the name for fields that contain a part of a file of entries, which may
// begin inside an entry.
const ChunkField = "chunk"

// NewMarkedLayouts returns layouts that pass keys and values to the tape's Nester, for
// topics with known records. They are slower than others. The secrecy, which may be nil, is
// that of all contents which are not decoded: keys, values, headers, and the bytes of incomplete,
// compressed or unknown entries.
func NewMarkedLayouts(secrecy *layout.Secret) *Layouts {
	l := NewLayouts()
	for _, one := range l.all() {
		mark(one, KeyField, ValueField)
	}
	others := []*layout.Layout{l.Compressed, l.Opaque, l.partial, l.set}
	for _, m := range l.messages {
		others = append(others, m.wrapper, m.partial)
	}
	for _, one := range append(l.all(), others...) {
		for i, op := range one.Ops {
			if op.Kind.IsBytes() || op.Kind == layout.Raw {
				one.Info[i].Secret = secrecy
			}
		}
	}
	return l
}

// mark sets the names for the Nester on keys and values that have none.
func mark(l *layout.Layout, key, value string) {
	for i := range l.Ops {
		if l.Info[i].Name == "key" && !l.Ops[i].Kind.IsString() && l.Info[i].Nest == "" {
			l.Info[i].Nest, l.Info[i+1].Nest = key, value // the value is the next field
		}
	}
}

// all returns the layouts with keys and values that are read.
func (l *Layouts) all() []*layout.Layout {
	list := []*layout.Layout{l.Record}
	list = append(append(list, l.batches[:]...), l.items[:]...)
	for _, m := range l.messages {
		list = append(list, m.plain, m.inner, m.stamped)
	}
	return list
}
