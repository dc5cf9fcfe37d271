package jsonschema

import (
	"net/url"
	"strconv"
	"strings"
)

// place is a value in a document. It is compiled once, however many references lead to or through it.
type place struct {
	tree  any
	rule  *rule
	inner map[string]*place

	draft    draft
	resource *place // to which # refers: the document, or a schema in it that has its own id
}

// at returns the place of a member or an element. Its tree is nil if there is none.
func (p *place) at(step string) *place {
	var tree any
	switch v := p.tree.(type) {
	case map[string]any:
		tree = v[step]
	case []any:
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(v) {
			tree, step = v[i], strconv.Itoa(i) // also for 01
		}
	}
	if tree == nil {
		return &place{}
	}
	if p.inner == nil {
		p.inner = map[string]*place{}
	}
	if p.inner[step] == nil {
		inner := &place{tree: tree, draft: p.draft, resource: p.resource}
		if inner.hasID() {
			inner.resource = inner
		}
		p.inner[step] = inner
	}
	return p.inner[step]
}

func (p *place) hasID() bool {
	members, _ := p.tree.(map[string]any)
	id, _ := members["$id"].(string)
	if p.draft == draft4 {
		id, _ = members["id"].(string)
	}
	return id != "" && id[0] != '#' && (p.draft >= draft2019 || members["$ref"] == nil)
}

// follow is like at for a JSON pointer.
func (p *place) follow(pointer string) *place {
	pointer, err := url.PathUnescape(pointer)
	if err != nil || pointer != "" && pointer[0] != '/' {
		return &place{}
	}
	if pointer == "" {
		return p
	}
	for step := range strings.SplitSeq(pointer[1:], "/") {
		if p = p.at(strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")); p.tree == nil {
			break
		}
	}
	return p
}
