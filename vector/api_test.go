package vector

import (
	"io"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/sample"
	"github.com/kscope/kscope/tape"
)

// The types are aliases of internal ones, which apidiff does not look into. These declarations
// stop compiling if they change.
var (
	_ *string                                                                                                  = &new(Checksum).Name
	_ *string                                                                                                  = &new(Checksum).SHA256
	_ **message.Codec                                                                                          = &new(Coder).Codec
	_ *message.Unit                                                                                            = &new(Coder).Unit
	_ *message.Header                                                                                          = &new(Coder).Header
	_ *jsonform.Options                                                                                        = &new(Coder).JSON
	_ *int                                                                                                     = &new(Error).Offset
	_ *string                                                                                                  = &new(Error).Path
	_ *string                                                                                                  = &new(Error).Expected
	_ *string                                                                                                  = &new(Error).Found
	_ *string                                                                                                  = &new(Error).Hint
	_ *string                                                                                                  = &new(Manifest).Releases
	_ *uint64                                                                                                  = &new(Manifest).Seed
	_ *int                                                                                                     = &new(Manifest).Messages
	_ *int                                                                                                     = &new(Manifest).Versions
	_ *int                                                                                                     = &new(Manifest).Lines
	_ *int                                                                                                     = &new(Manifest).Confirmed
	_ *[]Checksum                                                                                              = &new(Manifest).Files
	_ *string                                                                                                  = &new(Mismatch).File
	_ *int                                                                                                     = &new(Mismatch).Line
	_ *string                                                                                                  = &new(Mismatch).Message
	_ *string                                                                                                  = &new(Mismatch).Key
	_ *string                                                                                                  = &new(Mismatch).Place
	_ *string                                                                                                  = &new(Mismatch).Want
	_ *string                                                                                                  = &new(Mismatch).Got
	_ *int                                                                                                     = &new(Verified).Lines
	_ *int                                                                                                     = &new(Verified).Bad
	_ *int                                                                                                     = &new(Verified).Files
	_ func(w io.Writer, specs []*message.Spec, kinds []sample.Kind) (Manifest, error)                          = new(Coder).Archive
	_ func(dst []byte, text []byte) (answer []byte, ok bool)                                                   = new(Coder).Decode
	_ func(dst []byte, text []byte) (answer []byte, ok bool)                                                   = new(Coder).Encode
	_ func(dst []byte, s *message.Spec, k sample.Kind) ([]byte, error)                                         = new(Coder).Append
	_ func(w io.Writer, specs []*message.Spec, kinds []sample.Kind) error                                      = new(Coder).Write
	_ func(r io.Reader, report func(Mismatch)) (lines int, bad int, err error)                                 = new(Coder).VerifyAll
	_ func(text []byte) []Mismatch                                                                             = new(Coder).Verify
	_ func(r io.ReaderAt, size int64, report func(Mismatch)) (v Verified, err error)                           = new(Coder).VerifyArchive
	_ func() string                                                                                            = new(Error).Error
	_ func() string                                                                                            = new(Mismatch).String
	_ func(dst []byte, err *tape.Error) []byte                                                                 = AppendError
	_ func(c *message.Codec) *Coder                                                                            = New
	_ func(w io.Writer, r io.Reader, answer func(dst []byte, line []byte) ([]byte, bool)) (bad int, err error) = Stream
)
