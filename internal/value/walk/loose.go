package walk

import (
	"bytes"
	"unicode/utf8"
)

// Repair returns compact JSON for an object or an array that is invalid only in two common ways. It returns nil for other bytes.
//
// NaN and Infinity, as Python writes them, become strings, as in the JSON of Avro and Protobuf. A byte that is no UTF-8 becomes
// the character of Latin-1.
func Repair(data []byte) []byte {
	data = bytes.TrimSpace(data)
	if len(data) < len("{}") || len(data) > MaxJSON/2 || data[0] != '{' && data[0] != '[' {
		return nil
	}
	text := make([]byte, 0, len(data)+len(`""`))
	for at := 0; at < len(data); {
		end := at + 1
		if data[at] == '"' {
			end = min(closingQuote(data, at)+1, len(data))
			text = appendAsUTF8(text, data[at:end])
		} else if word := nonFiniteAt(data[at:]); word != "" {
			end = at + len(word)
			text = append(append(append(text, '"'), word...), '"')
		} else {
			text = append(text, data[at])
		}
		at = end
	}
	if ok, _ := Valid(text); !ok {
		return nil
	}
	return AppendCompact(nil, text)
}

// nonFiniteAt returns the name of a number that JSON lacks if a text begins with it, or else "".
func nonFiniteAt(text []byte) string {
	for _, word := range [...]string{"NaN", "Infinity", "-Infinity"} {
		if text[0] == word[0] && bytes.HasPrefix(text, []byte(word)) {
			return word
		}
	}
	return ""
}

func appendAsUTF8(dst, text []byte) []byte {
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if size == 1 {
			r = rune(text[0])
		}
		dst = utf8.AppendRune(dst, r)
		text = text[size:]
	}
	return dst
}
