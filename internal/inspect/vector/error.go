package vector

import (
	"errors"
	"fmt"
	"strings"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/tape"
)

// Error is the error of a line that could not be converted completely.
type Error struct {
	Offset   int    `json:"offset"` // in bytes; see the package documentation
	Path     string `json:"path"`   // Topics[0].Partitions[3].LeaderEpoch; "" for the line itself
	Expected string `json:"expected"`
	Found    string `json:"found"`
	Hint     string `json:"hint,omitempty"` // likely cause, or ""
}

// Error returns the error without its hint on one line.
func (e *Error) Error() string {
	where := fmt.Sprintf("offset 0x%04x: ", e.Offset)
	if e.Path != "" {
		where += e.Path + ": "
	}
	return where + "expected " + e.Expected + ", found " + e.Found
}

// appendTo appends the error as JSON.
func (e *Error) appendTo(dst []byte) []byte {
	return jsonform.AppendError(dst, &tape.Error{Offset: e.Offset, Path: e.Path, Expected: e.Expected, Found: e.Found, Hint: e.Hint})
}

func fromTape(e *tape.Error) *Error {
	return &Error{e.Offset, e.Path, e.Expected, e.Found, e.Hint}
}

// fromJSON converts an error of encoding. The column is the offset, because a line has no
// line feeds.
func fromJSON(err error) *Error {
	out := &Error{Expected: "JSON that fits the message", Found: err.Error()}
	var e *jsonform.Error
	if !errors.As(err, &e) {
		return out
	}
	out.Offset, out.Path, out.Found = e.Col-1, e.Path, e.Msg
	if rest, ok := strings.CutPrefix(e.Msg, "expected "); ok {
		if expected, found, ok := strings.Cut(rest, ", found "); ok {
			out.Expected, out.Found = expected, found
		}
	}
	if found, hint, ok := strings.Cut(out.Found, "; did you mean "); ok {
		out.Found, out.Hint = found, "did you mean "+hint
	}
	return out
}

// fromCatalog converts the error for an unknown message or version.
func fromCatalog(err error) *Error {
	return &Error{Expected: "a known message and version", Found: err.Error()}
}
