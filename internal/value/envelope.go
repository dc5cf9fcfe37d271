package value

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"io"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/proto"
)

// envelope is what a serializer writes about the schema, before the data or in headers.
type envelope struct {
	id       ID
	size     int // of the prefix; 0 if the id is in a header
	packed   bool
	indexes  []byte // of the message, in Confluent's header
	message  string // in Apicurio's header
	inHeader bool
}

// maxIndexes limits the depth of a message in its file.
const maxIndexes = 32

func prefixOf(data []byte) envelope {
	f := format.Prefix(data)
	kind := NoID
	switch f.Kind {
	case format.Confluent:
		kind = Number
	case format.Apicurio:
		kind = GlobalID
	case format.Glue:
		kind = GlueVersion
	case format.AvroSingle:
		kind = Fingerprint
	}
	return envelope{id: ID{kind, f.ID, f.UUID}, size: f.Start, packed: f.Compressed}
}

// headerOf returns the envelope of the key or the value in the headers of a record. Its id is
// NoID if there is none.
func headerOf(headers []Header, part string) (e envelope) {
	for _, h := range headers {
		id, about, size := h.schemaID()
		switch name := h.Name; {
		case about == part:
			e.id, e.indexes, e.inHeader = id, h.Value[size:], true
		case strings.HasPrefix(name, "apicurio.") && name == "apicurio."+part+".msgType":
			e.message = string(h.Value)
		}
	}
	return e
}

// schemaID returns the id in a header, whether it is about the "key" or the "value", and the
// bytes that it takes. The id is NoID for other headers.
func (h Header) schemaID() (id ID, about string, size int) {
	b := h.Value
	switch h.Name {
	case "__key_schema_id", "__value_schema_id":
		about = h.Name[2 : len(h.Name)-len("_schema_id")]
		if len(b) >= 17 && b[0] == 1 {
			return ID{Kind: GUID, UUID: [16]byte(b[1:])}, about, 17
		}
		if len(b) >= 5 && b[0] == 0 {
			return ID{Kind: Number, Number: int64(binary.BigEndian.Uint32(b[1:]))}, about, 5
		}
	case "apicurio.key.globalId", "apicurio.value.globalId", "apicurio.key.contentId", "apicurio.value.contentId":
		var name string
		about, name, _ = strings.Cut(h.Name[len("apicurio."):], ".")
		if id.Kind = Number; name == "globalId" {
			id.Kind = GlobalID
		}
		if len(b) == 4 || len(b) == 8 {
			id.Number = bigEndian(b)
			return id, about, len(b)
		}
	}
	return ID{}, "", 0
}

func bigEndian(b []byte) (n int64) {
	for _, c := range b {
		n = n<<8 | int64(c)
	}
	return n
}

// readIndexes parses the path of a message in its file: a count and the indexes as zig-zag
// varints, or 0 for the first message. The size is 0 if they are invalid.
func readIndexes(b []byte) (path []int, size int) {
	count, size := binary.Varint(b)
	if size <= 0 || count < 0 || count > maxIndexes {
		return nil, 0
	}
	if count == 0 {
		return []int{0}, size
	}
	for range count {
		i, n := binary.Varint(b[size:])
		if n <= 0 || i < 0 || i != int64(int32(i)) {
			return nil, 0
		}
		path, size = append(path, int(i)), size+n
	}
	return path, size
}

// readName parses what Apicurio writes instead of indexes: a message with a length, whose
// first field is the name of the type. The size is 0 if it is invalid.
func readName(b []byte) (name string, size int) {
	ref, size := protowire.ConsumeBytes(b)
	if size < 0 || len(ref) < 3 || ref[0] != 1<<3|byte(protowire.BytesType) {
		return "", 0
	}
	text, n := protowire.ConsumeBytes(ref[1:])
	if n != len(ref)-1 || format.Bare(text) != format.Text {
		return "", 0
	}
	return string(text), size
}

// selection is the choice of a message of Protobuf at the start of the data.
type selection struct {
	op, size int
	message  *proto.Message // nil if the schema is unknown, or lacks it
	text     string         // describes the choice; only set if the schema lacks it
}

// choose returns the message of data. The schema may be nil.
func (e *envelope) choose(s *Schema, data []byte) (c selection) {
	var path []int
	name := e.message
	switch {
	case e.inHeader:
		path, _ = readIndexes(e.indexes)
	case e.id.Kind == GlueVersion:
		i, n := binary.Uvarint(data)
		if c = (selection{op: sortedOp, size: max(n, 0)}); s != nil && n > 0 {
			c.message = s.proto.Sorted(i)
		}
		if c.message == nil {
			c.text = fmt.Sprint("index ", i)
		}
		return c
	case e.size > 0:
		if found, n := readName(data); n > 0 && (s == nil || s.proto.Named(found) != nil || data[0]&1 != 0) {
			name, c.size, c.op = found, n, nameOp
		} else if path, c.size = readIndexes(data); c.size > 0 {
			c.op = indexesOp
		}
	}
	switch {
	case s == nil:
	case name != "":
		if c.message = s.proto.Named(name); c.message == nil {
			c.text = fmt.Sprintf("the name %q", name)
		}
	case path != nil:
		if c.message = s.proto.At(path); c.message == nil {
			c.text = fmt.Sprint("the indexes ", path)
		}
	default:
		c.message = s.message
	}
	return c
}

// maxUnpacked returns the limit on the uncompressed size of n bytes.
func maxUnpacked(n int) int { return min(64<<10+256*n, 16<<20) }

// inflate appends the contents of a stream of zlib.
func inflate(dst, packed []byte) ([]byte, error) {
	in := bytes.NewReader(packed)
	r, err := zlib.NewReader(in)
	if err != nil {
		return dst, err
	}
	out, most := bytes.NewBuffer(dst), maxUnpacked(len(packed))
	n, err := out.ReadFrom(io.LimitReader(r, int64(most)+1))
	switch {
	case n > int64(most):
		err = fmt.Errorf("more than %d bytes in it", most)
	case err == nil && in.Len() > 0:
		err = fmt.Errorf("%d bytes after its end", in.Len())
	}
	return out.Bytes(), err
}
