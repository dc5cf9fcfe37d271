package value

import (
	"fmt"
	"strings"
	"testing"
)

func TestTags(t *testing.T) {
	for text, others := range map[string]string{
		recordOf(`"int","confluent:tags":["PII"],"confluent:rules":[]`):                                                   "confluent:rules",
		`{"type":"object","properties":{"f":{"format":"email","confluent:tags":["PII"]}}}`:                                "format",
		proto3 + `message M { int32 f = 1 [(confluent.field_meta).tags = "PII", (buf.validate.field).required = true]; }`: "buf.validate.field",
	} {
		d := Definition{Format: FormatOf([]byte(text)), Text: []byte(text)}
		s, err := Parse("file", d)
		if err != nil {
			t.Fatal(err)
		}
		d.Rules = func() ([]Rule, error) { return nil, nil }
		file, registry := Options{Values: Files{"t": s}}, Options{Source: sourceFunc(func(ID) (Definition, error) { return d, nil })}
		for _, c := range []struct {
			name               string
			options            Options
			id                 ID
			isNamed, isRefused bool
		}{
			{"file", file, ID{}, true, false},
			{"file with an id", file, ID{Kind: Number, Number: 1}, true, true},
			{"registry without rules", registry, ID{Kind: Number, Number: 1}, false, false},
		} {
			e, err := NewDecoder(c.options).Encoder(false, "t", c.id, "")
			if err == nil {
				err = e.CheckRules()
				if got := fmt.Sprint(e.Unchecked()); !strings.Contains(got, others) || strings.Contains(got, inlineTags) != c.isNamed {
					t.Errorf("%s, %s: unchecked: %s", text, c.name, got)
				}
			}
			if (err != nil) != c.isRefused || err != nil && !strings.Contains(err.Error(), "--registry") {
				t.Errorf("%s, %s: got %v", text, c.name, err)
			}
		}
	}
}
