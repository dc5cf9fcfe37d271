package jsonschema

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
)

// draft is the version of JSON Schema that a document names.
type draft int

const (
	anyDraft  draft = 0 // validators assume different ones, so the keywords of all apply
	draft4    draft = 4
	draft6    draft = 6
	draft7    draft = 7
	draft2019 draft = 2019
	draft2020 draft = 2020
)

func draftOf(uri string) draft {
	for part, d := range map[string]draft{"/draft-04/": draft4, "/draft-06/": draft6, "/draft-07/": draft7, "/draft/2019": draft2019} {
		if strings.Contains(uri, part) {
			return d
		}
	}
	if strings.Contains(uri, "/draft/20") {
		return draft2020
	}
	return anyDraft
}

// keyword describes one that the standard has for constraints.
type keyword struct {
	isValid     func(v any) bool // reports whether an argument can be checked
	first, last draft            // 0 for no limit
}

func (k keyword) isIn(d draft) bool {
	return d == anyDraft || k.first <= d && (k.last == 0 || d <= k.last)
}

func standardKeywords() map[string]keyword {
	all := map[string]keyword{}
	add := func(names string, k keyword) {
		for name := range strings.FieldsSeq(names) {
			all[name] = k
		}
	}
	texts, schemas := listOf(is[string]), listOf(isSchema)
	add("$ref pattern", keyword{isValid: is[string]})
	add("type", keyword{isValid: or(is[string], texts)})
	add("enum", keyword{isValid: is[[]any]})
	add("minimum maximum", keyword{isValid: is[json.Number]})
	add("exclusiveMinimum exclusiveMaximum", keyword{isValid: or(is[json.Number], is[bool])})
	add("multipleOf", keyword{isValid: func(v any) bool { return is[json.Number](v) && decimalOf(string(v.(json.Number))).sign > 0 }})
	add("minLength maxLength minItems maxItems minProperties maxProperties", keyword{isValid: isCount})
	add("uniqueItems", keyword{isValid: is[bool]})
	add("required", keyword{isValid: texts})
	add("items", keyword{isValid: or(isSchema, schemas)})
	add("not additionalProperties additionalItems", keyword{isValid: isSchema})
	add("allOf anyOf oneOf", keyword{isValid: func(v any) bool { return schemas(v) && len(v.([]any)) > 0 }})
	add("properties patternProperties", keyword{isValid: is[map[string]any]})
	add("dependencies", keyword{isValid: is[map[string]any], last: draft7})
	add("const", keyword{isValid: func(any) bool { return true }, first: draft6})
	add("contains propertyNames", keyword{isValid: isSchema, first: draft6})
	add("if then else", keyword{isValid: isSchema, first: draft7})
	add("minContains maxContains", keyword{isValid: isCount, first: draft2019})
	add("dependentRequired dependentSchemas", keyword{isValid: is[map[string]any], first: draft2019})
	add("prefixItems", keyword{isValid: schemas, first: draft2020})
	add("unevaluatedItems unevaluatedProperties $dynamicRef $recursiveRef", keyword{isValid: func(any) bool { return false }})
	return all
}

// isAnnotation reports whether a keyword is known to constrain no value.
func isAnnotation(name string) bool {
	switch name {
	case "$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$recursiveAnchor", "$vocabulary", "$comment", "$defs", "definitions",
		"title", "description", "default", "examples", "example", "deprecated", "readOnly", "writeOnly",
		"contentEncoding", "contentMediaType", "contentSchema", "javaType", "existingJavaType":
		return true
	}
	return strings.HasPrefix(name, "connect.")
}

func is[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

func isSchema(v any) bool { return is[bool](v) || is[map[string]any](v) }

func isCount(v any) bool {
	text, ok := v.(json.Number)
	return ok && text[0] != '-' && isInteger([]byte(text), anyDraft)
}

func or(a, b func(any) bool) func(any) bool { return func(v any) bool { return a(v) || b(v) } }

func listOf(isElement func(any) bool) func(any) bool {
	return func(v any) bool {
		list, ok := v.([]any)
		return ok && !slices.ContainsFunc(list, func(v any) bool { return !isElement(v) })
	}
}

// sift sets the keywords of a rule to those that are checked, and names the others.
func (c *compiler) sift(r *rule, written map[string]any) {
	r.keywords = map[string]any{}
	onlyRef := is[string](written["$ref"]) && r.draft < draft2019 // registries assume draft 7 unless a schema names another one
	for name, v := range written {
		switch k, isStandard := c.standard[name]; {
		case isAnnotation(name):
		case name == "format":
			// It concerns only strings, but OpenAPI also has it for the sizes of numbers.
			r.hasFormat = written["type"] == nil || slices.Contains(texts(written["type"]), "string")
			if r.hasFormat {
				c.unchecked[name] = true
			}
		case !isStandard: // standard validators ignore it, so it leaves no doubt about oneOf and not
			c.unchecked[name] = true
		case onlyRef && name != "$ref":
			c.skip(r, name+" beside $ref")
		case !k.isIn(r.draft) || !k.isValid(v):
			c.skip(r, name)
		default:
			r.keywords[name] = v
		}
	}
}

// skip names a part of a rule that is not checked.
func (c *compiler) skip(r *rule, name string) { r.isPartial, c.unchecked[name] = true, true }

// limits are the inclusive ones of a count.
type limits struct{ least, most int }

// limitsOf returns the limits of the keywords min and max with a suffix.
func (r *rule) limitsOf(suffix string, least int) limits {
	get := func(name string, otherwise int) int {
		text, ok := r.keywords[name].(json.Number)
		if !ok {
			return otherwise
		}
		x, _ := strconv.ParseFloat(string(text), 64) // infinite if it is too large
		return int(min(x, math.MaxInt32))
	}
	return limits{get("min"+suffix, least), get("max"+suffix, math.MaxInt32)}
}
