package schema

import (
	"fmt"
	"slices"
	"strconv"
)

// Kind is the kind of a difference between two layouts.
type Kind uint8

// The kinds of differences.
const (
	Added         Kind = iota // only the second layout has the field
	Removed                   // only the first layout has the field
	Moved                     // the field has another position
	Retyped                   // the field has another type, with another encoding
	Nullability               // the field can be null in only one of them
	Tagging                   // the field is tagged in only one of them, or has another tag
	Flexibility               // only one of them has compact lengths and tagged fields
	FieldRenamed              // the field has the same position and type, but another name
	StructRenamed             // the struct has the same fields, but another name
	DefaultValue              // the field has another default
	Ignorability              // the field is ignorable in only one of them
	Identity                  // the message has another name, type or API key
	Redeclared                // the field has another type with the same encoding, such as bytes and records
)

// String returns a short name for the kind.
func (k Kind) String() string {
	return [...]string{"added", "removed", "moved", "type", "nullable", "tagged", "flexible",
		"renamed", "struct renamed", "default", "ignorable", "message", "type"}[k]
}

// OnWire reports whether differences of this kind change the encoding. The others
// change names, or the value of missing fields.
func (k Kind) OnWire() bool { return k <= Flexibility }

// Difference is a difference between two layouts. Path is the path of the field
// ("Topics.Partitions.LeaderEpoch"), with the second layout's names if it has the
// field, and is empty for the message itself. From and To describe the two layouts.
// For an added or removed field, one of them is the type and the other is empty.
type Difference struct {
	Kind     Kind
	Path     string
	From, To string
}

// String returns the difference in one line.
func (d Difference) String() string {
	where := d.Path
	if where == "" {
		where = "message"
	}
	switch d.Kind {
	case Added:
		return fmt.Sprintf("%s: added (%s)", where, d.To)
	case Removed:
		return fmt.Sprintf("%s: removed (%s)", where, d.From)
	case Redeclared:
		return fmt.Sprintf("%s: %s %s -> %s (same encoding)", where, d.Kind, d.From, d.To)
	}
	return fmt.Sprintf("%s: %s %s -> %s", where, d.Kind, d.From, d.To)
}

// Same reports whether version v has the same layout in both schemas, including
// names, defaults and flags. If not, it also returns the first difference.
func Same(a, b *Message, v int16) (bool, string) {
	all := Compare(a, v, b, v)
	if len(all) == 0 {
		return true, ""
	}
	return false, all[0].String()
}

// Compare returns the differences between version va of a and version vb of b, in
// the order of the fields. A field that only one of them has is a single
// difference, even if it contains others.
func Compare(a *Message, va int16, b *Message, vb int16) []Difference {
	c := &comparison{a: a, b: b, va: va, vb: vb}
	c.text(Identity, "", identity(a), identity(b))
	c.flag(Flexibility, "", a.Flexible.Has(va), b.Flexible.Has(vb))
	c.fields("", a.Fields, b.Fields)
	return c.found
}

func identity(m *Message) string {
	if m.APIKey == NoKey {
		return m.Name + " " + string(m.Type)
	}
	return fmt.Sprintf("%s %s key %d", m.Name, m.Type, m.APIKey)
}

type comparison struct {
	a, b   *Message
	va, vb int16
	found  []Difference
}

func (c *comparison) text(k Kind, path, from, to string) {
	if from != to {
		c.found = append(c.found, Difference{k, path, from, to})
	}
}

func (c *comparison) flag(k Kind, path string, from, to bool) {
	c.text(k, path, strconv.FormatBool(from), strconv.FormatBool(to))
}

// pair is a field in both layouts. One of them is nil if the field was added or
// removed.
type pair struct{ a, b *Field }

func (c *comparison) fields(path string, a, b []*Field) {
	a, b = fieldsAt(a, c.va), fieldsAt(b, c.vb)
	pairs := c.match(a, b)
	order := c.common(a, pairs)
	for _, p := range pairs {
		switch {
		case p.a == nil:
			c.text(Added, path+p.b.Name, "", p.b.Type.String())
		case p.b == nil:
			c.text(Removed, path+p.a.Name, p.a.Type.String(), "")
		default:
			if !p.b.Tagged.Has(c.vb) {
				if order[0] != p.a {
					c.text(Moved, path+p.b.Name, "before "+order[0].Name, "after it")
				}
				order = slices.DeleteFunc(order, func(f *Field) bool { return f == p.a })
			}
			c.field(path+p.b.Name, p.a, p.b)
		}
	}
}

// fieldsAt returns the fields that version v has.
func fieldsAt(fields []*Field, v int16) []*Field {
	var kept []*Field
	for _, f := range fields {
		if f.Versions.Has(v) {
			kept = append(kept, f)
		}
	}
	return kept
}

// common returns the fields of the first layout that the second also has and does
// not tag. Tagged fields are left out, because they are ordered by their tags.
func (c *comparison) common(a []*Field, pairs []pair) []*Field {
	shared := map[*Field]bool{}
	for _, p := range pairs {
		shared[p.a] = p.a != nil && p.b != nil && !p.b.Tagged.Has(c.vb)
	}
	return slices.DeleteFunc(slices.Clone(a), func(f *Field) bool { return !shared[f] })
}

// match pairs fields by name. Remaining fields with the same position, tag, and type
// or encoding count as renamed. The pairs have the order of the second layout, with
// removed fields near their former positions.
func (c *comparison) match(a, b []*Field) []pair {
	byName := map[string]*Field{}
	for _, f := range a {
		byName[f.Name] = f
	}
	used := map[*Field]bool{}
	var pairs []pair
	for i, f := range b {
		p := pair{byName[f.Name], f}
		if p.a == nil && i < len(a) && c.alike(a[i], f) && !hasName(b, a[i].Name) {
			p.a = a[i]
		}
		used[p.a] = true
		pairs = append(pairs, p)
	}
	for i, f := range a {
		if !used[f] {
			pairs = slices.Insert(pairs, min(i, len(pairs)), pair{f, nil})
		}
	}
	return pairs
}

func hasName(fields []*Field, name string) bool {
	return slices.ContainsFunc(fields, func(f *Field) bool { return f.Name == name })
}

func (c *comparison) alike(a, b *Field) bool {
	return tagText(a, c.va) == tagText(b, c.vb) && (sameType(a.Type, b.Type) || c.sameEncoding(a, b))
}

// sameType reports whether two types are equal, apart from the names of structs.
func sameType(a, b FieldType) bool {
	return a == b || a.Array == b.Array && a.IsStruct() && b.IsStruct()
}

func (c *comparison) sameEncoding(a, b *Field) bool {
	return encodingOf(c.a, a, c.va) == encodingOf(c.b, b, c.vb)
}

func (c *comparison) field(path string, a, b *Field) {
	c.text(FieldRenamed, path, a.Name, b.Name)
	c.text(Tagging, path, tagText(a, c.va), tagText(b, c.vb))
	c.flag(Nullability, path, a.Nullable.Has(c.va), b.Nullable.Has(c.vb))
	if a.Flexible != nil || b.Flexible != nil {
		c.flag(Flexibility, path, flexibleAt(c.a, a, c.va), flexibleAt(c.b, b, c.vb))
	}
	if defaultNumber(a) != defaultNumber(b) {
		c.text(DefaultValue, path, defaultText(a), defaultText(b))
	}
	c.flag(Ignorability, path, a.Ignorable, b.Ignorable)
	if !sameType(a.Type, b.Type) {
		kind := Retyped
		if c.sameEncoding(a, b) {
			kind = Redeclared
		}
		c.text(kind, path, a.Type.String(), b.Type.String())
		return
	}
	c.text(StructRenamed, path, a.Type.String(), b.Type.String())
	c.fields(path+".", c.a.FieldsOf(a), c.b.FieldsOf(b))
}

func flexibleAt(m *Message, f *Field, v int16) bool {
	if f.Flexible != nil {
		return f.Flexible.Has(v)
	}
	return m.Flexible.Has(v)
}

func tagText(f *Field, v int16) string {
	if !f.Tagged.Has(v) {
		return "untagged"
	}
	return "tag " + strconv.Itoa(f.Tag)
}

// defaultText returns the default in a canonical form, because Kafka's files write
// the same default as 0, "0", "" or not at all, and -1 in decimal or hexadecimal.
func defaultText(f *Field) string {
	if n, err := ParseInt(f.Type.Elem, f.Default); err == nil && !f.Type.Array {
		return strconv.FormatInt(n, 10)
	}
	switch {
	case f.Type.Array || f.Default != "":
		return f.Default
	case f.Type.Elem == "bool":
		return "false"
	case f.Type.Elem == "float64":
		return "0"
	}
	return f.Default
}

// defaultNumber is like defaultText, but returns the number that stands for a bool on the wire.
func defaultNumber(f *Field) string {
	text := defaultText(f)
	if f.Type != (FieldType{Elem: "bool"}) {
		return text
	}
	if text == "true" {
		return "1"
	}
	return "0"
}
