package jsonform_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/tape"
)

const flat = `{"type":"data","name":"Flat","validVersions":"0-1","flexibleVersions":"1+","fields":[
	{"name":"Rows","type":"[]Row","versions":"0+","fields":[
		{"name":"A","type":"int8","versions":"0+"},
		{"name":"B","type":"uint16","versions":"0+"},
		{"name":"C","type":"int32","versions":"0+"},
		{"name":"D","type":"int64","versions":"0+"},
		{"name":"Ids","type":"[]int32","versions":"1+","nullableVersions":"1+"},
		{"name":"Extra","type":"int8","versions":"1+","taggedVersions":"1+","tag":0}]}]}`

// TestFlatElements checks long arrays of numbers, with one element of each kind among them.
func TestFlatElements(t *testing.T) {
	const usual = `{"a":0,"b":9,"c":10,"d":1`
	for _, c := range []struct {
		version     int16
		end, middle string
	}{
		{0, "}", `{"a":-128,"b":65535,"c":-2147483648,"d":-9223372036854775808}`},
		{1, `,"ids":[1,20]}`, usual + `,"ids":[]}`},
		{1, `,"ids":[1,20]}`, usual + `,"ids":null}`},
		{1, `,"ids":[1,20]}`, usual + `,"ids":[` + strings.Repeat("-2147483648,", 125) + `7]}`},
		{1, `,"ids":[1,20]}`, usual + `,"ids":[` + strings.Repeat("-2147483648,", 126) + `7]}`},
		{1, `,"ids":[1,20]}`, usual + `,"ids":[3],"extra":4}`},
	} {
		for _, before := range []int{0, 1, 1000} {
			want := `{"rows":[` + strings.Repeat(usual+c.end+",", before) + c.middle + strings.Repeat(","+usual+c.end, 5) + "]}"
			l := compile(t, flat, c.version)
			data, err := jsonform.Encode(nil, l, []byte(want), nil)
			if err != nil {
				t.Fatal(err)
			}
			var tp tape.Tape
			var got bytes.Buffer
			tp.Decode(l, data)
			got.Write(jsonform.Append(nil, &tp, 0, jsonform.Options{Spill: &got}))
			if got.String() != want {
				t.Errorf("%s after %d elements: got %.500s", c.middle, before, &got)
			}
		}
	}
}
