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
}

// pattern returns nil if the text is not a regular expression that Go supports.
func (c *compiler) pattern(text string) *pattern {
	if p, known := c.patterns[text]; known {
		return p
	}
	c.patterns[text] = nil
	if !c.reserve(sizeOfText(text)) {
		return nil
	}
	tree, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return nil
	}
	size, repeats := measure(tree)
	if !c.reserve(size) {
		return nil
	}
	re, err := regexp.Compile(text)
	if err != nil {
		return nil
	}
	if repeats == 1 && strings.HasPrefix(text, "^") { // as in ^[a-z]{1,255}$
		size = min(size, len(text))
	}
	c.patterns[text] = &pattern{re, size}
	return c.patterns[text]
}

// reserve reports whether the limit has room for some more instructions, and notes the error.
func (c *compiler) reserve(size int) bool {
	if c.size += size; c.size > maxPatterns {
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
