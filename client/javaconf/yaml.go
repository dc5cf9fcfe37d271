package javaconf

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/textfile"
)

// parseYAML adds the settings of a file such as Spring's application.yml. Nested names are
// joined with dots, and lists with commas. A later document only counts if the first one activates its profile.
func (p *Properties) parseYAML(text []byte) error {
	d := yaml.NewDecoder(bytes.NewReader(text))
	steps := 0
	for first := true; ; first = false {
		var document yaml.Node
		switch err := d.Decode(&document); {
		case err == io.EOF:
			return nil
		case err != nil:
			return &Error{p.name, "", textfile.ExplainYAML(text, err)}
		case len(document.Content) == 0:
			continue
		}
		f := flattener{steps: &steps}
		if f.add("", document.Content[0], document.Line); steps > mostNodes {
			return &Error{p.name, "", fmt.Errorf("it has more than %d values, also through aliases", mostNodes)}
		}
		if !first && !p.activates(f.profile()) {
			if err := p.skipDocument(&f, document.Line); err != nil {
				return err
			}
			continue
		}
		for _, v := range f.values {
			if len(v.key) > maxKey {
				p.skipped = append(p.skipped, &Error{p.place(v.line), "", fmt.Errorf("ignored, because the name has more than %d bytes", maxKey)})
			} else {
				p.add(v.key, v.text, v.line)
			}
		}
	}
}

// activates reports whether the settings so far activate a profile.
func (p *Properties) activates(profile string) bool {
	active, _ := p.Get("spring.profiles.active")
	active = springDefault().ReplaceAllString(active, "$1")
	isActive := func(name string) bool { return strings.TrimSpace(name) == profile }
	return profile != "" && slices.ContainsFunc(strings.Split(active, ","), isActive)
}

var (
	springDefault = lazy.Compile(`\$\{[^:}]*:([^}]*)\}`)
	simpleProfile = lazy.Compile(`^[\w.-]+$`)
)

// skipDocument notes a later document. It is an error if that asks for TLS, and can apply without being activated.
func (p *Properties) skipDocument(f *flattener, line int) error {
	asksForTLS := func(v leaf) bool {
		return strings.Contains(v.key, "kafka") && strings.HasSuffix(strings.ToUpper(v.text), "SSL")
	}
	if !simpleProfile().MatchString(f.profile()) && slices.ContainsFunc(f.values, asksForTLS) {
		return &Error{p.place(line), "", errors.New("this document asks for TLS, but only the first one and those of its active profiles are read")}
	}
	p.skipped = append(p.skipped, &Error{p.place(line), "", errors.New("this document is ignored: only the first one is read")})
	return nil
}

// Limits of a YAML file.
const (
	maxKey    = 1000 // bytes of a name that is joined from nested ones
	mostNodes = 1 << 20
	mostDepth = 1000 // an anchor can merge itself
)

// leaf is a value with its joined name.
type leaf struct {
	key, text string
	line      int
}

// flattener collects the values of a document.
type flattener struct {
	values []leaf
	steps  *int
	depth  int
}

// profile returns the condition under which Spring applies the document, or "".
func (f *flattener) profile() string {
	for _, v := range f.values {
		if v.key == "spring.config.activate.on-profile" || v.key == "spring.profiles" {
			return v.text
		}
	}
	return ""
}

func (f *flattener) add(key string, n *yaml.Node, line int) {
	f.depth++
	defer func() { f.depth-- }()
	if *f.steps++; f.depth > mostDepth {
		*f.steps += mostNodes
	}
	switch n = cmp.Or(n.Alias, n); {
	case *f.steps > mostNodes:
	case len(key) > maxKey:
		f.values = append(f.values, leaf{key, "", line})
	case n.Kind == yaml.MappingNode:
		f.addMapping(key, n)
	case n.Kind == yaml.SequenceNode:
		*f.steps += len(n.Content)
		texts := lists.Each(n.Content, func(element *yaml.Node) string { return cmp.Or(element.Alias, element).Value })
		f.values = append(f.values, leaf{key, strings.Join(texts, ","), line})
	default:
		f.values = append(f.values, leaf{key, n.Value, line})
	}
}

// addMapping adds the entries of merge keys first, so that the own ones replace them.
func (f *flattener) addMapping(key string, n *yaml.Node) {
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value != "<<" {
			continue
		}
		merged := pair[1:]
		if pair[1].Kind == yaml.SequenceNode {
			merged = pair[1].Content
		}
		for _, m := range slices.Backward(merged) {
			f.add(key, m, pair[0].Line)
		}
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value != "<<" {
			f.add(strings.TrimPrefix(key+"."+pair[0].Value, "."), pair[1], pair[0].Line)
		}
	}
}

// isYAML reports whether the first setting of a text has a colon before any equals sign.
func isYAML(text []byte) bool {
	for line := range bytes.Lines(text) {
		if i := bytes.IndexAny(line, "#:="); i >= 0 && line[i] != '#' {
			return line[i] == ':'
		}
	}
	return false
}

// nestedName matches a name without a value, followed by an indented name or the element of a list.
var nestedName = lazy.Compile(`(?m)^[\w-]+:[ \t]*(#.*)?\n(\s*(#.*)?\n)*( +[\w.-]+:| *- )`)

func isNested(text []byte) bool { return nestedName().Match(text) }
