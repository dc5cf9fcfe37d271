package avro

import (
	"encoding/binary"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/value/walk"
)

// AppendDirect is Read and AppendJSON without a tape, which is faster. It returns false for the values that need
// one: those with an error, with Branches, with sizes of blocks, or near a limit.
func (s *Schema) AppendDirect(dst, data []byte) (_ []byte, ok bool) {
	// A value has at most four nodes besides its contents: an entry, a branch, itself and a last count.
	const nodesOfValue = 4
	c := converter{Schema: s, data: data, room: walk.MostNodes(len(data))/nodesOfValue - 1}
	dst, end := c.value(dst, &s.root, 0, 1)
	return dst, end == len(data) && len(dst) <= walk.MaxJSON
}

// converter has methods that take a position in the data, and return the one after what they append, or refused.
type converter struct {
	*Schema
	data []byte
	room int // for further values and blocks
}

const refused = -1

func (c *converter) value(dst []byte, s *slot, at, depth int) (_ []byte, end int) {
	c.room--
	if c.room < 0 || depth >= walk.MaxDepth || len(dst) > walk.MaxJSON {
		return dst, refused
	}
	start := at
	if s.kind == union {
		i, n := binary.Varint(c.data[at:])
		if n <= 0 || i < 0 || i >= int64(len(*s.inner)) {
			return dst, refused
		}
		if s, at = &(*s.inner)[i], at+n; c.choices[s.op].Type != "" {
			return dst, refused
		}
	}
	switch s.kind {
	case record:
		return c.fields(dst, *s.inner, at, depth+1)
	case array, mapping:
		return c.blocks(dst, s, at, depth+2) // with the entries
	}
	size, ok := s.measure(c.data[at:])
	if !ok {
		return dst, refused
	}
	return c.layout.Info[s.op].JSON(dst, c.data[start:at+size]), at + size
}

func (c *converter) fields(dst []byte, all []slot, at, depth int) (_ []byte, end int) {
	start := len(dst)
	for i := 0; i < len(all) && at != refused; i++ {
		named := &all[i]
		if named.kind == union && len(*named.inner) > 0 { // only its branches have ops
			named = &(*named.inner)[0]
		}
		dst, at = c.value(append(dst, c.layout.Info[named.op].Member...), &all[i], at, depth)
	}
	return walk.Enclose(dst, start, '{', '}'), at
}

func (c *converter) blocks(dst []byte, s *slot, at, depth int) (_ []byte, end int) {
	for start := len(dst); at != refused; c.room-- {
		count, n := binary.Varint(c.data[at:])
		switch at += n; {
		case n <= 0 || count < 0:
			return dst, refused
		case count == 0 && s.kind == array:
			return walk.Enclose(dst, start, '[', ']'), at
		case count == 0:
			return walk.Enclose(dst, start, '{', '}'), at
		}
		for ; count > 0 && at != refused; count-- {
			dst, at = c.item(append(dst, ','), s, at, depth)
		}
	}
	return dst, refused
}

func (c *converter) item(dst []byte, s *slot, at, depth int) (_ []byte, end int) {
	if s.kind == mapping {
		if dst, at = c.value(dst, &slot{kind: text, op: c.key}, at, depth); at == refused {
			return dst, refused
		}
		dst = append(dst, ':')
	}
	return c.value(dst, &(*s.inner)[0], at, depth)
}

// measure is reader.scalar without the reason for a failure.
func (s *slot) measure(b []byte) (size int, ok bool) {
	fits := func(size int64, left int) bool {
		return size >= 0 && size <= int64(left) && (s.most == 0 || size <= int64(s.most))
	}
	switch s.kind {
	case sized:
		return s.size, fits(int64(s.size), len(b))
	case boolean:
		return 1, len(b) > 0 && b[0] <= 1
	}
	switch v, n := binary.Varint(b); {
	case n <= 0:
		return 0, false
	case s.kind == integer:
		return n, v == int64(int32(v))
	case s.kind == enum:
		return n, v >= 0 && v < int64(s.size)
	case s.kind == long:
		return n, true
	default:
		size = n + int(v)
		return size, fits(v, len(b)-n) && (s.kind == binaryData || utf8.Valid(b[n:size]))
	}
}
