package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// A shape has the values of a sequence of JSON texts by their paths, such as .groups[].sent.
type shape map[string][]any

func readShape(text string) (shape, error) {
	s := shape{}
	for d := json.NewDecoder(strings.NewReader(text)); ; {
		var v any
		if err := d.Decode(&v); errors.Is(err, io.EOF) {
			return s, nil
		} else if err != nil {
			return nil, err
		}
		s.add("", v)
	}
}

func (s shape) add(path string, v any) {
	s[path] = append(s[path], v)
	switch v := v.(type) {
	case map[string]any:
		for name, member := range v {
			s.add(path+"."+strings.NewReplacer(".", "_", " ", "_").Replace(name), member)
		}
	case []any:
		for _, element := range v {
			s.add(path+"[]", element)
		}
	}
}

func typeOf(v any) string {
	switch v.(type) {
	case map[string]any:
		return "object"
	case []any:
		return "array"
	case float64:
		return "number"
	case nil:
		return "null"
	}
	return fmt.Sprintf("%T", v)
}

// types returns the types at a path. They include "absent" if some objects lack the member.
func (s shape) types(path string) []string {
	types := map[string]bool{}
	for _, v := range s[path] {
		types[typeOf(v)] = true
	}
	if dot := strings.LastIndex(path, "."); dot >= 0 && !strings.HasSuffix(path, "[]") {
		objects := slices.DeleteFunc(slices.Clone(s[path[:dot]]), func(v any) bool { return typeOf(v) != "object" })
		if len(s[path]) < len(objects) {
			types["absent"] = true
		}
	}
	return slices.Sorted(maps.Keys(types))
}

// members returns all paths with their types, such as .clientId:null|string. Names of errors are
// left out, because they are results even where they are keys.
func (s shape) members() (all []string) {
	errorName := regexp.MustCompile(`\.[A-Z_]{4,}\b`)
	for _, path := range slices.Sorted(maps.Keys(s)) {
		if !errorName.MatchString(path) {
			all = append(all, path+":"+strings.Join(s.types(path), "|"))
		}
	}
	return all
}

// lacks returns the members that are gone, or have a type that they did not have.
func (s shape) lacks(members []string) (problems []string) {
	for _, m := range members {
		colon := strings.LastIndex(m, ":")
		path, old := m[:colon], strings.Split(m[colon+1:], "|")
		switch now := s.types(path); {
		case len(s[path]) == 0:
			problems = append(problems, path+" is gone")
		case slices.Equal(old, []string{"null"}): // its type is unknown
		case slices.ContainsFunc(now, func(t string) bool { return !slices.Contains(old, t) }):
			problems = append(problems, fmt.Sprintf("%s was %s, and is %s", path, old, now))
		}
	}
	return problems
}

// members implements the script command. A line of members.txt has a name and a member.
func members(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 || len(args) > 2 {
		ts.Fatalf("usage: members name [file]")
	}
	s, err := readShape(ts.ReadFile(append(args, "stdout")[1]))
	ts.Check(err)
	dir := ts.Getenv("RELEASED")
	file := filepath.Join(dir, "members.txt")
	text, _ := os.ReadFile(file) // if it is missing, there are no members
	var want []string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); words[0] == args[0] {
			want = append(want, words[1])
		}
	}
	if len(want) == 0 && *recordRelease == filepath.Base(dir) {
		want = s.members()
		for _, m := range want {
			text = fmt.Appendln(text, args[0], m)
		}
		ts.Check(os.WriteFile(file, text, 0o644))
	}
	if len(want) == 0 {
		ts.Fatalf("%s has no members of %s", file, args[0])
	}
	if problems := s.lacks(want); len(problems) > 0 {
		ts.Fatalf("programs depend on the JSON of this release:\n%s", strings.Join(problems, "\n"))
	}
}

func sum(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: sum path number")
	}
	want, err := strconv.ParseFloat(args[1], 64)
	ts.Check(err)
	s, err := readShape(ts.ReadFile("stdout"))
	ts.Check(err)
	got := 0.0
	for _, v := range s[args[0]] {
		number, _ := v.(float64)
		text, _ := v.(string)
		got += number + float64(len(text))
	}
	if got != want {
		ts.Fatalf("the sum of %s is %.0f, not %.0f", args[0], got, want)
	}
}

func TestShape(t *testing.T) {
	old, err := readShape(`{"n":1,"list":[{"name":"a"}],"rare":true,"unknown":null} {"n":2,"list":[],"unknown":null}`)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		`{"n":1,"list":[{"name":"b","new":1}],"rare":false,"unknown":3}`:                     "",
		`{"n":1,"list":[{"title":"a"}],"rare":true,"unknown":null}`:                          ".list[].name is gone",
		`{"n":"1","list":[{"name":"a"}],"rare":true,"unknown":null}`:                         ".n was [number], and is [string]",
		`{"n":1,"list":[{"name":"a"}],"rare":true,"unknown":null} {"list":[]}`:               ".n was [number], and is [absent number]",
		`{"n":1,"list":[{"name":"a"}],"rare":true,"unknown":null} {"n":2,"list":null,"x":1}`: ".list was [array], and is [array null]",
	} {
		now, err := readShape(text)
		if got := strings.Join(now.lacks(old.members()), "; "); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", text, got, err, want)
		}
	}
}
