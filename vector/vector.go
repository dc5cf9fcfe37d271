package vector

import (
	"io"

	"github.com/kscope/kscope/internal/inspect/vector"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Coder decodes, encodes, writes and verifies lines.
type Coder = vector.Coder

// Error is the error in a line.
type Error = vector.Error

// Manifest describes an archive.
type Manifest = vector.Manifest

// Checksum is the SHA-256 of a file in an archive.
type Checksum = vector.Checksum

// Mismatch is a difference between a line and the expected result.
type Mismatch = vector.Mismatch

// Verified counts the lines and files of a verified archive.
type Verified = vector.Verified

// New returns a Coder for the messages of a codec.
func New(c *message.Codec) *Coder { return vector.New(c) }

// Stream writes the result of answer for each line in r, and returns the number of lines
// for which it failed.
func Stream(w io.Writer, r io.Reader, answer func(dst, line []byte) ([]byte, bool)) (bad int, err error) {
	return vector.Stream(w, r, answer)
}

// AppendError appends {"error":{...}}, or nothing if err is nil.
func AppendError(dst []byte, err *tape.Error) []byte {
	if err == nil {
		return dst
	}
	return append(jsonform.AppendError(append(dst, `{"error":`...), err), '}')
}
