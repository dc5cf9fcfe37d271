package walk

import (
	"bytes"
	"iter"

	"github.com/kscope/kscope/internal/protocol/wire"
)

// The functions of this file read valid JSON without a tree, which would take up to 40 times its size.

// Skim is like Scan, but leaves Inner empty. See Node.Items.
func Skim(text []byte, at int) Node {
	at = skip(text, at)
	if text[at] != '{' && text[at] != '[' {
		return Scan(text, at)
	}
	for end, depth := at, 0; ; end++ {
		switch text[end] {
		case '"':
			end = closingQuote(text, end)
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth == 0 {
				return Node{Offset: at, Text: text[at : end+1]}
			}
		}
	}
}

// closingQuote returns the position of the quote that ends a string, or one beyond a text that lacks it.
func closingQuote(text []byte, opening int) (end int) {
	for end = opening + 1; end < len(text); end++ {
		if end += wire.UnescapedLen(text[end:]); end == len(text) || text[end] == '"' {
			break
		}
		if text[end] == '\\' {
			end++
		}
	}
	return end
}

// Items returns the elements of an array or the members of an object, with their indexes, as Skim does.
func (n *Node) Items() iter.Seq2[int, Node] {
	return func(yield func(int, Node) bool) {
		for i, at := 0, skip(n.Text, 1); at < len(n.Text)-1; i++ {
			item := Skim(n.Text, at)
			if n.Text[0] == '{' {
				name := item.Unquote()
				item = Skim(n.Text, item.Offset+len(item.Text))
				item.Name = name
			}
			at = skip(n.Text, item.Offset+len(item.Text))
			item.Offset += n.Offset
			if !yield(i, item) {
				return
			}
		}
	}
}

// MemberOf returns the member of an object with a name, or nil. The last of several counts, as in package json.
func MemberOf(object []byte, name string) (found []byte) {
	for at := skip(object, 1); object[at] == '"'; {
		key := Node{Text: object[at : closingQuote(object, at)+1]}
		value := Skim(object, at+len(key.Text))
		if at = skip(object, value.Offset+len(value.Text)); !key.is(name) {
			continue
		}
		found = value.Text
		if rest := object[at:]; bytes.IndexByte(rest, '\\') < 0 && !bytes.Contains(rest, []byte(name)) {
			break
		}
	}
	return found
}

// is reports whether a string has some contents, without allocating them unless it has escapes.
func (n *Node) is(text string) bool {
	plain := n.Text[1 : len(n.Text)-1]
	if len(plain) >= len(text) && bytes.IndexByte(plain, '\\') >= 0 {
		return n.Unquote() == text
	}
	return string(plain) == text
}

// Strings returns all strings in a text, including the names of members.
func Strings(text []byte) iter.Seq[string] {
	return func(yield func(string) bool) {
		for at := 0; at < len(text); at++ {
			if text[at] != '"' {
				continue
			}
			n := Scan(text, at)
			if at += len(n.Text) - 1; !yield(n.Unquote()) {
				return
			}
		}
	}
}

// EscapedStrings is like Strings for those with escapes. It does not read the others.
func EscapedStrings(text []byte) iter.Seq[string] {
	return func(yield func(string) bool) {
		for rest := text; ; {
			escape := bytes.IndexByte(rest, '\\')
			if escape < 0 {
				return
			}
			n := Scan(rest, bytes.LastIndexByte(rest[:escape], '"'))
			rest = rest[n.Offset+len(n.Text):]
			if !yield(n.Unquote()) {
				return
			}
		}
	}
}

// Count returns the number of values in a text, with empty containers twice. The text can be invalid.
func Count(text []byte) int {
	n := 1
	for at := 0; at < len(text); at++ {
		switch text[at] {
		case '"':
			at = closingQuote(text, at)
		case ',', '{', '[':
			n++
		}
	}
	return n
}
