package input

import (
	"fmt"
	"strconv"
	"unicode/utf8"
)

// Error is an error with its place in the input. Line and Col start at 1, and Col counts
// characters. Offset is in bytes from the start of the text. Line is 0 if the error
// concerns the whole input, for example because it is empty.
type Error struct {
	Line, Col int
	Offset    int
	Msg       string
	Text      string // the whole text if it is in no format, and otherwise ""
}

// Error returns one line, such as: input line 3, column 14: "0g" is not a hex byte.
func (e *Error) Error() string {
	if e.Line == 0 {
		return "input: " + e.Msg
	}
	return fmt.Sprintf("input line %d, column %d: %s", e.Line, e.Col, e.Msg)
}

// syntaxError is an error of a parser. Its offset is in the plain text of the document,
// because parsers have no access to the original.
type syntaxError struct {
	at  int
	msg string
}

func (f *syntaxError) Error() string { return f.msg }

func failf(at int, format string, args ...any) error {
	return &syntaxError{at: at, msg: fmt.Sprintf(format, args...)}
}

// quote quotes s, which is truncated if it is long.
func quote(s []byte) string {
	const limit = 24
	if len(s) > limit {
		cut := limit
		for cut > 0 && !utf8.RuneStart(s[cut]) {
			cut--
		}
		return strconv.Quote(string(s[:cut]) + "…")
	}
	return strconv.Quote(string(s))
}

// word returns the start of s up to white space or a separator.
func word(s []byte) []byte {
	for i, c := range s {
		if i > 0 && (isBlank(c) || c == ',' || c == ';' || c == ':') {
			return s[:i]
		}
	}
	return s
}

// oneChar returns the first character of s.
func oneChar(s []byte) []byte {
	_, n := utf8.DecodeRune(s)
	return s[:n]
}
