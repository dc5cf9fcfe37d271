package wireshark

import (
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// The code of the dissector, in its order.
var (
	//go:embed fields.lua
	fieldsCode string
	//go:embed packets.lua
	packetsCode string
)

// Write writes the dissector.
func Write(w io.Writer, c *message.Codec) error {
	specs, err := c.ResolveAll("")
	if err != nil {
		return err
	}
	specs = slices.DeleteFunc(specs, func(s *message.Spec) bool { return !s.IsAPI() })
	e := encoder{catalog: c.Catalog, fields: map[field]int{}, layouts: map[string]int{}}
	records := []*layout.Layout{c.Records.Batch, c.Records.Compressed, c.Records.Message}
	for _, l := range records {
		e.collect(l)
	}
	for _, s := range specs {
		e.collect(s.Body)
	}
	fields := e.number()
	batch, compressed, single := e.layout(records[0]), e.layout(records[1]), e.layout(records[2])
	apis := e.apis(specs)

	var out strings.Builder
	out.WriteString("-- Wireshark dissector for Apache Kafka, written by kscope export wireshark. Put it into the folder\n" +
		"-- of personal Lua plugins (Help > About > Folders), or use: tshark -X lua_script:FILE\n\n")
	table(&out, "FIELDS", fields)
	table(&out, "ERRORS", e.errors())
	table(&out, "APIS", apis)
	table(&out, "FALLBACKS", e.fallbacks())
	table(&out, "LAYOUTS", e.lines)
	fmt.Fprintf(&out, "local BATCH, COMPRESSED, MESSAGE = %d, %d, %d\n", batch, compressed, single)
	out.WriteString(fieldsCode + packetsCode)
	_, err = io.WriteString(w, out.String())
	return err
}

// table writes lines as one string, because Lua limits the number of constants.
func table(out *strings.Builder, name string, lines []string) {
	fmt.Fprintf(out, "local %s = [[\n%s\n]]\n", name, strings.Join(lines, "\n"))
}

// field is a name with the class of its values, which determines the type in Wireshark.
type field struct {
	name  string
	class byte
}

// encoder converts layouts to text. Equal ones have the same number.
type encoder struct {
	catalog *catalog.Catalog
	fields  map[field]int
	layouts map[string]int
	lines   []string // the layouts
}

// letters are the kinds of ops in fields.lua. The ends of containers are brackets.
var letters = [...]byte{
	layout.Bool: 't', layout.Int8: 'c', layout.Int16: 'h', layout.Uint16: 'H', layout.Int32: 'i', layout.Uint32: 'I',
	layout.Int64: 'l', layout.Float64: 'd', layout.UUID: 'u',
	layout.String: 's', layout.CompactString: 'S', layout.Bytes: 'b', layout.CompactBytes: 'B',
	layout.Records: 'r', layout.CompactRecords: 'R', layout.VarString: 'v', layout.VarBytes: 'V',
	layout.Uvarint: 'n', layout.Varint: 'z', layout.Varlong: 'Z',
	layout.Array: 'a', layout.CompactArray: 'A', layout.VarArray: 'y',
	layout.Struct: 'o', layout.NullableStruct: 'O', layout.TaggedStruct: 'q', layout.Sized: 'x',
	layout.Tags: 'g', layout.Tagged: 'G', layout.Raw: 'w', layout.End: 0, layout.Next: 0, layout.TagEnd: 0,
}

// classOf returns the class of an op's values: '-' for containers.
func classOf(k layout.Kind, m catalog.Meaning) byte {
	switch {
	case k == layout.Int16 && m.Kind == catalog.ErrorCodeValue:
		return 'e'
	case k == layout.Int16 && m.Kind == catalog.APIKeyValue:
		return 'k'
	case k == layout.Bool:
		return 't'
	case k == layout.Float64:
		return 'd'
	case k == layout.UUID || k.IsString():
		return 's'
	case k.IsBytes() || k == layout.Raw:
		return 'b'
	case k.Fixed() || k == layout.Uvarint || k == layout.Varint || k == layout.Varlong:
		return 'i'
	}
	return '-'
}

func (e *encoder) collect(l *layout.Layout) {
	meanings := e.catalog.Meanings(l)
	for i, op := range l.Ops {
		if letters[op.Kind] != 0 {
			e.fields[field{l.Info[i].Name, classOf(op.Kind, meanings[i])}] = 0
		}
	}
}

// number numbers the fields in alphabetical order and returns their lines.
func (e *encoder) number() (lines []string) {
	for f := range e.fields {
		lines = append(lines, f.name+" "+string(f.class))
	}
	slices.Sort(lines)
	for i, line := range lines {
		e.fields[field{line[:len(line)-2], line[len(line)-1]}] = i + 1
	}
	return lines
}

// layout returns the number of a layout.
func (e *encoder) layout(l *layout.Layout) int {
	var b strings.Builder
	e.ops(&b, l, e.catalog.Meanings(l), 0, uint32(len(l.Ops)))
	line := b.String()
	if e.layouts[line] == 0 {
		e.lines = append(e.lines, line)
		e.layouts[line] = len(e.lines)
	}
	return e.layouts[line]
}

// ops writes the ops from pc to end: kind, ? if nullable, number of the field, tag, and the
// contents in brackets.
func (e *encoder) ops(b *strings.Builder, l *layout.Layout, meanings []catalog.Meaning, pc, end uint32) {
	for pc < end {
		op := &l.Ops[pc]
		if letters[op.Kind] == 0 {
			pc++
			continue
		}
		b.WriteByte(letters[op.Kind])
		if op.Nullable {
			b.WriteByte('?')
		}
		fmt.Fprint(b, e.fields[field{l.Info[pc].Name, classOf(op.Kind, meanings[pc])}])
		if op.Kind == layout.Tagged {
			fmt.Fprintf(b, ":%d", op.Tag)
		}
		if op.End > pc+1 {
			b.WriteByte('(')
			e.ops(b, l, meanings, pc+1, op.End)
			b.WriteByte(')')
		}
		pc = op.End
	}
}

// apis returns a line for each API: its key, its name, and for each version the versions of the
// headers and the numbers of the layouts.
func (e *encoder) apis(specs []*message.Spec) (lines []string) {
	type version struct {
		key    int
		number int16
	}
	messages := map[version]map[schema.Type]string{}
	versions := map[int][]version{} // by key
	for _, s := range specs {
		v := version{s.APIKey, s.Version}
		if messages[v] == nil {
			messages[v] = map[schema.Type]string{}
			versions[v.key] = append(versions[v.key], v)
		}
		messages[v][s.Type] = fmt.Sprintf("%d/%d", s.HeaderVersion, e.layout(s.Body))
	}
	for _, api := range e.catalog.APIs() {
		line := fmt.Sprint(api.Key, " ", api.Name)
		for _, v := range versions[api.Key] {
			line += fmt.Sprintf(" %d:%s,%s", v.number, messages[v][schema.Request], messages[v][schema.Response])
		}
		lines = append(lines, line)
	}
	return lines
}

func (e *encoder) errors() (lines []string) {
	for _, code := range e.catalog.Errors() {
		lines = append(lines, fmt.Sprint(code.Code, " ", code.Name))
	}
	return lines
}

// fallbacks returns the error codes of responses that have another version than the request.
func (e *encoder) fallbacks() (lines []string) {
	const newest = 1<<15 - 1
	for _, api := range e.catalog.APIs() {
		for _, code := range e.catalog.Errors() {
			if v := e.catalog.ResponseVersion(api.Key, newest, code.Code); v != newest {
				lines = append(lines, fmt.Sprint(api.Key, " ", code.Code, " ", v))
			}
		}
	}
	return lines
}
