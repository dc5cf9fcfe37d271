package value

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Subjects is a Source that knows the versions of subjects.
type Subjects interface {
	// Newest returns the id of the newest schema for a use. Its kind is NoID if there is none.
	Newest(use Use) (ID, error)
}

// NewestID is Subjects.Newest for the keys or values of a topic. The kind is also NoID without such a Source.
func (d *Decoder) NewestID(isKey bool, topic string) (ID, error) {
	if s, ok := d.Source.(Subjects); ok {
		return s.Newest(Use{topic, partName(isKey)})
	}
	return ID{}, nil
}

// HasScalar reports whether the keys or values of a topic were declared to be numbers or UUIDs, which no registry has.
func (d *Decoder) HasScalar(isKey bool, topic string) bool {
	s := d.input(partName(isKey), topic, nil, nil).file
	return s != nil && s.scalar != ""
}

// ErrOtherSchema reports that the schema of an id is not that of the file.
var ErrOtherSchema = errors.New("it is another schema than the file has")

// Encoder returns the Editor for new keys or values of a topic, in Confluent's wire format with an id of the kind Number.
// With NoID, they have the schema of the file and no prefix. The message of Protobuf is the one that was selected in the
// file, or else the named one if the schema has it, or else the first.
func (d *Decoder) Encoder(isKey bool, topic string, id ID, message string) (*Editor, error) {
	if f := d.NamedFormat(isKey, topic); f != "" {
		return plainEditor(f), nil
	}
	in := d.input(partName(isKey), topic, nil, nil)
	s := in.file
	if id.Kind != NoID && (d.cache != nil || s == nil) {
		var err error
		if s, err = d.schema(query{id: id, use: in.use}, nil); err != nil {
			return nil, err
		}
	}
	e := &Editor{Result: Result{ID: id}, plan: plan{layouts: &d.layouts, envelope: envelope{id: id}, schema: s}}
	if id.Kind != NoID {
		e.prefix = binary.BigEndian.AppendUint32([]byte{0}, uint32(id.Number))
		e.plan.size = len(e.prefix)
	}
	switch {
	case s == nil:
		return nil, errNoSource
	case in.file != nil && !s.resembles(in.file):
		return nil, fmt.Errorf("schema %s: %w", id, ErrOtherSchema)
	case s.avro != nil:
		e.Format, e.Type = Avro, s.avro.Name
	case s.json != nil:
		e.Format = JSONSchema
	case s.proto != nil && in.file != nil && in.file.message != nil && (in.file.isNamed || message == "" || in.file.proto.Named(message) == nil):
		e.isNamed = in.file.isNamed
		return e, e.selectMessage(in.file.message.Name, true)
	case s.proto != nil:
		return e, e.selectMessage(message, false)
	default:
		e.Format, e.Type = scalarFormat(s.scalar), string(s.scalar)
	}
	return e, nil
}

// resembles reports whether two schemas may be the same. Only Avro has a canonical form to compare.
func (s *Schema) resembles(other *Schema) bool {
	if s.avro != nil && other.avro != nil {
		return s.avro.Fingerprint == other.avro.Fingerprint
	}
	return s == other || s.json != nil && other.json != nil || s.proto != nil && other.proto != nil
}

// selectMessage sets the message of Protobuf, and adds its indexes to a prefix.
func (e *Editor) selectMessage(name string, isRequired bool) error {
	s := e.plan.schema
	m := s.proto.Named(name)
	if name == "" || m == nil && !isRequired {
		m = s.message
	}
	path := s.proto.PathOf(m)
	if m == nil || path == nil && e.prefix != nil {
		return fmt.Errorf("schema %s has no message %s: %w", e.ID, Printable(name), ErrOtherSchema)
	}
	e.Format, e.Type, e.plan.message = Protobuf, m.Name, m
	if e.prefix == nil {
		e.plan.schema = &Schema{proto: s.proto, message: m}
		return nil
	}
	if slices.Equal(path, []int{0}) {
		path = nil
	}
	e.prefix = binary.AppendVarint(e.prefix, int64(len(path)))
	for _, index := range path {
		e.prefix = binary.AppendVarint(e.prefix, int64(index))
	}
	return nil
}

// HasPrefix reports whether the id of the schema is in the bytes, and not in a header.
func (e *Editor) HasPrefix() bool { return e.ID.Kind != NoID && !e.plan.inHeader }

// IsAboutSchemaOf reports whether a header describes the schema of the key, or of the value.
func (h Header) IsAboutSchemaOf(isKey bool) bool {
	if h.Name == "apicurio.protobuf.type" || h.Name == "apicurio.protobuf.type.key" {
		return isKey == strings.HasSuffix(h.Name, ".key")
	}
	return h.Name == "__"+partName(isKey)+"_schema_id" || strings.HasPrefix(h.Name, "apicurio."+partName(isKey)+".")
}
