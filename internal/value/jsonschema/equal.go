package jsonschema

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/value/walk"
)

// appendNormal appends bytes that are the same for equal values, and only for them. They are incomplete if the steps do not suffice.
func (c *checker) appendNormal(dst []byte, n *walk.Node) []byte {
	if !c.reach(n) {
		return dst
	}
	switch n.Kind() {
	case "number":
		d := decimalOf(string(n.Text))
		dst = append(append(dst, "-0+"[d.sign+1]), d.digits...)
		return append(strconv.AppendInt(append(dst, 'e'), d.exponent, 10), ';')
	case "string":
		return appendSized(dst, n.Unquote())
	case "array":
		dst = append(dst, '[')
		for _, item := range n.Items() {
			if dst = c.appendNormal(dst, &item); c.steps < 0 {
				break
			}
		}
		return append(dst, ']')
	case "object":
		var members [][]byte
		for _, item := range n.Items() {
			if members = append(members, c.appendNormal(appendSized(nil, item.Name), &item)); !c.spend(2) {
				break
			}
		}
		slices.SortFunc(members, bytes.Compare)
		return append(append(append(dst, '{'), bytes.Join(members, nil)...), '}')
	}
	return append(dst, n.Text...)
}

func appendSized(dst []byte, text string) []byte {
	return append(append(strconv.AppendInt(append(dst, '"'), int64(len(text)), 10), ':'), text...)
}

// choices are the values of enum or const.
type choices struct {
	values       []any
	normal       map[string]bool
	hasContainer bool
}

// addChoices adds the values of one keyword to a rule.
func (c *compiler) addChoices(r *rule, values []any) {
	all := choices{values: values, normal: map[string]bool{}}
	for i := 0; i < len(values) && c.normalizer.steps >= 0; i++ {
		text, _ := json.Marshal(values[i]) // it comes from JSON
		n := walk.Skim(text, 0)
		all.normal[string(c.normalizer.appendNormal(nil, &n))] = true
		all.hasContainer = all.hasContainer || isContainer(&n)
	}
	if c.normalizer.steps < 0 {
		c.err = cmp.Or(c.err, errors.New("the enums of the schema are too large"))
	}
	r.choices = append(r.choices, all)
}

func isContainer(n *walk.Node) bool { return n.Text[0] == '[' || n.Text[0] == '{' }

func (c *checker) isAmong(all *choices, n *walk.Node) bool {
	if isContainer(n) && !all.hasContainer {
		return false
	}
	c.buffer = c.appendNormal(c.buffer[:0], n)
	return all.normal[string(c.buffer)]
}

// unique checks uniqueItems. It keeps hashes, because the elements can be long.
func (c *checker) unique(n *walk.Node) *misfit {
	c.spend(len(n.Text) / (4 * bytesPerStep)) // white space
	seen := map[[16]byte]bool{}
	for i, item := range n.Items() {
		c.buffer = c.appendNormal(c.buffer[:0], &item)
		if !c.spend(3) {
			return nil
		}
		sum := sha256.Sum256(c.buffer)
		if seen[[16]byte(sum[:])] {
			return mismatch(&item, "an element that differs from the previous ones (uniqueItems)").in(i)
		}
		seen[[16]byte(sum[:])] = true
	}
	return nil
}

// repeated returns the first field that an object in a tree has twice. Parsers differ in which one counts.
func repeated(n *walk.Node) *misfit {
	var seen map[string]bool
	if n.Kind() == "object" {
		seen = make(map[string]bool, len(n.Inner))
	}
	for i := range n.Inner {
		item := &n.Inner[i]
		m := repeated(item)
		if seen[item.Name] {
			m = mismatch(item, "this field only once")
		}
		switch {
		case m != nil && seen != nil:
			return m.in(item.Name)
		case m != nil:
			return m.in(i)
		case seen != nil:
			seen[item.Name] = true
		}
	}
	return nil
}
