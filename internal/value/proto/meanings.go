package proto

import (
	"slices"

	"github.com/kscope/kscope/internal/value/walk"
)

// MeaningsAt implements walk.Meanings.
func (m *Message) MeaningsAt(steps []string) []walk.Meaning {
	switch {
	case m.Name == "confluent.type.Decimal", m.Name == "google.type.Decimal":
		return []walk.Meaning{{Kind: walk.Decimal}}
	case m.Name == "google.protobuf.BytesValue":
		return []walk.Meaning{{Kind: walk.Base64}}
	case len(steps) == 0:
		return walk.StructNamed(m.Name, slices.ContainsFunc(m.fields, func(f *field) bool { return f.name == "scale" }))
	}
	at := slices.IndexFunc(m.fields, func(f *field) bool { return f.name == steps[0] })
	if at < 0 {
		return nil
	}
	return m.fields[at].meaningsAt(steps[1:])
}

func (f *field) meaningsAt(steps []string) []walk.Meaning {
	if f.isMap && len(steps) > 0 {
		return f.message.fields[1].meaningsAt(steps[1:])
	}
	if f.repeated {
		steps = walk.AfterIndex(steps)
	}
	switch {
	case f.message != nil:
		return f.message.MeaningsAt(steps)
	case f.enum != nil:
		m := walk.Meaning{Kind: walk.Enum}
		for _, v := range f.enum.GetValue() {
			m.Symbols = append(m.Symbols, walk.Symbol{Name: v.GetName(), Number: int(v.GetNumber())})
		}
		return []walk.Meaning{m}
	case f.typ == "bytes":
		return []walk.Meaning{{Kind: walk.Base64}}
	}
	return nil
}
