package proto

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/layout"
)

// Schema contains the messages of a file. It is safe for concurrent use.
type Schema struct {
	top    []*Message
	sorted []*Message // of the file, with nested ones, by name
	others []*Message // of other files
}

// Message reads the values of one type of messages.
type Message struct {
	Name string // with the package

	layout   *layout.Layout
	fields   []*field
	byNumber map[protowire.Number]*field
	byOp     []*field
	nested   []*Message
	oneofs   bool
	entry    bool // of a map
	bare     bool // JSON has the value of its field instead of an object
	// text appends the message as a string, unless its fields are out of range. It may be nil.
	text func(dst, b []byte) ([]byte, bool)
}

type field struct {
	name, member, typ string
	index             int // in the message
	number            protowire.Number
	packs             bool                              // libraries write a list as one field
	enum              *descriptorpb.EnumDescriptorProto // nil for other types
	wire              protowire.Type
	repeated, isMap   bool
	presence          bool
	utf8              bool
	oneof             int      // 0 for none
	message           *Message // nil for scalars
	zero              []byte   // JSON of a scalar that is not on the wire
	// The ops of a value, of a list, and of an element of a packed list.
	op, list, packed int
}

// At returns the message at a path of indexes, as Confluent's serializers write it, or nil.
// Some of them count the types that the compiler makes for the entries of maps, and others do not.
func (s *Schema) At(path []int) (m *Message) {
	list := s.top
	for _, i := range path {
		if i >= 0 && i < len(list) && list[i].entry {
			list = slices.DeleteFunc(slices.Clone(list), func(m *Message) bool { return m.entry })
		}
		if i < 0 || i >= len(list) {
			return nil
		}
		m, list = list[i], list[i].nested
	}
	return m
}

// Sorted returns a message by its place in the order of all names in the file, as the
// serializer of AWS Glue writes it, or nil.
func (s *Schema) Sorted(i uint64) *Message {
	if i >= uint64(len(s.sorted)) {
		return nil
	}
	return s.sorted[i]
}

// Named returns the message with a name, in which the package is optional, or nil.
func (s *Schema) Named(name string) *Message {
	all := slices.Concat(s.top, s.sorted, s.others)
	i := slices.IndexFunc(all, func(m *Message) bool { return m.Name == name })
	if i < 0 {
		i = slices.IndexFunc(all, func(m *Message) bool { return strings.HasSuffix(m.Name, "."+name) })
	}
	if i < 0 {
		return nil
	}
	return all[i]
}

// Names returns the names of the outermost messages of the file.
func (s *Schema) Names() (names []string) {
	for _, m := range s.top {
		names = append(names, m.Name)
	}
	return names
}

// definition is a message or an enum of a file.
type definition struct {
	name     string
	file     *file
	message  *descriptorpb.DescriptorProto
	enum     *descriptorpb.EnumDescriptorProto
	compiled *Message
	scalar   *walk.Scalar // of an enum, once it is used
}

// values returns the type of an enum. All its fields share the table of names.
func (d *definition) values() walk.Scalar {
	if d.scalar == nil {
		d.scalar = new(enumOf(d.name, d.enum))
	}
	return *d.scalar
}

type compiler struct {
	types    map[string]*definition
	order    []*definition
	known    bool     // types has those of known.proto
	missing  []string // imports
	searches int
	err      error
}

func compile(root *file, files []*file, missing []string) (*Schema, error) {
	c := compiler{types: map[string]*definition{}, missing: missing}
	for _, f := range append([]*file{root}, files...) {
		c.define(f, f.GetPackage(), f.MessageType, f.EnumType)
	}
	if c.err != nil {
		return nil, c.err
	}
	s := &Schema{top: c.messages(root.GetPackage(), root.MessageType)}
	if len(s.top) == 0 {
		return nil, errors.New("the schema has no message")
	}
	err := c.err // other messages are optional
	for _, d := range c.order {
		switch {
		case d.message != nil && d.file == root:
			s.sorted = append(s.sorted, c.message(d))
		case d.message != nil && !strings.HasPrefix(d.name, "google.protobuf."):
			if m := c.message(d); c.err == nil {
				s.others = append(s.others, m)
			}
		}
	}
	slices.SortFunc(s.sorted, func(a, b *Message) int { return strings.Compare(a.Name, b.Name) })
	return s, err
}

func join(scope, name string) string { return strings.TrimPrefix(scope+"."+name, ".") }

func (c *compiler) define(f *file, scope string, messages []*descriptorpb.DescriptorProto, enums []*descriptorpb.EnumDescriptorProto) {
	if c.isLong(scope) {
		return
	}
	add := func(d *definition) {
		if c.types[d.name] == nil {
			c.types[d.name], c.order = d, append(c.order, d)
		}
	}
	for _, e := range enums {
		add(&definition{name: join(scope, e.GetName()), file: f, enum: e})
	}
	for _, m := range messages {
		add(&definition{name: join(scope, m.GetName()), file: f, message: m})
		c.define(f, join(scope, m.GetName()), m.NestedType, m.EnumType)
	}
}

// isLong reports whether a name exceeds the limits, and notes the error.
func (c *compiler) isLong(name string) bool {
	isLong := len(name) > walk.MaxName
	if isLong {
		c.fail("the name %s has more than %d bytes", prose.Cut(name, 40), walk.MaxName)
	}
	return isLong
}

// maxSearches limits the scopes in which the types of all fields are searched.
const maxSearches = 20 * walk.MaxParts

// find resolves the name of a type from the innermost scope to the outermost.
func (c *compiler) find(scope, name string) *definition {
	if c.isLong(name) {
		return nil
	}
	for s := scope; ; s = s[:max(strings.LastIndexByte(s, '.'), 0)] {
		if c.searches++; c.searches > maxSearches {
			c.fail("the schema has too many fields in deeply nested scopes")
			return nil
		}
		if full, ok := strings.CutPrefix(name, "."); ok && c.types[full] != nil {
			return c.types[full]
		}
		if d := c.types[join(s, name)]; d != nil {
			return d
		}
		if s == "" {
			break
		}
	}
	if c.known {
		return nil
	}
	files, err := knownFiles()
	if c.known = true; err != nil {
		return nil
	}
	for _, f := range files {
		c.define(f, f.GetPackage(), f.MessageType, f.EnumType)
	}
	return c.find(scope, name)
}

func (c *compiler) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf(format, args...)
	}
}

func (c *compiler) messages(scope string, list []*descriptorpb.DescriptorProto) (all []*Message) {
	for _, m := range list {
		switch d := c.types[join(scope, m.GetName())]; {
		case d.message != m:
			c.fail("%s is defined twice", d.name)
		default:
			all = append(all, c.message(d))
		}
	}
	return all
}

// maxFields keeps the ops of a message below the number that a tape can distinguish.
const maxFields = 1 << 16

func (c *compiler) message(d *definition) *Message {
	if d.compiled != nil {
		return d.compiled
	}
	m := newMessage(d.name)
	d.compiled, m.entry = m, d.message.GetOptions().GetMapEntry()
	if len(d.message.Field) > maxFields {
		c.fail("%s has more than %d fields", d.name, maxFields)
		return m
	}
	for _, described := range d.message.Field {
		f := c.field(m, d, described)
		m.fields, m.byNumber[protowire.Number(described.GetNumber())] = append(m.fields, f), f
		m.oneofs = m.oneofs || f.oneof > 0
		for len(m.byOp) < len(m.layout.Ops) {
			m.byOp = append(m.byOp, f)
		}
	}
	m.nested = c.messages(d.name, d.message.NestedType)
	return m
}

// The ops that all messages have.
const (
	headOp = 2 + iota
	endOp
)

func newMessage(name string) *Message {
	m := &Message{Name: name, layout: walk.NewLayout(name, "protobuf", ""), byNumber: map[protowire.Number]*field{}, text: textOf(name), bare: isBare(name)}
	addHeads(m.layout)
	m.byOp = make([]*field, len(m.layout.Ops))
	return m
}

func (c *compiler) field(m *Message, in *definition, d *descriptorpb.FieldDescriptorProto) *field {
	syntax := in.file.GetSyntax()
	f := &field{name: d.GetName(), member: walk.Member(d.GetName()), index: len(m.fields), repeated: d.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED}
	if d.OneofIndex != nil && !d.GetProto3Optional() {
		f.oneof = int(d.GetOneofIndex()) + 1
	}
	f.presence = !f.repeated && (syntax != "proto3" || d.OneofIndex != nil || d.GetProto3Optional())
	f.number, f.packs = protowire.Number(d.GetNumber()), syntax != "" && syntax != "proto2" || d.GetOptions().GetPacked()
	place := walk.Place{Name: f.name, About: fmt.Sprintf("field %d", d.GetNumber()), Element: f.repeated}
	var s walk.Scalar
	if d.GetTypeName() == "" {
		s, f.wire = scalarOf(d.GetType())
	} else if t := c.find(in.name, d.GetTypeName()); t == nil {
		c.fail("%s.%s: unknown type %s%s", in.name, f.name, d.GetTypeName(), c.missingImports())
		s, f.wire = walk.Bytes("bytes"), protowire.BytesType
	} else if t.enum != nil {
		s, f.enum = t.values(), t.enum
	} else {
		f.message, f.wire, f.typ, f.presence = c.message(t), protowire.BytesType, t.message.GetName(), !f.repeated
		f.isMap = f.repeated && t.message.GetOptions().GetMapEntry() && len(t.message.Field) == 2 && t.message.Field[0].GetTypeName() == "" && t.message.Field[0].GetLabel() != d.GetLabel()
	}
	if f.message != nil {
		f.op = walk.AddContainer(m.layout, place, f.typ)
		m.layout.Info[f.op].Show = f.message.show()
	} else {
		f.typ, f.utf8, f.zero = s.Type, s.Type == "string" && syntax != "" && syntax != "proto2", s.JSON(nil, zeroOf(f.wire))
		f.op = walk.AddLeaf(m.layout, place, s.After(contents))
		f.packed = walk.AddLeaf(m.layout, walk.Place{Name: f.name, Element: true}, s)
	}
	if f.repeated {
		place.Element = false
		f.list = walk.AddContainer(m.layout, place, "[]"+f.typ)
	}
	return f
}

func (c *compiler) missingImports() string {
	if len(c.missing) == 0 || c.err != nil {
		return ""
	}
	return "; missing imports: " + prose.List(c.missing)
}
