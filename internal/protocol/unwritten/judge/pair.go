package judge

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
)

// pair is a list of a request with the list of the response that has its results.
type pair struct {
	noun              string // for an element, such as "topic"
	request, response list
	inner             *pair // of lists in the elements, or nil
}

// list is the place of some elements below a struct.
type list struct {
	// path has the names of arrays. All but the last only group the elements, as directories do with topics.
	path []string
	// keys are the fields that identify an element, each by itself, as the name and the id of a topic do.
	// The name "" is the element itself.
	keys      []string
	errorCode string // the field of an element, or ""
}

// shape is a layout with the roles of its ops.
type shape struct {
	*layout.Layout
	roles []catalog.Role
}

func shapeOf(c *catalog.Catalog, l *layout.Layout) shape { return shape{l, c.Roles(l)} }

// array is an array below a struct.
type array struct {
	path    []string
	element int // op
}

// arrays returns the arrays of a struct, and after them those in their elements.
func (s shape) arrays(parent int) (all []array) {
	if !s.Ops[parent].Kind.IsStruct() {
		return nil
	}
	var deeper []array
	for op := range s.Fields(parent) {
		if !s.Ops[op].Kind.IsArray() {
			continue
		}
		name := []string{s.Info[op].Name}
		all = append(all, array{name, op + 1})
		for _, a := range s.arrays(op + 1) {
			deeper = append(deeper, array{slices.Concat(name, a.path), a.element})
		}
	}
	return append(all, deeper...)
}

// errorCode returns the name of the first error code of a struct, or "".
func (s shape) errorCode(parent int) string {
	if !s.Ops[parent].Kind.IsStruct() {
		return ""
	}
	for op := range s.Fields(parent) {
		if s.roles[op] == catalog.ErrorRole {
			return s.Info[op].Name
		}
	}
	return ""
}

// key is a field that may identify an element.
type key struct {
	field string // "" for the element itself
	name  string // of the field, or of the array in the singular
	role  catalog.Role
}

// nouns has the roles that identify things.
var nouns = map[catalog.Role]string{
	catalog.TopicRole: "topic", catalog.TopicIDRole: "topic", catalog.PartitionRole: "partition",
	catalog.GroupRole: "group", catalog.TransactionRole: "transactional id",
}

// keys returns the fields of the elements of an array that have a role in nouns, or else their strings and uuids.
func (s shape) keys(a array) []key {
	var named, others []key
	add := func(op int, k key) {
		switch kind := s.Ops[op].Kind; {
		case kind.IsArray():
		case nouns[s.roles[op]] != "":
			k.role = s.roles[op]
			named = append(named, k)
		case kind.IsString() || kind == layout.UUID:
			others = append(others, k)
		}
	}
	if s.Ops[a.element].Kind.IsStruct() {
		for op := range s.Fields(a.element) {
			add(op, key{field: s.Info[op].Name, name: s.Info[op].Name})
		}
	} else {
		add(a.element, key{name: strings.TrimSuffix(a.path[len(a.path)-1], "s")})
	}
	if len(named) > 0 {
		return named
	}
	return others
}

// identifies reports whether a key of the request has the same values as one of the response. The name of
// an array may have a prefix, as CoordinatorKeys has for Key.
func (k key) identifies(result key) bool {
	if k.role != "" || result.role != "" {
		return k.role == result.role
	}
	return k.name == result.name || k.field == "" && strings.HasSuffix(k.name, result.name)
}

// findPair returns the first lists below a struct of the request and one of the response that belong together, or nil.
func findPair(request, response shape, asked, answered int) *pair {
	for _, results := range response.arrays(answered) {
		if !slices.Contains(response.roles[results.element:response.Ops[results.element].End], catalog.ErrorRole) {
			continue // a description, such as the members of a group
		}
		for _, items := range request.arrays(asked) {
			p := &pair{request: list{path: items.path}, response: list{path: results.path, errorCode: response.errorCode(results.element)}}
			p.setKeys(request.keys(items), response.keys(results))
			if p.noun != "" {
				p.inner = findPair(request, response, items.element, results.element)
				return p
			}
		}
	}
	return nil
}

// setKeys keeps the keys that both lists have, and names the elements after the first.
func (p *pair) setKeys(asked, answered []key) {
	for _, result := range answered {
		i := slices.IndexFunc(asked, func(k key) bool { return k.identifies(result) })
		noun := nouns[result.role]
		if noun == "" {
			noun = result.name
		}
		// A partition beside its topic is no key by itself.
		if i < 0 || result.role != "" && p.noun != "" && p.noun != noun {
			continue
		}
		if p.noun == "" {
			p.noun = noun
		}
		p.request.keys, p.response.keys = append(p.request.keys, asked[i].field), append(p.response.keys, result.field)
	}
}
