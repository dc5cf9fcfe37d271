package produce

import (
	"bytes"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/walk"
)

// noteUnshown reports a flaw that the bytes for a field keep from the original, although its JSON lacks it. A line in which
// the user has typed the JSON again to repair it is the same as that of a copy.
func (c *encoder) noteUnshown(f *field, data []byte) {
	if c.Verbatim || f.member == "" || f.hasNewBytes || isNull(f.shown) || !f.isText() {
		return
	}
	text := data[format.Prefix(data).Start:]
	if bytes.Equal(text, f.shown) || !f.isCopy && f.shown[0] == '"' && f.format == value.JSON { // the latter is no JSON now
		return
	}
	if flaw := flawOf(text); flaw != "" && flaw != flawOf(f.shown) {
		c.notes.once(f.lineNumber, "%s has %s, which %s does not show, and which is written again; remove %[1]s to write only the JSON", f.member, flaw, f.name)
	}
}

// flawOf describes what strict parsers reject in some JSON, or returns "".
func flawOf(text []byte) string {
	switch isValid, _ := walk.Valid(text); {
	case bytes.HasPrefix(text, []byte("\ufeff")):
		return "a byte order mark"
	case !isValid, walk.Count(text) > walk.MaxTree: // such as after a prefix that only its registry shows
		return ""
	case !utf8.Valid(text):
		return "bytes that are not UTF-8"
	}
	return flawIn(new(walk.Scan(text, 0)))
}

func flawIn(n *walk.Node) string {
	if _, isText := n.Str(); n.Kind() == "string" && !isText {
		return "half of a surrogate pair"
	}
	if n.Kind() == "object" && len(membersOf(n)) < len(n.Inner) {
		return "a field twice"
	}
	for i := range n.Inner {
		if flaw := flawIn(&n.Inner[i]); flaw != "" {
			return flaw
		}
	}
	return ""
}
