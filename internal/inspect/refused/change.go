package refused

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/layout"
)

type object = map[string]any

// change sets one field of a request.
type change struct {
	path  string // the end of the path of the field, in the names of JSON
	value string // JSON, or one of the words below
}

// Values that are not JSON.
const (
	twice    = "twice" // repeats the first element of an array
	longText = "long:" // precedes the length of a string
)

// parseChanges reads a line of examples.txt.
func parseChanges(line string) (all []change) {
	for word := range strings.FieldsSeq(line) {
		path, value, _ := strings.Cut(word, "=")
		all = append(all, change{path, value})
	}
	return all
}

// fieldPaths returns the paths of all fields of a request in the names of JSON, without indexes, outer ones first.
func fieldPaths(l, batch *layout.Layout) []string {
	all := appendPaths(nil, l, 0, "", batch)
	slices.SortStableFunc(all, func(a, b string) int { return strings.Count(a, ".") - strings.Count(b, ".") })
	return all
}

func appendPaths(all []string, l *layout.Layout, parent int, prefix string, batch *layout.Layout) []string {
	for op := range l.Fields(parent) {
		path, kind := prefix+l.Info[op].Key, l.Ops[op].Kind
		all = append(all, path)
		switch {
		case kind.IsRecords():
			all = append(appendPaths(all, batch, 0, path+".", nil), path+".compressedRecords")
		case kind.IsStruct():
			all = appendPaths(all, l, op, path+".", batch)
		case kind.IsArray() && l.Ops[op+1].Kind.IsStruct():
			all = appendPaths(all, l, op+1, path+".", batch)
		}
	}
	return all
}

// resolve returns the first of some paths that a change selects, or "".
func (c change) resolve(paths []string) string {
	for _, path := range paths {
		if strings.HasSuffix("."+path, "."+c.path) {
			return path
		}
	}
	return ""
}

// apply changes the field at a path, which leads through the first element of each array. It adds missing structs.
func (c change) apply(fields object, path string) error {
	name, rest, isInside := strings.Cut(path, ".")
	if !isInside {
		return c.set(fields, name)
	}
	if list, ok := fields[name].([]any); ok {
		if len(list) == 0 {
			list = []any{object{}}
			fields[name] = list
		}
		if first, ok := list[0].(object); ok {
			return c.apply(first, rest)
		}
	}
	inner, ok := fields[name].(object)
	if !ok {
		return fmt.Errorf("%s has no fields", name)
	}
	return c.apply(inner, rest)
}

func (c change) set(fields object, name string) error {
	var length int
	if _, err := fmt.Sscanf(c.value, longText+"%d", &length); err == nil {
		fields[name] = strings.Repeat("x", length)
		return nil
	}
	if c.value == twice {
		list, _ := fields[name].([]any)
		fields[name] = slices.Concat(list, list[:min(1, len(list))])
		return nil
	}
	parsed, err := body.Parse([]byte(`{"value":` + c.value + "}"))
	if err != nil {
		return err
	}
	if name == "compressedRecords" {
		delete(fields, "records") // otherwise they would be compressed again
	}
	fields[name] = parsed["value"]
	return nil
}

// unseal removes the lengths and checksums of batches, so that they are computed again.
func unseal(v any) {
	switch v := v.(type) {
	case object:
		delete(v, "batchLength")
		delete(v, "crc")
		for _, inner := range v {
			unseal(inner)
		}
	case []any:
		for _, element := range v {
			unseal(element)
		}
	}
}
