package avro

import (
	"strings"

	"github.com/kscope/kscope/internal/value/walk"
)

// scaledBytes begins the unitProperty of a decimal of Kafka Connect.
const scaledBytes = "bytes with the scale "

// MeaningsAt implements walk.Meanings.
func (s *Schema) MeaningsAt(steps []string) []walk.Meaning {
	f := meaningFinder{seen: map[visit]bool{}}
	f.find(&s.root, steps)
	return f.found
}

// visit is a slot with the number of the steps that are left.
type visit struct {
	slot *slot
	left int
}

// meaningFinder makes each visit once, because recursive unions would otherwise take exponential time.
type meaningFinder struct {
	seen  map[visit]bool
	found []walk.Meaning
}

func (f *meaningFinder) find(s *slot, steps []string) {
	if f.seen[visit{s, len(steps)}] {
		return
	}
	f.seen[visit{s, len(steps)}] = true
	if s.inner == nil {
		if len(steps) == 0 {
			f.found = append(f.found, s.meanings()...)
		}
		return
	}
	if len(steps) == 0 && (s.kind == record || s.kind == mapping) {
		f.found = append(f.found, walk.StructNamed(s.tag, s.Inner("scale") != nil)...)
	}
	for i := range *s.inner {
		inner := &(*s.inner)[i]
		switch {
		case s.kind == union:
			f.find(inner, steps)
		case s.kind == array:
			f.find(inner, walk.AfterIndex(steps))
		case len(steps) > 0 && (s.kind == mapping || inner.name == steps[0]):
			f.find(inner, steps[1:])
		}
	}
}

// meanings returns the meaning of a scalar, or none.
func (s *slot) meanings() []walk.Meaning {
	unit := s.declared.unit
	switch s.typ {
	case "enum":
		m := walk.Meaning{Kind: walk.Enum}
		for number, name := range s.declared.symbols {
			m.Symbols = append(m.Symbols, walk.Symbol{Name: name, Number: number})
		}
		return []walk.Meaning{m}
	case "decimal", "big-decimal":
		return []walk.Meaning{{Kind: walk.Decimal}}
	case "bytes", "fixed":
		return []walk.Meaning{walk.BytesWithScale(strings.TrimPrefix(unit, scaledBytes))}
	case "int", "long":
		return []walk.Meaning{{Kind: walk.Counted, Name: unit}}
	}
	return nil
}

// Root returns the outermost type.
func (s *Schema) Root() walk.Type { return &s.root }

// Inner implements walk.Type. For a union, the first branch that has such a part counts.
func (s *slot) Inner(name string) walk.Type {
	if s.inner == nil {
		return nil
	}
	for i := range *s.inner {
		inner := &(*s.inner)[i]
		if s.kind != union && (s.kind != record || inner.name == name) {
			return inner
		}
		if s.kind == union {
			if found := inner.Inner(name); found != nil {
				return found
			}
		}
	}
	return nil
}

// Meanings implements walk.Type.
func (s *slot) Meanings() (all []walk.Meaning) {
	if s.inner == nil {
		return s.meanings()
	}
	for i := 0; s.kind == union && i < len(*s.inner); i++ {
		all = append(all, (*s.inner)[i].Meanings()...)
	}
	return all
}

// isOfConnect reports whether the text of a schema has the properties that the converters of Kafka Connect write.
func isOfConnect(text string) bool {
	return strings.Contains(text, `"connect.`) || strings.Contains(text, "VariableScaleDecimal")
}

// IsNamed implements walk.Type.
func (s *slot) IsNamed(name string) bool {
	for i := 0; s.kind == union && i < len(*s.inner); i++ {
		if (*s.inner)[i].tag == name {
			return true
		}
	}
	return s.tag == name
}
