package view

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

// schemaToken matches a comment, or a key with its value if that is a string or a word.
var schemaToken = lazy.Compile(`//.*|("\w+": *)("(?:[^"\\]|\\.)*"|[\w.-]+)?`)

// schemaHTML writes the JSON of a schema with colours. Keys and comments are faint, so that names and types stand out.
func schemaHTML(p *pen, text string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		at := 0
		for _, m := range schemaToken().FindAllStringSubmatchIndex(line, -1) {
			if m[4] < 0 {
				continue
			}
			p.text(line[at:m[4]])
			tag := schemaTag(line[m[2]:m[3]])
			p.raw("<" + tag + ">")
			p.text(line[m[4]:m[5]])
			p.raw("</" + tag + ">")
			at = m[5]
		}
		p.text(line[at:])
		p.newline()
	}
}

// schemaTag returns the element for the value of a key. Each is short, because schemas have many values.
func schemaTag(key string) string {
	switch {
	case strings.HasPrefix(key, `"name"`):
		return "b"
	case strings.HasPrefix(key, `"type"`):
		return "var"
	case strings.HasPrefix(key, `"about"`):
		return "i"
	}
	return "span"
}
