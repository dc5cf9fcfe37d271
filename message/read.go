package message

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// Read indexes data, which holds a unit of the message. Errors are in t.Err.
//
// The Nester indexes fields with formats of their own. If it is nil, records fields are
// indexed and all others stay bytes; see package nested for more.
func (s *Spec) Read(t *tape.Tape, data []byte, u Unit, n tape.Nester) {
	n = s.codec.nester(n)
	if len(data) > largeMessage {
		s.makeRoom(t, len(data))
	}
	if u == Body {
		t.Read(data, n, func(b tape.Builder) { b.Run(s.Body) })
		return
	}
	t.Read(data, n, func(b tape.Builder) {
		b.Open(s.root)
		if u == Frame && s.IsAPI() && !s.codec.frame(b) {
			return
		}
		if s.header == nil || b.Run(s.header) {
			b.Run(s.Body)
		}
		b.Rest()
		if n := b.Missing(); n > 0 {
			b.Fail(tape.Short, fmt.Sprintf("a frame of %d bytes", len(data)+n), fmt.Sprintf("%d bytes", len(data)))
		}
		b.Close()
	})
}

func (c *Codec) nester(n tape.Nester) tape.Nester {
	if n == nil {
		return c.Records
	}
	return n
}

// Run reads a payload of the message at the position of b, which is inside another
// message, and reports whether that succeeded. Bytes after the payload stay unread.
func (s *Spec) Run(b tape.Builder) bool {
	b.Open(s.root)
	if s.header == nil || b.Run(s.header) {
		b.Run(s.Body)
	}
	b.Close()
	return b.Err == nil
}

// frame reads the size of a frame and sets the limit to its end. It fails if the size
// is invalid.
func (c *Codec) frame(b tape.Builder) bool {
	at := b.Pos()
	if !b.Run(c.headers.frame) {
		return false
	}
	size := int(int32(binary.BigEndian.Uint32(b.Data[at:])))
	if size < 0 || size > MaxFrame {
		b.Unread(4)
		b.Fail(tape.BadLength, fmt.Sprintf("a frame size of 0 to %d bytes", MaxFrame), fmt.Sprint(size))
		return false
	}
	b.SetLimit(b.Pos() + size)
	return true
}

// RequestHead holds the fields that every request begins with.
type RequestHead struct {
	APIKey        int16
	Version       int16
	CorrelationID int32
}

// Head reads the first fields of a request frame or payload; ok is false if data is too
// short.
func Head(data []byte, u Unit) (h RequestHead, ok bool) {
	if u == Frame {
		data = data[min(4, len(data)):]
	}
	if len(data) < 8 || u == Body {
		return h, false
	}
	return RequestHead{
		APIKey:        int16(binary.BigEndian.Uint16(data)),
		Version:       int16(binary.BigEndian.Uint16(data[2:])),
		CorrelationID: int32(binary.BigEndian.Uint32(data[4:])),
	}, true
}

// EditHead changes the first fields of a request frame or payload in place. It does
// nothing if data is too short.
func EditHead(data []byte, u Unit, change func(*RequestHead)) {
	h, ok := Head(data, u)
	if !ok {
		return
	}
	change(&h)
	if u == Frame {
		data = data[4:]
	}
	binary.BigEndian.PutUint16(data, uint16(h.APIKey))
	binary.BigEndian.PutUint16(data[2:], uint16(h.Version))
	binary.BigEndian.PutUint32(data[4:], uint32(h.CorrelationID))
}

// ReadRequest indexes a request frame or payload; its header determines the message.
// If the catalog lacks that API or version, ReadRequest returns nil, the tape contains
// the header and an undecoded body, and t.Err has the reason. See [Spec.Read] for n.
func (c *Codec) ReadRequest(t *tape.Tape, data []byte, u Unit, n tape.Nester) *Spec {
	if h, ok := Head(data, u); ok {
		s, err := c.APISpec(int(h.APIKey), h.Version, schema.Request)
		if err != nil {
			c.readUnknown(t, data, u, err)
			return nil
		}
		s.Read(t, data, u, n)
		return s
	}
	c.readUnknown(t, data, u, nil)
	return nil
}

var unknownRoot = layout.Literal("Request", "message", "", layout.Request)

// readUnknown reads the frame and header of a request whose body has no layout. It uses
// header version 1, because version 2 has the same fields up to the client id.
func (c *Codec) readUnknown(t *tape.Tape, data []byte, u Unit, cause error) {
	t.Read(data, nil, func(b tape.Builder) {
		b.Open(unknownRoot)
		if u == Frame && !c.frame(b) {
			return
		}
		if !b.Run(c.headers.request[1]) {
			return
		}
		found := "nothing"
		if cause != nil {
			found = cause.Error()
		}
		b.Fail(tape.Unknown, "a request that the catalog contains", found)
	})
}

// ReadResponse indexes the response to a request with the given head. It returns an
// error if the catalog lacks that API or version. See [Spec.Read] for n.
//
// A response to ApiVersions in a version that the broker does not support is read in
// version 0, as the broker sends it (KIP-511).
func (c *Codec) ReadResponse(t *tape.Tape, data []byte, u Unit, request RequestHead, n tape.Nester) (*Spec, error) {
	s, err := c.ResponseSpec(data, u, request)
	if err != nil {
		return nil, err
	}
	s.Read(t, data, u, n)
	return s, nil
}

// ResponseSpec returns the Spec with which ReadResponse reads a response.
func (c *Codec) ResponseSpec(data []byte, u Unit, request RequestHead) (*Spec, error) {
	return c.APISpec(int(request.APIKey), c.responseVersion(data, u, request), schema.Response)
}

// responseVersion returns the version of a response. Only responses that begin with an
// error code and have header version 0 can differ from the request.
func (c *Codec) responseVersion(data []byte, u Unit, request RequestHead) int16 {
	at := 0
	switch u {
	case Frame:
		at = 8
	case Payload:
		at = 4
	}
	if len(data) < at+2 {
		return request.Version
	}
	code := int16(binary.BigEndian.Uint16(data[at:]))
	if code == 0 { // no error, as in most responses
		return request.Version
	}
	return c.Catalog.ResponseVersion(int(request.APIKey), request.Version, code)
}

// largeMessage is the number of bytes for which a new tape has room by itself.
const largeMessage = 192 << 10

// makeRoom gives a tape the nodes for a large message that has no field of bytes, and so must consist of many small ones. Otherwise
// the tape would read the message twice, first to count them.
func (s *Spec) makeRoom(t *tape.Tape, bytes int) {
	const bytesOfANode, mostNodes = 3, 4 << 20
	isBulky := func(op layout.Op) bool { return layout.Bytes <= op.Kind && op.Kind <= layout.CompactRecords }
	room := min(bytes/bytesOfANode, mostNodes)
	if cap(t.Nodes) < room/2 && !slices.ContainsFunc(s.Body.Ops, isBulky) {
		t.Nodes = make([]tape.Node, 0, room)
	}
}
