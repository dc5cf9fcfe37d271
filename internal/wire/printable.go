package wire

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"unicode/utf16"
	"unicode/utf8"
)

// IsPrintable reports whether all bytes are printable ASCII.
func IsPrintable(b []byte) bool { return PrintableLen(b) == len(b) }

// PrintableLen returns the number of bytes of printable ASCII that b begins with.
func PrintableLen(b []byte) int {
	const each = 0x0101010101010101
	// The highest bit of a byte is set if it is above 0x7f, below a blank, or DEL, and perhaps after such a byte.
	marks := func(b []byte) uint64 {
		w := binary.LittleEndian.Uint64(b)
		return (w | (w - ' '*each) | (w + each)) & (0x80 * each)
	}
	i := 0
	for ; i <= len(b)-16; i += 16 {
		two := (*[16]byte)(b[i : i+16])
		if low, high := marks(two[:8]), marks(two[8:]); low != 0 {
			return i + bits.TrailingZeros64(low)/8
		} else if high != 0 {
			return i + 8 + bits.TrailingZeros64(high)/8
		}
	}
	if len(b) >= 16 && marks(b[len(b)-16:])|marks(b[len(b)-8:]) == 0 {
		return len(b)
	}
	for i < len(b) && b[i]-' ' < 0x7f-' ' {
		i++
	}
	return i
}

// IsText reports whether b is UTF-8 without control characters of ASCII, except for tabs and line ends.
func IsText(b []byte) bool {
	for _, c := range b {
		if c < ' ' && c != '\t' && c != '\n' && c != '\r' || c == 0x7f {
			return false
		}
	}
	return utf8.Valid(b)
}

// AppendEscaped appends a character as JSON escapes it, which is a pair of surrogates above U+FFFF.
func AppendEscaped(dst []byte, r rune) []byte {
	if high, low := utf16.EncodeRune(r); high != utf8.RuneError {
		return fmt.Appendf(dst, `\u%04x\u%04x`, high, low)
	}
	return fmt.Appendf(dst, `\u%04x`, r)
}
