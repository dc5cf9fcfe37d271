package input

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
)

// encoding is the encoding of a document.
type encoding int

const (
	asItIs encoding = iota // not decoded
	utf8Plain
	utf8Mark // starts with EF BB BF
	utf16LE  // starts with FF FE
	utf16BE  // starts with FE FF
)

// document is an input that is text. The plain text is UTF-8 without a byte order mark,
// and no-break spaces are replaced by spaces.
type document struct {
	original []byte
	encoding encoding
	plain    []byte
}

// readDocument decodes text. If b is binary, ok is false and bad is the position of the
// first byte that is not text.
func readDocument(b []byte) (d document, bad int, ok bool) {
	if plain, enc, is := fromUTF16(b); is {
		return document{b, enc, plain}, 0, true
	}
	body, enc := b, utf8Plain
	if bytes.HasPrefix(b, []byte("\xef\xbb\xbf")) {
		body, enc = b[3:], utf8Mark
	}
	if i := firstNonText(body); i >= 0 {
		return document{}, i + len(b) - len(body), false
	}
	if bytes.IndexByte(body, '\n') < 0 { // some terminals copy lines with carriage returns alone
		body = bytes.ReplaceAll(body, []byte("\r"), []byte("\n"))
	}
	return document{b, enc, bytes.ReplaceAll(body, []byte("\u00a0"), []byte(" "))}, 0, true
}

func firstNonText(b []byte) int {
	for i := 0; i < len(b); {
		if c := b[i]; c < utf8.RuneSelf {
			if c < ' ' && !isBlank(c) || c == 0x7f {
				return i
			}
			i++
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		if n == 1 || unicode.IsControl(r) {
			return i
		}
		i += n
	}
	return -1
}

// fromUTF16 decodes UTF-16, which PowerShell writes on redirection. The text has to
// start with a byte order mark and be ASCII, because b may be binary.
func fromUTF16(b []byte) ([]byte, encoding, bool) {
	if len(b) < 4 || len(b)%2 != 0 {
		return nil, 0, false
	}
	var enc encoding
	low := 0
	switch {
	case b[0] == 0xff && b[1] == 0xfe:
		enc = utf16LE
	case b[0] == 0xfe && b[1] == 0xff:
		enc, low = utf16BE, 1
	default:
		return nil, 0, false
	}
	plain := make([]byte, 0, len(b)/2-1)
	for i := 2; i < len(b); i += 2 {
		c := b[i+low]
		if c == 0xa0 {
			c = ' '
		}
		if b[i+1-low] != 0 || c >= 0x7f || c < ' ' && !isBlank(c) {
			return nil, 0, false
		}
		plain = append(plain, c)
	}
	return plain, enc, true
}

// locate returns an Error for a position in the plain text.
func (d document) locate(at int, msg string) *Error {
	at = min(at, len(d.plain))
	e := &Error{Line: 1, Col: 1, Msg: msg}
	start := 0
	if i := bytes.LastIndexByte(d.plain[:at], '\n'); i >= 0 {
		e.Line += bytes.Count(d.plain[:at], []byte("\n"))
		start = i + 1
	}
	e.Col += utf8.RuneCount(d.plain[start:at])
	e.Offset = d.originalOffset(at)
	return e
}

func (d document) originalOffset(at int) int {
	i := 0
	switch d.encoding {
	case asItIs:
		return at
	case utf16LE, utf16BE:
		return 2 + 2*at
	case utf8Mark:
		i = 3
	}
	for ; at > 0; at-- {
		if bytes.HasPrefix(d.original[i:], []byte("\u00a0")) {
			i++
		}
		i++
	}
	return i
}

func isBlank(c byte) bool {
	return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == '\v'
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// nibble returns the value of a hex digit, or -1.
func nibble(c byte) int {
	switch {
	case isDigit(c):
		return int(c - '0')
	case 'a' <= c|0x20 && c|0x20 <= 'f':
		return int(c|0x20-'a') + 10
	}
	return -1
}

func isHex(c byte) bool { return nibble(c) >= 0 }

// hexRun returns the number of hex digits at the start of s.
func hexRun(s []byte) int {
	n := 0
	for n < len(s) && isHex(s[n]) {
		n++
	}
	return n
}

// blankRun returns the number of white space characters at the start of s.
func blankRun(s []byte) int {
	n := 0
	for n < len(s) && isBlank(s[n]) {
		n++
	}
	return n
}

// unwrap removes all layers of white space, trailing punctuation, quotes and brackets
// around a text. It returns the rest and its position.
func unwrap(text []byte) ([]byte, int) {
	at, end := 0, len(text)
	for at < end {
		last := text[end-1]
		switch {
		case isBlank(text[at]):
			at++
		case isBlank(last) || last == ';' || last == ',':
			end--
		case end-at > 1 && closes(text[at], last):
			at, end = at+1, end-1
		default:
			return text[at:end], at
		}
	}
	return nil, at
}

func closes(open, last byte) bool {
	i := strings.IndexByte("\"'`[({<", open)
	return i >= 0 && last == "\"'`])}>"[i]
}

// mayHaveBytes reports whether a text has escapes, zeros in base64, a long run of hex
// digits, or many numbers in a row. It is much faster than a search for each notation.
func mayHaveBytes(text []byte) bool {
	const digits, numbers = 16, 8 // more than in the time of a log line
	for _, mark := range []string{`\x`, `\0`, `\u00`, "<<", "AAA", "0x", "0000"} {
		if bytes.Contains(text, []byte(mark)) {
			return true
		}
	}
	inRow := 0
	for word := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r > 'z' || !isLetter(byte(r)) && !isDigit(byte(r)) }) {
		if inRow++; hexRun(word) < len(word) {
			inRow = 0
		} else if len(word) >= digits || inRow >= numbers {
			return true
		}
	}
	return false
}
