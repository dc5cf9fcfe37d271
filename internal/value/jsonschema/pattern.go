package jsonschema

import (
	"cmp"
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"
)

// maxPatterns limits the instructions of all patterns of a schema. Each takes about 100 bytes.
const maxPatterns = 500_000

// pattern is a regular expression with its cost.
type pattern struct {
	*regexp.Regexp
	width int // instructions that can be active for one character
	text  string
}

// String returns the pattern as the schema has it.
func (p *pattern) String() string { return p.text }

// pattern returns nil if the text is not a regular expression that Go supports.
func (c *compiler) pattern(text string) *pattern {
	if p, known := c.patterns[text]; known {
		return p
	}
	c.patterns[text] = nil
	inGo := text
	if len(text) <= maxPatterns { // a longer one is refused
		inGo = translate(text)
	}
	if !c.reserve(sizeOfText(inGo)) {
		return nil
	}
	tree, err := syntax.Parse(inGo, syntax.Perl)
	if err != nil {
		return nil
	}
	size, repeats := measure(tree)
	if !c.reserve(size) {
		return nil
	}
	re, err := regexp.Compile(inGo)
	if err != nil {
		return nil
	}
	if repeats == 1 && strings.HasPrefix(text, "^") { // as in ^[a-z]{1,255}$
		size = min(size, len(text))
	}
	c.patterns[text] = &pattern{re, size, text}
	return c.patterns[text]
}

// The contents of classes for \s and \S of ECMA-262. Both end with a range, so that a hyphen after them begins none.
const (
	spaces    = `\s\v` + "\u00a0\u1680\u2028\u2029\u202f\u205f\u3000\ufeff\u2000-\u200a"
	nonSpaces = `\d` + "\x00-\x08\x0e-\x1f!-\u009f\u00a1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff" +
		"\u3001-\ufefe\uff00-\U0010ffff"
)

// atom matches a quotation, an escape, a class or a dot.
var atom = regexp.MustCompile(`(?s)\\Q.*?(\\E|$)|\\.|\[\^?\]?(\[:\^?\w+:\]|\\.|[^\]])*(\]|$)|\.`)

var inClass = strings.NewReplacer(`\\`, `\\`, `\s`, spaces, `\S`, nonSpaces)

// translate returns a pattern in which \s, \S and the dot have the meaning of ECMA-262 for Go.
func translate(text string) string {
	hasDotAll := strings.Contains(text, "(?s")
	return atom.ReplaceAllStringFunc(text, func(s string) string {
		switch {
		case s == `\s`:
			return "[" + spaces + "]"
		case s == `\S`:
			return "[^" + spaces + "]"
		case s == "." && !hasDotAll:
			return "[^\n\r\u2028\u2029]"
		case s[0] == '[':
			return inClass.Replace(s)
		}
		return s
	})
}

// reserve reports whether the limit has room for some more instructions, and notes the error.
func (c *compiler) reserve(size int) bool {
	c.size += size
	if c.size > maxPatterns {
		c.err = cmp.Or(c.err, errors.New("the patterns of the schema are too large"))
	}
	return c.err == nil
}

// sizeOfText estimates the cost of parsing. Classes of Unicode and the folding of ranges are expensive.
func sizeOfText(text string) int {
	const class, folded = 100, 1000
	size := len(text) + class*(strings.Count(text, `\p`)+strings.Count(text, `\P`))
	if strings.Contains(text, "(?i") {
		size += folded * strings.Count(text, "-")
	}
	return size
}

// measure estimates the instructions of an expression, and counts its repetitions.
func measure(e *syntax.Regexp) (size, repeats int) {
	size = 1 + len(e.Rune)/16
	if e.Op == syntax.OpLiteral {
		size = len(e.Rune)
	}
	for _, sub := range e.Sub {
		n, r := measure(sub)
		size, repeats = size+n, repeats+r
	}
	switch e.Op {
	case syntax.OpRepeat:
		return size * max(e.Min, e.Max, 1), repeats + 1
	case syntax.OpStar, syntax.OpPlus, syntax.OpQuest:
		return size, repeats + 1
	}
	return size, repeats
}
