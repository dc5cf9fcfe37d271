package profile

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	deepest     = 32  // levels of objects and arrays that are compared
	longestPath = 120 // characters
)

// pattern is what the read records have at one path.
type pattern struct {
	path     string
	hasNames bool // its objects are never maps
	types    []string
	elements *pattern // of arrays; nil if they were all empty

	fields   map[string]*pattern // of objects
	required []string            // the names that all objects have, sorted
	isMap    bool                // all keys are data

	// isOpen reports that new keys keep appearing, so that they can be data: one read object has a key that no other has,
	// or several later ones do.
	isOpen bool
	// isReplaced reports that a later object has none of the required names.
	isReplaced bool
}

// learn fills a pattern with the values at its path.
func (p *pattern) learn(values []any, depth int) {
	var objects []map[string]any
	var elements []any
	for _, v := range values {
		p.types = lists.AppendNew(p.types, typeOf(v))
		switch v := v.(type) {
		case map[string]any:
			objects = append(objects, v)
		case []any:
			elements = append(elements, v...)
		}
	}
	if elements != nil && depth < deepest {
		p.elements = &pattern{path: p.path + "[]"}
		p.elements.learn(elements, depth+1)
	}
	if objects != nil && depth < deepest {
		p.learnFields(objects, depth)
	}
}

func (p *pattern) learnFields(objects []map[string]any, depth int) {
	byKey := map[string][]any{}
	for _, object := range objects {
		for key, v := range object {
			byKey[key] = append(byKey[key], v)
		}
	}
	keys := slices.Sorted(maps.Keys(byKey))
	p.required = lists.Where(keys, func(key string) bool { return len(byKey[key]) == len(objects) && isName(key) })
	p.isMap = p.required == nil && !p.hasNames
	byName := map[string][]any{}
	for _, key := range keys {
		byName[p.nameOf(key)] = append(byName[p.nameOf(key)], byKey[key]...)
		if len(byKey[key]) == 1 {
			p.isOpen = true
		}
	}
	p.fields = map[string]*pattern{}
	for name, values := range byName {
		p.fields[name] = &pattern{path: p.pathOf(name)}
		p.fields[name].learn(values, depth+1)
	}
}

func (p *pattern) nameOf(key string) string {
	if p.isMap || !isName(key) {
		return anyName
	}
	return key
}

func (p *pattern) pathOf(name string) string {
	if p.path == "" {
		return name
	}
	return prose.Cut(p.path+"."+name, longestPath)
}

// deviation is a trait in which a value departs from a pattern.
type deviation struct {
	traffic.Trait
	object *pattern // in which a name is new or missing; nil for another type
}

// compare reports the deviations of a value. It does not look into a field that is new, or has a new type.
func (p *pattern) compare(v any, report func(deviation)) {
	kind := typeOf(v)
	if !slices.Contains(p.types, kind) && !slices.Contains(p.types, wider(kind)) {
		p.reportType(v, report)
		return
	}
	switch v := v.(type) {
	case map[string]any:
		p.compareFields(v, report)
	case []any:
		for i := 0; i < len(v) && p.elements != nil; i++ {
			p.elements.compare(v[i], report)
		}
	}
}

func (p *pattern) reportType(v any, report func(deviation)) {
	former := lists.Where(p.types, func(kind string) bool { return kind != null })
	if _, isLeaf := v.(leaf); former == nil && !isLeaf {
		return // a field that was always null has not shown its type
	}
	former = lists.Where(lists.Or(former, p.types), func(kind string) bool {
		return wider(kind) == kind || !slices.Contains(former, wider(kind))
	})
	t := traffic.Trait{Name: p.path, Type: typeOf(v)}
	if len(former) == 1 {
		t.Former = former[0]
	}
	report(deviation{Trait: t})
}

func (p *pattern) compareFields(object map[string]any, report func(deviation)) {
	if p.fields == nil {
		return // it is too deep
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		name := p.nameOf(key)
		if field := p.fields[name]; field != nil {
			field.compare(object[key], report)
		} else if !p.isMap { // a map that was always empty has not shown its values
			report(deviation{traffic.Trait{Name: p.pathOf(name)}, p})
		}
	}
	missing := lists.Where(p.required, func(name string) bool {
		_, ok := object[name]
		return !ok
	})
	for _, name := range missing {
		report(deviation{traffic.Trait{Name: p.pathOf(name), IsMissing: true}, p})
	}
	if missing != nil && len(missing) == len(p.required) && !p.hasNames {
		p.isReplaced = true
	}
}
