package walk

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"
)

// AppendCompact appends valid JSON without white space.
func AppendCompact(dst, text []byte) []byte {
	if bytes.IndexByte(text, '\\') < 0 {
		return appendCompactWords(dst, text)
	}
	start := 0
	for i := 0; i < len(text); i++ {
		if text[i] == '"' {
			i = closingQuote(text, i)
		} else if text[i] <= ' ' {
			dst, start = append(dst, text[start:i]...), i+1
		}
	}
	return append(dst, text[start:]...)
}

// appendCompactWords is AppendCompact for a text without escapes, in which each quote begins or ends a string. It takes eight bytes
// at once, because the tokens are too short to be copied one by one.
func appendCompactWords(dst, text []byte) []byte {
	const each, low = 0x0101010101010101, 0x7f7f7f7f7f7f7f7f
	end := len(dst)
	dst = slices.Grow(dst, len(text))[:end+len(text)]
	var quotes uint64 // so far; only the lowest bit counts
	for ; len(text) >= 8; text = text[8:] {
		// These have the lowest bit of each byte that is a quote, white space, or in a string.
		word := binary.LittleEndian.Uint64(text)
		isQuote := ^((word&low ^ '"'*each) + low | word) >> 7 & each
		isSpace := ^(word&low + (0x7f-' ')*each | word) >> 7 & each
		isInside := (isQuote + quotes) * each // the product adds up the bytes before each
		quotes = isInside >> 56 & 1
		size := 8
		for spaces := isSpace &^ isInside; spaces != 0; size-- {
			before := uint64(1)<<(bits.Len64(spaces)-1) - 1
			word = word&before | word>>8&^before
			spaces &= before
		}
		binary.LittleEndian.PutUint64(dst[end:], word)
		end += size
	}
	dst = dst[:end]
	for _, c := range text {
		if c == '"' {
			quotes ^= 1
		}
		if c > ' ' || quotes == 1 {
			dst = append(dst, c)
		}
	}
	return dst
}
