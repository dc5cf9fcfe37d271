package proto

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	protobuf "google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/kscope/kscope/internal/value/walk"
)

const (
	proto2  = `syntax = "proto2"; enum E { A = 1; } message R { required int32 id = 1; optional R r = 2; } `
	proto3  = `syntax = "proto3"; enum E { A = 0; } `
	edition = `edition = "2023"; `
)

// encode returns the bytes of the message M in hex, or the error.
func encode(t *testing.T, schema, text string) string {
	t.Helper()
	s, err := Parse("test.proto", []byte(schema), nil)
	if err != nil {
		t.Fatalf("%s: %v", schema, err)
	}
	data, err := s.Named("M").Append(nil, new(walk.Scan([]byte(text), 0)))
	if err != nil {
		return err.Error()
	}
	return hex.EncodeToString(data)
}

func TestAppend(t *testing.T) {
	const required, delimited = `R requires the field "id"`, edition + `option features.message_encoding = DELIMITED; message N { int32 n = 1; } `
	for _, c := range []struct{ head, field, json, want string }{
		{proto2, "required int32 f = 1", `0`, "0800"},
		{proto2, "optional int64 f = 1", `"7"`, "0807"},
		{proto2, "optional int64 f = 1", `"007"`, `f: expected int64, found "007"`},
		{proto2, "optional bool f = 1", `"true"`, `f: expected bool, found "true"`},
		{proto2, "required int32 f = 1", `null`, `M requires the field "f"`},
		{proto2, "optional R f = 1", `{"id":1,"r":{}}`, "r: " + required},
		{proto2, "repeated R f = 1", `[{"id":1},{}]`, required},
		{proto2, "map<string, R> f = 1", `{"k":{}}`, "k: " + required},
		{proto2, "optional int32 f = 1; required X x = 2", `1`, `M requires the field "x"`},
		{proto2, "optional X f = 1", `{}`, "f: its type is unknown; an import may be missing"},
		{edition, "int32 f = 1; int32 g = 2 [features.field_presence = LEGACY_REQUIRED]", `1`, `M requires the field "g"`},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R","message":{}}`, "message: " + required},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R","value":"CAE="}`, "0a080a022f5212020801"},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R","value":"CAESAA=="}`, "f: the field value lacks the required field R.id"},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R"}`, "f: the field value lacks the required field R.id"},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R","value":"CA=="}`, "f: the field value is no R"},
		{proto2, "optional google.protobuf.Any f = 1", `{"type_url":"/R","message":{"id":1},"message":{"id":2}}`, "message: the object has this field twice"},

		{proto2, "optional E f = 1", `1`, "0801"},
		{proto2, "repeated E f = 1", `[1,7]`, "expected one of A, found 7"},
		{proto2, "optional google.type.Month f = 1", `13`, "f: expected one of"},
		{proto3, "E f = 1", `7`, "0807"},
		{edition + "enum E { A = 0; }", "E f = 1", `7`, "0807"},
		{edition + "enum E { option features.enum_type = CLOSED; A = 1; }", "E f = 1", `7`, "f: expected one of A"},
		{edition + "option features.enum_type = CLOSED; enum E { A = 0; }", "map<int32, E> f = 1", `{"1":7}`, "1: expected one of A"},
		{proto3, "oneof o { google.protobuf.NullValue f = 1; int32 g = 2; }", `null`, "0800"},

		{proto3, "map<int32, bool> f = 1", `{"1":true,"01":false}`, `01: the map has this key twice, first as "1"`},
		{proto3, "map<sint64, bool> f = 1", `{"0":true,"-0":false}`, `-0: the map has this key twice`},
		{proto3, "map<string, bool> f = 1", `{"a":true,"\u0061":false}`, `a: the map has this key twice`},

		{proto2, "repeated group F = 1 { optional int32 n = 2; }", `[{"n":1},{}]`, "0b10010c0b0c"},
		{delimited, "N f = 1", `{"n":1}`, "0b08010c"},
		{delimited, "N f = 1 [features.message_encoding = LENGTH_PREFIXED]", `{"n":1}`, "0a020801"},
		{delimited, "map<bool, N> f = 1", `{"true":{}}`, "0a0408011200"},
	} {
		if got := encode(t, c.head+"message M { "+c.field+"; }", `{"f":`+c.json+`}`); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s, %s: got %s, want %s", c.field, c.json, got, c.want)
		}
	}
}

func TestRanges(t *testing.T) {
	for typ, c := range map[string]struct{ valid, invalid string }{
		"protobuf.Timestamp": {`"0001-01-01T00:00:00Z" "9999-12-31T23:59:59.9999999990Z" {"seconds":-1,"nanos":1}`,
			`"0000-12-31T23:59:59Z" "9999-12-31T23:59:59-01:00" "2026-01-01T00:00:00.0000000001Z" {"seconds":1767225600000} {"nanos":-1} {"nanos":1000000000} 1`},
		"protobuf.Duration": {`"315576000000s" "-0.000000001s" "1h30m" "1.5us" {"seconds":-1,"nanos":-1}`,
			`"315576000001s" "0.0000000001s" "1.5ns" {"seconds":1,"nanos":-1} {"nanos":1000000000} 1`},
		"type.Date": {`"2024-02-29" {"month":2,"day":29} {"year":2026} {"year":2026,"month":1}`,
			`"2026-02-29" {"year":2026,"month":2,"day":29} {"year":2026,"day":1} {"month":13} {"year":-1}`},
		"type.TimeOfDay": {`"23:59:59.5" {"hours":24} {"seconds":60}`, `"00:00:00.0000000001" {"hours":24,"minutes":1} {"minutes":60} {"nanos":-1} 1`},
	} {
		for text := range strings.FieldsSeq(c.valid + " " + c.invalid) {
			got := encode(t, proto3+"message M { google."+typ+" f = 1; }", `{"f":`+text+`}`)
			if strings.HasPrefix(got, "f: expected") == slices.Contains(strings.Fields(c.valid), text) {
				t.Errorf("%s, %s: got %s", typ, text, got)
			}
		}
	}
}

func TestDepth(t *testing.T) {
	for _, c := range []struct {
		levels    int
		inner     string
		isRefused bool
	}{{100, `{}`, false}, {101, `{}`, true}, {99, `{"m":{"k":1}}`, false}, {100, `{"m":{"k":1}}`, true}} {
		got := encode(t, proto3+"message M { M f = 1; map<string, int32> m = 2; }", strings.Repeat(`{"f":`, c.levels)+c.inner+strings.Repeat("}", c.levels))
		if strings.Contains(got, "more than 100 messages") != c.isRefused {
			t.Errorf("%s in %d levels: got %.60s", c.inner, c.levels, got)
		}
	}
}

// randomJSON returns a message that lacks some fields.
func randomJSON(r *rand.Rand, d protoreflect.MessageDescriptor) string {
	var members []string
	for i := range d.Fields().Len() {
		f := d.Fields().Get(i)
		element := f
		if f.IsMap() {
			element = f.MapValue()
		}
		text := fmt.Sprint(r.IntN(3))
		if element.Message() != nil {
			text = randomJSON(r, element.Message())
		}
		switch {
		case r.IntN(8) == 0:
			continue
		case r.IntN(16) == 0:
			text = "null"
		case f.IsMap():
			text = `{"1":` + text + []string{"", "", `,"2":` + text, `,"01":` + text}[r.IntN(4)] + "}"
		case f.IsList():
			text = "[" + text + "," + text + "]"
		}
		members = append(members, fmt.Sprintf("%q:%s", f.TextName(), text))
	}
	return "{" + strings.Join(members, ",") + "}"
}

// TestAppendAsLibrary requires that JSON is refused if the library refuses it, and that the bytes are otherwise the library's.
func TestAppendAsLibrary(t *testing.T) {
	r, refused := rand.New(rand.NewPCG(3, 4)), 0
	const rounds = 500
	for range rounds {
		text := `syntax = "proto2"; enum E { A = 0; B = 1; C = 2; }`
		for m := range 3 {
			text += fmt.Sprintf("message M%d {", m)
			for n := 1; n < 4; n++ {
				form := []string{"required %s f%d = %[2]d;", "optional %s f%d = %[2]d;", "repeated %s f%d = %[2]d;", "map<int32, %s> f%d = %[2]d;",
					"repeated group G%[2]d = %[2]d { required %[1]s f = 1; }"}[r.IntN(5)]
				text += fmt.Sprintf(form, []string{"sint32", "E", "double", "M2", "M1"}[r.IntN(5-m)], n)
			}
			text += "}"
		}
		s := newSubject(t, text, NewNumbers())
		given, m := randomJSON(r, s.descriptor), dynamicpb.NewMessage(s.descriptor)
		got, err := s.Append(nil, new(walk.Scan([]byte(strings.ReplaceAll(given, `"G`, `"g`)), 0)))
		if refusal := protojson.Unmarshal([]byte(given), m); (err == nil) != (refusal == nil) {
			t.Fatalf("%s: %s: got %v, want %v", text, given, err, refusal)
		}
		if err != nil {
			refused++
		} else if want, _ := (protobuf.MarshalOptions{Deterministic: true}).Marshal(m); !slices.Equal(got, want) {
			t.Fatalf("%s: %s: got %x, want %x", text, given, got, want)
		}
	}
	if refused < rounds/5 || refused > rounds*4/5 {
		t.Errorf("%d of %d values were refused", refused, rounds)
	}
}

func TestUnchecked(t *testing.T) {
	const text = proto3 + `message M { option (buf.validate.message).cel = {}; N n = 1 [deprecated = true, (gogoproto.nullable) = false];
			string s = 2 [(confluent.field_meta) = { doc: "no tags or rules" }]; oneof o { option (validate.required) = true; M m = 3; } }
		message N { string s = 1 [(buf.validate.field).string.email = true, (confluent.field_meta).tags = "PII"]; }
		message O { string s = 1 [(confluent.field_meta) = { rules: [{ expr: "true" }] }]; }`
	field := &descriptorpb.FieldDescriptorProto{Name: new("f"), Number: new(int32(1)), Options: &descriptorpb.FieldOptions{}}
	var unknown []byte
	for number, contents := range map[protowire.Number]string{1159: "", 1088: "\x1a\x03PII", 50000: ""} {
		unknown = protowire.AppendString(protowire.AppendTag(unknown, number, protowire.BytesType), contents)
	}
	field.Options.ProtoReflect().SetUnknown(unknown)
	descriptor, _ := protobuf.Marshal(&file{MessageType: []*descriptorpb.DescriptorProto{{Name: new("D"), Field: []*descriptorpb.FieldDescriptorProto{field}}}})
	for _, c := range []struct{ schema, message, want string }{
		{text, "M", "buf.validate.field, buf.validate.message, confluent:tags, validate.required"},
		{text, "O", "confluent:rules"},
		{string(descriptor), "D", "buf.validate, confluent:tags, option 50000"},
	} {
		s, err := Parse("test.proto", []byte(c.schema), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(s.Named(c.message).Unchecked(), ", "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.message, got, c.want)
		}
	}
}
