package jsonschema

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	library "github.com/google/jsonschema-go/jsonschema"
)

const (
	in4    = `"$schema":"http://json-schema.org/draft-04/schema#",`
	in7    = `"$schema":"http://json-schema.org/draft-07/schema#",`
	in2020 = `"$schema":"https://json-schema.org/draft/2020-12/schema",`
)

// parse parses the members of a schema, which can refer to n.json.
func parse(t *testing.T, members string) *Schema {
	t.Helper()
	s, err := Parse([]byte("{"+members+"}"), func(name string) ([]byte, error) {
		return map[string][]byte{"n.json": []byte(`{"maximum":9007199254740992,"$defs":{"s":{"format":"uri"}}}`)}[name], nil
	})
	if err != nil {
		t.Fatalf("%s: %v", members, err)
	}
	return s
}

func TestKeywords(t *testing.T) {
	for _, c := range []struct{ schema, valid, invalid, want string }{
		{`"oneOf":[{"type":"number"},{"type":"integer"}]`, `1.5`, `1`, "only one alternative of oneOf, not both [0] and [1]"},
		{`"oneOf":[{"x-a":1},{"format":"email"}]`, `"a"`, `1`, "only one alternative"},
		{`"not":{"const":""}`, `"a" 0`, `""`, `does not fit the schema in "not"`},
		{`"pattern":"^\\S+$"`, `"aé\u0085\u200b"`, `"a\u00a0" "\u000b" "\ufeff" "\u2028" "\t"`, `^\S+$`},
		{`"pattern":"^\\s[\\s-a]$"`, `"\u00a0\u3000" "\u000b-" "\na"`, `"\u200b-" "\nA"`, "that matches"},
		{`"pattern":"^[^\\S\\n][\\S]$"`, `"\u00a0😀" "\u2003!"`, `"\na" "aa" "\t\u202f"`, "that matches"},
		{`"pattern":"^.[.]\\.\\\\s[\\\\s]$"`, `"é..\\ss"`, `"\r..\\ss" "\u2029..\\ss" "aa.\\ss"`, "that matches"},
		{`"multipleOf":0.01`, `0.07 19.99 0 -1e400 "a"`, `0.001 1e-400`, "a multiple of 0.01"},
		{`"multipleOf":16`, `1e4 18014398509481984`, `1e3 18014398509481985`, "a multiple of 16"},
		{`"uniqueItems":true`, `[1,"1",true,[1],{"1":1}] [9007199254740992,9007199254740993] [["a","b"],["ab"]]`,
			`[1,1.0] [0,-0] ["a","\u0061"] [{"a":1,"b":2},{"b":2,"a":1e0}]`, "[1]: an element that differs"},
		{`"dependencies":{"a":["b"]}`, `{"b":1} {"a":1,"b":1}`, `{"a":1}`, `the field "b", because the field "a" is present`},
		{`"dependentSchemas":{"a":{"maxProperties":1}}`, `{"a":1}`, `{"a":1,"b":1}`, "at most 1 field, because"},
		{`"if":{"minimum":5},"then":{"const":7},"else":{"const":1}`, `7 1`, `5 2`, "one of"},
		{`"contains":{"const":1},"maxContains":1`, `[2,1]`, `[] [2] [1,1]`, `1 element for the schema in "contains"`},
		{`"propertyNames":{"maxLength":1}`, `{"a":"long"}`, `{"ab":1}`, "ab: at most 1 character as the name"},
		{`"$ref":"n.json"`, `9007199254740992`, `9007199254740993`, "at most 9007199254740992"},
		{`"enum":[9007199254740993,1],"const":9007199254740993`, `9007199254740993 90071992547409930e-1`, `9007199254740992 1`, "one of"},
		{`"enum":[]`, ``, `1`, "one of []"},
		{`"type":"integer"`, `1.0 1e400`, `9007199254740993.5 1e-400`, "integer"},
		{in4 + `"type":"integer"`, `1`, `1.0`, "integer"},
		{in4 + `"minimum":-1,"exclusiveMinimum":true`, `-0.5 0`, `-1.0`, "more than -1"},
		{`"items":{"$id":"inner","items":{"$ref":"#/$defs/a"},"$defs":{"a":{"type":"null"}}},"$defs":{"a":false}`, `[[null]]`, `[[1]]`, "[0][0]: null"},
		{`"type":"array"`, `[{"a":1},{"a":1}]`, `[{"b":{"a":1,"\u0061":1}}]`, "[0].b.a: this field only once"},
	} {
		s := parse(t, c.schema)
		for text := range strings.FieldsSeq(c.valid) {
			if m := s.Check([]byte(text)); m != nil {
				t.Errorf("%s, %s: got %+v", c.schema, text, m)
			}
		}
		for text := range strings.FieldsSeq(c.invalid) {
			if m := s.Check([]byte(text)); m == nil || !strings.Contains(m.Path+": "+m.Expected, c.want) {
				t.Errorf("%s, %s: got %+v, want %s", c.schema, text, m, c.want)
			}
		}
	}
	if m := parse(t, "").CheckStored([]byte(`{"a":1,"a":2}`)); m != nil {
		t.Errorf("a stored value with a field twice: got %+v", m)
	}
}

// TestUnchecked also requires that an unchecked part causes no mismatch, whichever result it could have.
func TestUnchecked(t *testing.T) {
	for _, c := range []struct{ draft, schema, want string }{
		{"", `"title":"t","connect.index":0,"$defs":{"a":{"x":1}},"items":{"type":"integer","format":"int32"}`, ""},
		{"", `"x-a":1,"confluent:tags":[],"format":"email"`, "confluent:tags, format, x-a"},
		{"", `"pattern":"(?=a)"`, "pattern (?=a)"},
		{"", `"patternProperties":{"(?!a)":{}},"additionalProperties":false`, "additionalProperties, pattern (?!a)"},
		{"", `"$ref":"gone.json"`, `$ref "gone.json"`},
		{"", `"$ref":"#anchor"`, `$ref "#anchor"`},
		{"", `"$ref":"n.json#/$defs/s"`, "format"},
		{"", `"$ref":"n.json","maxLength":0,"title":"t"`, "maxLength beside $ref"},
		{"", `"required":true,"minLength":"9","multipleOf":0,"type":"text","properties":{"a":1}`, "minLength, multipleOf, properties, required, type"},
		{in2020, `"$dynamicRef":"#a","unevaluatedProperties":false,"dependencies":{}`, "$dynamicRef, dependencies, unevaluatedProperties"},
		{in7, `"dependentRequired":{},"prefixItems":[{}],"items":false`, "dependentRequired, items, prefixItems"},
		{in4, `"const":1`, "const"},
	} {
		if got := strings.Join(parse(t, c.draft+c.schema).Unchecked, ", "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.schema, got, c.want)
		}
		for _, around := range []string{`"allOf":[%s]`, `"not":%s`, `"not":{"not":%s}`, `"not":{"anyOf":[false,%s]}`, `"oneOf":[%s,{}]`,
			`"not":{"oneOf":[%s,{}]}`, `"if":%s,"then":false`, `"if":%s,"else":false`, `"not":{"if":%s,"then":false}`} {
			schema := c.draft + fmt.Sprintf(around, "{"+c.schema+"}")
			if m := parse(t, schema).Check([]byte(`"a"`)); m != nil && c.want != "" {
				t.Errorf("%s: got %+v", schema, m)
			}
		}
	}
}

func pick(r *rand.Rand, words string) string {
	all := strings.Fields(words)
	return all[r.IntN(len(all))]
}

func randomValue(r *rand.Rand, depth int) string {
	var parts []string
	switch kind := r.IntN(2 + 2*min(depth, 1)); kind {
	case 2:
		for range r.IntN(4) {
			parts = append(parts, randomValue(r, depth-1))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case 3:
		for _, i := range r.Perm(3)[:r.IntN(4)] {
			parts = append(parts, fmt.Sprintf("%q:%s", []string{"a", "b", "ab"}[i], randomValue(r, depth-1)))
		}
		return "{" + strings.Join(parts, ",") + "}"
	}
	return pick(r, `null true false 0 1 1.0 2 -2 1.5 3 "" "a" "ab" "é"`)
}

// randomSchema returns the members of a schema of draft 2020-12. In its forms, S is a schema, V a value and N a count.
func randomSchema(r *rand.Rand, depth int) string {
	forms := `type:"integer" type:["string","array"] type:"object" enum:[V,V,V] const:V minimum:N exclusiveMaximum:N multipleOf:2 multipleOf:0.5
		minLength:N maxLength:N pattern:"^a" minItems:N maxProperties:N uniqueItems:true required:["a"] dependentRequired:{"a":["b"]}`
	if depth > 0 {
		forms += strings.Repeat(` not:S oneOf:[S,S] oneOf:[S,S,S] anyOf:[S,S] allOf:[S,S] if:S,"then":S,"else":S items:S prefixItems:[S] contains:S
			contains:S,"minContains":N,"maxContains":N properties:{"a":S} patternProperties:{"b":S} additionalProperties:S propertyNames:S dependentSchemas:{"b":S}`, 2)
	}
	var members []string
	seen := map[string]bool{}
	for range 1 + r.IntN(3) {
		name, form, _ := strings.Cut(pick(r, forms), ":")
		if seen[name] {
			continue
		}
		seen[name] = true
		text := ""
		for i, c := range form {
			switch {
			case c == 'S':
				text += "{" + randomSchema(r, depth-1) + "}"
			case c == 'V':
				text += randomValue(r, 1)
			case c == 'N' && (i == 0 || form[i-1] == ':'):
				text += pick(r, "0 1 2")
			default:
				text += string(c)
			}
		}
		members = append(members, fmt.Sprintf("%q:%s", name, text))
	}
	return strings.Join(members, ",")
}

func TestAsLibrary(t *testing.T) {
	r, valid := rand.New(rand.NewPCG(1, 2)), 0
	const schemas, values = 1000, 10
	for range schemas {
		members := in2020 + randomSchema(r, r.IntN(4))
		var other library.Schema
		err := json.Unmarshal([]byte("{"+members+"}"), &other)
		resolved, failed := other.Resolve(nil)
		s := parse(t, members)
		if err = cmp.Or(err, failed); err != nil || len(s.Unchecked) > 0 {
			t.Fatalf("%s: %v, unchecked: %q", members, err, s.Unchecked)
		}
		for range values {
			var v any
			text := []byte(randomValue(r, 2))
			if err := json.Unmarshal(text, &v); err != nil {
				t.Fatal(err)
			}
			got, want := s.Check(text), resolved.Validate(v)
			if (got == nil) != (want == nil) {
				t.Fatalf("%s, %s: got %+v, want %v", members, text, got, want)
			}
			if got == nil {
				valid++
			}
		}
	}
	if share := valid * 100 / (schemas * values); share < 25 || share > 75 {
		t.Errorf("%d %% of the values are valid", share)
	}
}
