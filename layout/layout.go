package layout

import (
	"fmt"
	"hash/crc32"

	"github.com/kscope/kscope/schema"
)

// Op is one step of a layout.
type Op struct {
	Kind     Kind
	Nullable bool
	Run      bool   // the op is an array whose elements all have Width bytes
	Width    uint8  // size of a fixed kind, or of an element of a run
	Min      uint32 // smallest encoded size; for arrays, that of an element
	End      uint32 // index of the first op after the contents of this one
	Tag      uint32 // tag number of a Tagged op
}

// Info contains the name and description of an op, and what else only some users of
// a layout need.
type Info struct {
	Name    string // field name, or struct name for elements and roots
	Type    string // type in the notation of schemas: int32, []TopicData, struct
	About   string // description; may be empty
	Key     string // lowerCamel name in Kafka's JSON
	Member  string // the text ,"key": of a JSON object, so that JSON is written and compared in one piece
	Layer   Layer
	Field   *schema.Field // nil if the op is not a field of a schema
	Default Default
	// Wire is the encoding of a tagged field's default, which writers omit.
	Wire []byte
	// Absent contains the fields of a struct that only other versions have.
	// Writers reject or drop values for them, according to Kafka's rules.
	Absent   []*schema.Field
	Nest     string  // format of the contents, for a tape's Nester; "" for plain bytes
	Contents string  // like Member, for the JSON member with the unpacked contents; "" for none
	Measure  Measure // relation of the value to the bytes around it
	Relation Relation
	// Show converts the bytes of a Raw leaf to text. If it is nil, views show the
	// bytes.
	Show func(b []byte) string
	// Pieces divides the bytes of a Raw leaf that has been unpacked, if they have a framing. It may be nil.
	Pieces func(b []byte) []Piece
	// JSON appends the value of a Raw leaf as JSON. If it is nil, the value is the bytes.
	JSON   func(dst, b []byte) []byte
	Secret *Secret // nil if outputs can show the value
	// SecretsIn returns the ranges of secrets in a value that rarely has any, given the field
	// before it, which is the key of a record. It may be nil.
	SecretsIn func(before, value []byte) [][2]int
	Opaque    bool // a Raw leaf with bytes that the format does not describe
	Packed    bool // JSON may contain only the contents, which are packed when the field is written
	// Element means that the value can repeat, so that views add an index to its
	// name.
	Element bool
}

// Piece is a field in the framing of packed bytes, such as the size of a block. Views show pieces, but they are no nodes
// of a tape, because a packed leaf is read and written as a whole.
type Piece struct {
	Kind Kind // Raw, or an integer of a fixed size
	Info *Info
	Size int // in bytes
}

// Secret describes a value that outputs hide.
type Secret struct {
	// Named is the field beside the value that names it, such as a configuration;
	// "" if the value is always secret.
	Named string
	// Matches reports whether a value with that name is secret.
	Matches func(name string) bool
	// Harmless reports whether a value can be shown whatever its name is. It may be nil.
	Harmless func(value []byte) bool
}

// RecordsField is the Nest of records fields.
const RecordsField = "records"

// InPath reports whether the name is part of paths. Names of messages and bodies are
// left out, because they would be the same in all paths.
func (i *Info) InPath(root bool) bool {
	return i.Name != "" && (!root || i.Layer == Frame || i.Layer == Header)
}

// FieldType returns the type of the field that the op belongs to. For elements, this
// is the type of the array.
func (i *Info) FieldType() schema.FieldType {
	if i.Field != nil {
		return i.Field.Type
	}
	return schema.ParseFieldType(i.Type)
}

// Measure describes fields of literals that depend on the bytes around them. Edits
// update them.
type Measure uint8

// The measures.
const (
	NoMeasure Measure = iota
	Extent            // int32: number of bytes between the field and the end of its struct
	CRC32C            // uint32: CRC-32C of the bytes between the field and the end of its struct
	CRC32             // uint32: like CRC32C, with the CRC-32 of IEEE 802.3
	Frames            // struct: contains the Extent of the struct around it
)

// Polynomial returns the polynomial of a checksum for hash/crc32, or 0 for other
// measures.
func (m Measure) Polynomial() uint32 {
	switch m {
	case CRC32C:
		return crc32.Castagnoli
	case CRC32:
		return crc32.IEEE
	}
	return 0
}

// Layout is the program of one message version.
type Layout struct {
	Name    string // message name
	Version int16
	Ops     []Op
	Info    []Info          // parallel to Ops
	Schema  *schema.Message // nil for literals
}

// Min returns the size in bytes of the smallest instance.
func (l *Layout) Min() int { return int(l.Ops[0].Min) }

// Find returns the index of the op of a field, given its name and the op of its
// struct. It returns false if this version lacks the field.
func (l *Layout) Find(parent int, name string) (op int, ok bool) {
	for i := range l.Fields(parent) {
		if l.Info[i].Name == name {
			return i, true
		}
	}
	return 0, false
}

// Layer is the part of a message that a byte belongs to.
type Layer uint8

// The layers, in the order of a message.
const (
	NoLayer Layer = iota // trailing and undecoded bytes
	Frame
	Header
	Request
	Batch
	Record
	Response
	TagLayer
	Body // of messages other than requests and responses
)

var layerNames = [...]string{"undecoded", "frame", "rpc header", "request body", "RecordBatch", "Record", "response body", "tagged_fields", "body"}

// String returns the name of the layer, as legends show it.
func (l Layer) String() string {
	if int(l) >= len(layerNames) {
		return fmt.Sprintf("layer %d", uint8(l))
	}
	return layerNames[l]
}

// LayerOf returns the layer of the body of messages of type t.
func LayerOf(t schema.Type) Layer {
	switch t {
	case schema.Request:
		return Request
	case schema.Response:
		return Response
	case schema.Header:
		return Header
	}
	return Body
}
