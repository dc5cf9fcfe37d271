package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// releasedCollisions are the fields that a release has given two types among the lines of one output. Add none, because
// a program that selects lines by a field breaks if another kind of line gets that field with another type.
var releasedCollisions = []string{".history"}

// collisions returns the paths that have several types. Null stands for an unknown value of any type.
func (s shape) collisions() (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(s)) {
		types := slices.DeleteFunc(s.types(path), func(t string) bool { return t == "null" || t == "absent" })
		if len(types) > 1 && !slices.Contains(releasedCollisions, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// lineTypes implements the script command linetypes TYPES FILE..., for files whose lines can occur in one output. Each line
// must have a field type, its values must be those of the sorted list, and no field must have two types.
func lineTypes(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: linetypes type,... file...")
	}
	var text strings.Builder
	for _, name := range args[1:] {
		text.WriteString(ts.ReadFile(name))
	}
	s, err := readShape(text.String())
	ts.Check(err)
	if !slices.Equal(s.types(".type"), []string{"string"}) {
		ts.Fatalf("each line needs a string in type, but it is %s", s.types(".type"))
	}
	found := map[string]bool{}
	for _, v := range s[".type"] {
		found[v.(string)] = true
	}
	got := strings.Join(slices.Sorted(maps.Keys(found)), ",")
	if got != args[0] {
		ts.Fatalf("the lines have the types %s, not %s", got, args[0])
	}
	if paths := s.collisions(); paths != nil {
		ts.Fatalf("these fields have two types, so choose other names: %s", paths)
	}
}

func TestCollisions(t *testing.T) {
	s, err := readShape(`{"lag":1,"history":[],"flows":[],"a":{"b":1}} {"lag":null,"history":{},"flows":{},"a":{"b":""}}`)
	got := strings.Join(s.collisions(), " ")
	if err != nil || got != ".a.b .flows" {
		t.Errorf("got %q, %v", got, err)
	}
}
