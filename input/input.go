package input

import (
	"io"

	"github.com/kscope/kscope/internal/inspect/input"
)

// Format is a notation of bytes.
type Format = input.Format

// The formats. FormatAuto detects the others.
const (
	FormatAuto      = input.FormatAuto
	FormatBase64    = input.FormatBase64
	FormatC         = input.FormatC
	FormatErlang    = input.FormatErlang
	FormatGo        = input.FormatGo
	FormatHex       = input.FormatHex
	FormatHexdump   = input.FormatHexdump
	FormatJava      = input.FormatJava
	FormatNode      = input.FormatNode
	FormatPython    = input.FormatPython
	FormatRaw       = input.FormatRaw
	FormatRust      = input.FormatRust
	FormatTcpdump   = input.FormatTcpdump
	FormatWireshark = input.FormatWireshark
	FormatXXD       = input.FormatXXD
)

// MaxSqueezed is the largest number of bytes that the lines with an asterisk in a dump can
// stand for.
const MaxSqueezed = input.MaxSqueezed

// Result contains the bytes of an input, and its format.
type Result = input.Result

// Error is an error in an input, with its position.
type Error = input.Error

// Formats returns all formats.
func Formats() []Format { return input.Formats() }

// Parse returns the bytes in a text.
func Parse(text []byte, f Format) (Result, error) { return input.Parse(text, f) }

// Load parses an argument of a command: a file name, the text itself, or - for stdin. It
// reads at most max bytes.
func Load(arg string, stdin io.Reader, f Format, max int64) (Result, error) {
	return input.Load(arg, stdin, f, max)
}
