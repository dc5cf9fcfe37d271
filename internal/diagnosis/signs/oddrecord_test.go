package signs

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/profile"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

// parcel is a record before it is written.
type parcel struct {
	key     []byte
	fields  map[string]any
	value   string // replaces the fields
	headers []string
}

func (p *parcel) address() map[string]any { return p.fields["to"].(map[string]any) }

func (p *parcel) rename(from, to string) {
	p.fields[to] = p.fields[from]
	delete(p.fields, from)
}

// sampleOf returns the saved form of a sample of 100 parcels, for a group that stands at an offset.
func sampleOf(t *testing.T, offset int64, edit func(i int, p *parcel)) []byte {
	all := &profile.Neighbors{Offset: offset}
	for i := range 100 {
		p := &parcel{key: fmt.Append(nil, "k", i), headers: []string{"tenant"}, fields: map[string]any{
			"id": i, "zip": fmt.Sprint("SECRET", i), "to": map[string]any{"city": "SECRET"}, "items": []any{map[string]any{"sku": "SECRET"}},
		}}
		edit(i, p)
		r := &record.Record{Offset: int64(i), Key: p.key, Value: []byte(p.value)}
		if p.value == "" && p.fields != nil {
			r.Value = marshal(t, p.fields)
		}
		r.Headers = headersWith(t, p.headers)
		all.Add(r)
	}
	return marshal(t, all.Sample())
}

// headersWith returns the headers of a record in a batch, which have some names and no values.
func headersWith(t *testing.T, names []string) record.Headers {
	r := binary.AppendVarint([]byte{0, 0, 0, 0, 0}, int64(len(names)))
	for _, name := range names {
		r = append(append(binary.AppendVarint(r, int64(len(name))), name...), 0)
	}
	data := append(binary.AppendVarint(record.AppendEmpty(nil), int64(len(r))), r...)
	binary.BigEndian.PutUint32(data[record.LengthAt:], uint32(len(data)-record.LogOverhead))
	binary.BigEndian.PutUint32(data[record.CountAt:], 1)
	b, _ := record.ReadBatch(data)
	w := record.NewWalker(&record.Codecs{})
	w.Start(&b)
	if !w.Next() {
		t.Fatal(w.Err())
	}
	return w.Record.Headers
}

func marshal(t *testing.T, v any) []byte {
	data, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// verdictOf returns the role and the text of the odd record in a saved sample, or "".
func verdictOf(t *testing.T, saved []byte) string {
	var s traffic.Sample
	if err := json.Unmarshal(saved, &s); err != nil {
		t.Fatal(err)
	}
	switch odd := compare(&s, false).oddity(model.Place{Topic: "p"}); {
	case odd == nil:
		return ""
	case !odd.IsSuspect:
		return "lead: " + odd.Text()
	case odd.Recurs():
		return "recurs: " + odd.Text()
	case odd.IsException():
		return "skip: " + odd.Text()
	default:
		return "suspect: " + odd.Text()
	}
}

type edit = func(i int, p *parcel)

func from(first int, change func(*parcel)) edit {
	return where(func(i int) bool { return i >= first }, change)
}

func only(offset int, change func(*parcel)) edit {
	return where(func(i int) bool { return i == offset }, change)
}

func where(holds func(int) bool, change func(*parcel)) edit {
	return func(i int, p *parcel) {
		if holds(i) {
			change(p)
		}
	}
}

func both(a, b edit) edit {
	return func(i int, p *parcel) {
		a(i, p)
		b(i, p)
	}
}

func every(n, rest int) func(int) bool { return func(i int) bool { return i%n == rest } }

func set(name string, v any) func(*parcel) { return func(p *parcel) { p.fields[name] = v } }

func renameZip(p *parcel) { p.rename("zip", "postcode") }
func dropZip(p *parcel)   { delete(p.fields, "zip") }
func asText(p *parcel)    { p.value = "SECRET" }

const renamed = `recurs: From p/0@40 on, records have "postcode", and lack "zip"`

// oddCases are for a group that stands at offset 40.
var oddCases = map[string]struct {
	edit edit
	want string
}{
	"nothing":            {func(int, *parcel) {}, ""},
	"renamed":            {from(40, renameZip), renamed},
	"renamed in a poll":  {from(43, renameZip), strings.Replace(renamed, "40", "43", 1)},
	"renamed far later":  {from(90, renameZip), `lead: From p/0@90 on, records have "postcode", and lack "zip"`},
	"renamed before":     {from(30, renameZip), ""},
	"some producers":     {where(func(i int) bool { return i >= 40 && i%2 == 0 }, dropZip), `recurs: p/0@40 and 29 later records lack "zip"`},
	"one lacks a field":  {only(40, dropZip), `skip: p/0@40 lacks "zip", unlike the records around it`},
	"the last one":       {only(99, dropZip), `lead: p/0@99 lacks "zip", unlike the records before it`},
	"type":               {from(40, set("id", "7")), `recurs: From p/0@40 on, records have "id" as a string instead of an integer`},
	"fraction":           {only(41, set("id", 1.5)), `skip: p/0@41 has "id" as a decimal number instead of an integer, unlike the records around it`},
	"whole price":        {where(func(i int) bool { return i != 40 }, set("id", 1.5)), ""},
	"null":               {only(40, set("zip", nil)), `skip: p/0@40 has "zip" as null instead of a string, unlike the records around it`},
	"nulls occur":        {where(every(8, 0), set("zip", nil)), ""},
	"only nulls so far":  {where(func(i int) bool { return i < 40 }, set("zip", nil)), ""},
	"nested":             {from(40, func(p *parcel) { delete(p.address(), "city") }), `recurs: From p/0@40 on, records lack "to.city"`},
	"in an array":        {from(40, set("items", []any{map[string]any{"sku": 1}, map[string]any{"sku": 2}})), `recurs: From p/0@40 on, records have "items[].sku" as an integer instead of a string`},
	"second element":     {only(40, set("items", []any{map[string]any{"sku": "a"}, map[string]any{}})), `skip: p/0@40 lacks "items[].sku", unlike the records around it`},
	"empty array":        {only(40, set("items", []any{})), ""},
	"object goes":        {from(40, func(p *parcel) { delete(p.fields, "to") }), `recurs: From p/0@40 on, records lack "to"`},
	"optional":           {where(every(4, 0), set("note", "SECRET")), ""},
	"optional object":    {where(every(4, 0), func(p *parcel) { delete(p.fields, "to") }), ""},
	"rarely there":       {only(40, set("note", "SECRET")), `lead: p/0@40 has "note", unlike the records around it`},
	"rarely missing":     {where(every(50, 45), dropZip), ""},
	"optional and other": {both(where(every(30, 10), set("note", 1)), from(40, renameZip)), renamed},
	"added":              {from(40, set("note", 1)), `recurs: From p/0@40 on, records have "note"`},
	"added later":        {from(42, set("note", 1)), `lead: From p/0@42 on, records have "note"`},
	"lead and suspect":   {both(only(40, set("note", 1)), only(42, dropZip)), `skip: p/0@42 lacks "zip", unlike the records around it`},
	"all fields":         {from(40, func(p *parcel) { p.value = `{"payload":{"SECRET":1}}` }), `recurs: From p/0@40 on, records have "payload", and lack "id", "items", "to" and more`},

	"header goes":     {from(40, func(p *parcel) { p.headers = nil }), `recurs: From p/0@40 on, records lack the header "tenant"`},
	"optional header": {where(every(2, 0), func(p *parcel) { p.headers = nil }), ""},
	"repeated header": {both(only(7, func(p *parcel) { p.headers = []string{"tenant", "tenant"} }), where(every(32, 8), func(p *parcel) { p.headers = nil })), ""},
	"first header":    {where(func(i int) bool { return i < 40 }, func(p *parcel) { p.headers = nil }), `recurs: From p/0@40 on, records have the header "tenant"`},
	"binary key":      {from(40, func(p *parcel) { p.key = []byte{0, 0, 0, 1} }), `recurs: From p/0@40 on, records have the key as binary data instead of text`},
	"null key":        {only(40, func(p *parcel) { p.key = nil }), `skip: p/0@40 has the key as null instead of text, unlike the records around it`},
	"key of digits":   {only(40, func(p *parcel) { p.key = []byte("123") }), ""},
	"large":           {only(42, set("zip", strings.Repeat("a", 2000))), `skip: p/0@42 has 2,068 bytes, while a usual value around it has 76`},
	"sizes vary":      {where(every(10, 0), set("zip", strings.Repeat("a", 2000))), ""},

	"text":             {only(40, asText), `skip: p/0@40 is text, but the records around it are JSON`},
	"text from now on": {from(43, asText), `recurs: From p/0@43 on, records are text, but the 40 records before them are JSON`},
	"second pill":      {where(every(30, 10), asText), `skip: p/0@40 and 1 later record are text, but 39 of the last 40 records that the group has passed are JSON`},
	"formats vary":     {where(every(4, 0), asText), ""},
	"null values vary": {where(every(20, 0), func(p *parcel) { p.fields = nil }), ""},
	"schema id": {func(i int, p *parcel) { p.value = "\x00\x00\x00\x00" + string(rune(7+min(i/40, 1))) + "\x02a" },
		`recurs: From p/0@40 on, records have schema id 8, but the 40 records before them have schema id 7`},
	"JSON Schema": {both(from(40, renameZip), func(_ int, p *parcel) {
		data, _ := json.Marshal(p.fields) // they are valid
		p.value = "\x00\x00\x00\x00\x07" + string(data)
	}), renamed},

	"ids as keys":        {func(i int, p *parcel) { p.fields["by"] = map[string]any{fmt.Sprint("SECRET-", i): 1} }, ""},
	"words as keys":      {func(i int, p *parcel) { p.fields["by"] = map[string]any{word(i): 1} }, ""},
	"words beside names": {func(i int, p *parcel) { p.fields[word(i)] = 1 }, ""},
	"words begin":        {func(i int, p *parcel) { p.fields["by"] = map[string]any{word(max(i, 39)): 1} }, ""},
	"words as headers":   {func(i int, p *parcel) { p.headers = append(p.headers, word(i)) }, ""},
	"map was empty":      {both(from(0, set("by", map[string]any{})), from(40, set("by", map[string]any{"SECRET": 1}))), ""},
	"address as a key":   {from(40, set("SECRET@example.com", 1)), `recurs: From p/0@40 on, records have "*"`},
	"values of a map": {func(i int, p *parcel) { p.fields["by"] = map[string]any{word(i): []any{1, "1"}[min(i/40, 1)]} },
		`recurs: From p/0@40 on, records have "by.*" as a string instead of an integer`},
}

// word returns a key that is data, and looks like a name.
func word(i int) string { return "SECRET" + string(rune('a'+i/26)) + string(rune('a'+i%26)) }

func TestOddRecords(t *testing.T) {
	for name, c := range oddCases {
		saved := sampleOf(t, 40, c.edit)
		if got := verdictOf(t, saved); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
		if strings.Contains(string(saved), "SECRET") {
			t.Errorf("%s: the saved sample has a value: %s", name, saved)
		}
	}
}

func TestFirstRecordIsComparedWithTheLaterOnes(t *testing.T) {
	const want = `skip: p/0@0 lacks "zip", unlike the records around it`
	if got := verdictOf(t, sampleOf(t, 0, only(0, dropZip))); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManyNewFieldsAreBounded(t *testing.T) {
	saved := sampleOf(t, 40, from(40, func(p *parcel) {
		for i := range 600 {
			p.fields[strings.Repeat("long", 12)+word(i)] = i
		}
	}))
	if got := verdictOf(t, saved); len(saved) > 8<<10 || len(got) > 400 {
		t.Errorf("got %d saved bytes, and %s", len(saved), got)
	}
}

func TestPillsOfSavedSamples(t *testing.T) {
	const usual = `{"kind":8,"count":50,"read":20,"next":11}`
	for text, want := range map[string]string{
		`{"kind":9,"count":2,"next":7}`: "{{7 7 1} [] 1}", // an earlier release has saved no streaks
		`{"kind":9,"count":4,"next":7,"streaks":[{"first":7,"last":9,"count":2},{"first":15,"last":15,"count":1}]}`: "{{7 9 2} [{15 15 1}] 1}",
	} {
		var s traffic.Sample
		if err := json.Unmarshal([]byte(`{"offset":7,"formats":[`+usual+","+text+`]}`), &s); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(compare(&s, false).oddity(model.Place{}).Pills()); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestStreakOfPillsSpansMarkers(t *testing.T) {
	all := &profile.Neighbors{Offset: 40}
	for offset := int64(0); offset < 100; offset += 2 {
		r := &record.Record{Offset: offset, Value: []byte(`{"id":1}`)}
		if offset == 40 || offset == 42 {
			r.Value = []byte("text")
		}
		all.Add(r)
	}
	got := compare(all.Sample(), false).oddity(model.Place{}).Pills()
	if want := (traffic.Streak{First: 40, Last: 42, Count: 2}); got.First != want || got.Later != nil {
		t.Errorf("got %+v, want only %+v", got, want)
	}
}

// The kind 8 is JSON, and 9 is text.
func TestSamplesOfEarlierReleases(t *testing.T) {
	for formats, want := range map[string]string{
		`{"kind":8,"count":50,"next":-1},{"kind":9,"count":50,"next":7}`:                    "recurs: From p/0@7 on, records are text",
		`{"kind":8,"count":2,"next":-1},{"kind":9,"count":50,"next":7}`:                     "",
		`{"kind":8,"count":50,"next":-1},{"kind":9,"count":50,"read":5,"next":7}`:           "recurs: From p/0@7 on, records are text",
		`{"kind":8,"count":50,"read":20,"next":8},{"kind":9,"count":50,"next":7}`:           "recurs: p/0@7 and 49 later records are text",
		`{"kind":8,"count":50,"read":20,"next":8},{"kind":9,"count":1,"next":7}`:            "skip: p/0@7 is text",
		`{"kind":8,"count":400,"read":20,"next":7},{"kind":9,"count":6,"next":9}`:           "skip: p/0@9 and 5 later records are text",
		`{"kind":8,"count":50,"read":10,"next":8},{"kind":9,"count":50,"read":10,"next":7}`: "",
	} {
		got, _, _ := strings.Cut(verdictOf(t, []byte(`{"offset":7,"size":9,"median":9,"formats":[`+formats+`]}`)), ", but")
		if got != want {
			t.Errorf("%s: got %q, want %q", formats, got, want)
		}
	}
}
