package jsonschema

import (
	"math"
	"slices"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value/walk"
)

// Limits of one check, because references can form cycles and repeat work. A step takes up to 100 ns.
const (
	maxDepth     = 1000 // rules in each other
	baseSteps    = 10000
	stepsPerByte = 100
	// Long values get fewer steps for each byte.
	longSteps, longStepsPerByte = 12_000_000, 4
	bytesPerStep                = 32 // that are only skipped or copied
)

// Check returns the first mismatch in valid JSON, or nil. It builds no tree of the JSON.
func (s *Schema) Check(text []byte) *Mismatch {
	c := checker{steps: min(baseSteps+stepsPerByte*len(text), longSteps+longStepsPerByte*len(text))}
	root := walk.Skim(text, 0)
	switch m := c.check(s.root, &root); {
	case c.steps < 0:
		return &Mismatch{Expected: "a schema that can be checked in linear time", Found: "too many steps"}
	case m != nil:
		return m.describe()
	}
	return nil
}

type checker struct{ steps, depth int }

// spend reports whether some steps were left.
func (c *checker) spend(steps int) bool {
	c.steps -= steps
	return c.steps >= 0
}

func (c *checker) check(r *rule, n *walk.Node) *misfit {
	if c.depth == maxDepth {
		c.steps = -1
	}
	if r == nil || !c.spend(1+len(r.types)/8) {
		return nil
	}
	c.depth++
	defer func() { c.depth-- }()
	kind := n.Kind()
	if kind == "number" || kind == "string" {
		c.spend(len(n.Text) / bytesPerStep)
	}
	switch {
	case r.never:
		return mismatch(n, "no value here")
	case r.types != nil && !r.hasType(n, kind):
		return mismatch(n, "%s", later(r.typeList))
	case r.values != nil && !c.isAmong(r, n):
		return mismatch(n, "one of %s", later(r.valueList))
	}
	if m := c.contents(r, n, kind); m != nil {
		return m
	}
	return c.combined(r, n)
}

func (r *rule) hasType(n *walk.Node, kind string) bool {
	if slices.Contains(r.types, kind) {
		return true
	}
	return kind == "number" && slices.Contains(r.types, "integer") && n.Number() == math.Trunc(n.Number())
}

// matches returns true if the steps do not suffice.
func (c *checker) matches(p *pattern, text string) bool {
	return !c.spend(1+p.width*len(text)/8) || p.MatchString(text)
}

func (c *checker) contents(r *rule, n *walk.Node, kind string) *misfit {
	switch kind {
	case "number":
		return r.bounds(n)
	case "string":
		text := n.Unquote()
		if r.pattern != nil && !c.matches(r.pattern, text) {
			return mismatch(n, "a string that matches %s", r.pattern)
		}
		return r.count(n, utf8.RuneCountInString(text), "minLength", "maxLength", "character")
	case "array":
		return c.array(r, n)
	case "object":
		return c.object(r, n)
	}
	return nil
}

// reach pays for an item of a container, and reports whether steps were left.
func (c *checker) reach(item *walk.Node) bool {
	return c.spend(1 + (len(item.Name)+len(item.Text))/bytesPerStep)
}

func (c *checker) array(r *rule, n *walk.Node) *misfit {
	if !r.hasItems {
		return nil
	}
	count := 0
	for i, item := range n.Items() {
		own := r.items
		if count++; i < len(r.prefix) {
			own = r.prefix[i]
		}
		if !c.reach(&item) {
			return nil
		}
		if m := c.check(own, &item); m != nil {
			return m.in(i)
		}
	}
	c.spend(len(n.Text) / (4 * bytesPerStep)) // white space
	return r.count(n, count, "minItems", "maxItems", "element")
}

func (c *checker) object(r *rule, n *walk.Node) *misfit {
	if !r.hasMembers || !c.spend(len(r.required)/4) {
		return nil
	}
	count, present := 0, make([]bool, len(r.required))
	for _, item := range n.Items() {
		if count++; !c.reach(&item) {
			return nil
		}
		if m := c.member(r, &item); m != nil {
			return m.in(item.Name)
		}
		if i, ok := r.requiredAt[item.Name]; ok {
			present[i] = true
		}
	}
	c.spend(len(n.Text) / (4 * bytesPerStep)) // white space
	if i := slices.Index(present, false); i >= 0 {
		return &misfit{offset: n.Offset, format: "the field %q", args: []any{r.required[i]}}
	}
	return r.count(n, count, "minProperties", "maxProperties", "field")
}

func (c *checker) member(r *rule, n *walk.Node) *misfit {
	own, known := r.properties[n.Name]
	for _, p := range r.patterns {
		if !c.matches(p.pattern, n.Name) {
			continue
		}
		if m := c.check(p.rule, n); m != nil {
			return m
		}
		known = true
	}
	if !known {
		own = r.additional
	}
	return c.check(own, n)
}

func (r *rule) count(n *walk.Node, count int, least, most, unit string) *misfit {
	if limit, ok := r.keywords[least].(float64); ok && float64(count) < limit {
		return mismatch(n, "at least %s", prose.Count(int(limit), unit))
	}
	if limit, ok := r.keywords[most].(float64); ok && float64(count) > limit {
		return mismatch(n, "at most %s", prose.Count(int(limit), unit))
	}
	return nil
}

func (r *rule) bounds(n *walk.Node) *misfit {
	if !r.hasBounds {
		return nil
	}
	x := n.Number()
	for _, b := range [...]struct {
		inclusive, exclusive, within, beyond string
		sign                                 float64
	}{{"minimum", "exclusiveMinimum", "at least", "more than", 1}, {"maximum", "exclusiveMaximum", "at most", "less than", -1}} {
		limit, ok := r.keywords[b.inclusive].(float64)
		if ok && b.sign*x < b.sign*limit {
			return mismatch(n, "%s %v", b.within, limit)
		}
		if r.keywords[b.exclusive] != true { // draft 4 has a boolean
			limit, ok = r.keywords[b.exclusive].(float64)
		}
		if ok && b.sign*x <= b.sign*limit {
			return mismatch(n, "%s %v", b.beyond, limit)
		}
	}
	return nil
}

func (c *checker) combined(r *rule, n *walk.Node) *misfit {
	for _, inner := range r.all {
		if m := c.check(inner, n); m != nil || c.steps < 0 {
			return m
		}
	}
	// A rule that is only partly checked can fit too often, so that oneOf counts as anyOf.
	for _, choices := range [...][]*rule{r.any, r.one} {
		if m := c.choice(choices, n); m != nil {
			return m
		}
	}
	return nil
}

// choice returns the mismatch of the alternative that fits longest, or nil if one fits.
func (c *checker) choice(choices []*rule, n *walk.Node) (best *misfit) {
	var expected []*misfit
	for _, r := range choices {
		m := c.check(r, n)
		c.spend(1) // for the misfit
		switch {
		case m == nil:
			return nil
		case m.offset == n.Offset && len(expected) < 8:
			expected = append(expected, m)
		}
		if best == nil || m.offset > best.offset {
			best = m
		}
	}
	if best != nil && best.offset == n.Offset {
		return mismatch(n, "%s", either(expected))
	}
	return best
}

// isAmong reports whether a value is one of the enum or the const of a rule.
func (c *checker) isAmong(r *rule, n *walk.Node) bool {
	if v, ok := scalarOf(n); ok {
		return r.scalars[v]
	}
	return slices.ContainsFunc(r.containers, func(v any) bool { return c.equals(n, v) })
}

// scalarOf returns a value as package json decodes it, unless it is a container.
func scalarOf(n *walk.Node) (v any, ok bool) {
	switch n.Kind() {
	case "boolean":
		return n.Text[0] == 't', true
	case "number":
		return n.Number(), true
	case "string":
		return n.Unquote(), true
	}
	return nil, n.Kind() == "null"
}

// equals returns true if the steps do not suffice.
func (c *checker) equals(n *walk.Node, v any) bool {
	if !c.reach(n) {
		return true
	}
	if own, ok := scalarOf(n); ok {
		return own == v
	}
	list, isArray := v.([]any)
	members, isObject := v.(map[string]any)
	if kind := n.Kind(); isArray != (kind == "array") || isObject != (kind == "object") {
		return false
	}
	count := 0
	for i, item := range n.Items() {
		want, ok := members[item.Name]
		if count++; i < len(list) {
			want, ok = list[i], true
		}
		if !ok || !c.equals(&item, want) {
			return false
		}
	}
	return count == len(list)+len(members)
}
