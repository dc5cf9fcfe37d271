package vector

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/batchvector"
)

// isAboutBatches reports whether a line stands for a file batches/NAME.json.
func isAboutBatches(l *line) bool {
	return l.get("records") != nil || l.get("message") == nil && l.get("hex") == nil && (l.get("topic") != nil || l.get("name") != nil)
}

// judgeRecords compares the records that a library has read with those of the vector that the line names.
func (v *verifier) judgeRecords() Result {
	topic, _, _ := v.given.text("topic")
	name, _, _ := v.given.text("name")
	sample, _, _ := v.given.text("sample")
	name = cmp.Or(topic, name, strings.TrimPrefix(sample, batchPrefix))
	all := batchvector.All()
	i := slices.IndexFunc(all, func(b *batchvector.Vector) bool { return name == b.Topic() || name == b.Name })
	if i < 0 {
		found := "a line without topic or name"
		if name != "" {
			found = unknown(name, lists.Map(all, (*batchvector.Vector).Topic))
		}
		v.differ("records", "", "a topic of kscope mock --vectors", found)
		return Result{ID: digest([]byte(name))}
	}
	vector := all[i]
	v.name = vector.Topic()
	if !v.hasFailed() {
		if got, ok := v.records(); ok {
			v.compareRecords(vector.Records(), got)
		}
	}
	return Result{Name: v.name, Reveals: vector.Reveals, Size: len(vector.Log)}
}

func (v *verifier) compareRecords(whole, got []batchvector.Consumed) {
	want := whole
	if string(v.given.get("readCommitted")) != "false" {
		want, got = committed(whole), committed(got)
	}
	offsets := func(records []batchvector.Consumed) []int64 {
		return lists.Map(records, func(r batchvector.Consumed) int64 { return r.Offset })
	}
	if w, g := offsets(want), offsets(got); !slices.Equal(w, g) {
		wantText, gotText := showOffsets(w, g)
		if slices.Equal(offsets(whole), g) {
			v.differIn("aborted records", "records", "offsets", wantText, gotText+`, with aborted records (a reader of files sets "readCommitted":false)`)
		} else {
			v.differIn("offsets", "records", "offsets", wantText, gotText)
		}
		return
	}
	for i := range want {
		for _, d := range recordDifferences(want[i], got[i]) {
			v.differIn("records[]."+d.path, "records", fmt.Sprintf("%s at offset %d", d.path, want[i].Offset), d.want, d.got)
		}
	}
}

func committed(records []batchvector.Consumed) []batchvector.Consumed {
	return lists.Where(records, func(r batchvector.Consumed) bool { return !r.Aborted })
}

// showOffsets returns two lists of offsets around their first difference.
func showOffsets(want, got []int64) (w, g string) {
	const most = 8
	from := max(0, commonPrefix(want, got)-most/2)
	excerpt := func(offsets []int64) string {
		words := lists.Map(offsets[from:min(len(offsets), from+most)], func(n int64) string { return strconv.FormatInt(n, 10) })
		if from > 0 {
			words = slices.Insert(words, 0, "…")
		}
		if len(offsets) > from+most {
			words = append(words, "…")
		}
		return "[" + strings.Join(words, " ") + "]"
	}
	return excerpt(want), excerpt(got)
}

func commonPrefix[T comparable](a, b []T) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// recordDifferences compares all fields of two records except their offsets.
func recordDifferences(want, got batchvector.Consumed) (all []difference) {
	all = slices.Concat(bytesDifference("key", want.Key, got.Key), bytesDifference("value", want.Value, got.Value))
	if want.Timestamp != got.Timestamp {
		all = append(all, difference{"timestamp", fmt.Sprint(want.Timestamp), fmt.Sprint(got.Timestamp)})
	}
	for i := range max(len(want.Headers), len(got.Headers)) {
		if i >= min(len(want.Headers), len(got.Headers)) || want.Headers[i].Key != got.Headers[i].Key || !sameBytes(want.Headers[i].Value, got.Headers[i].Value) {
			return append(all, difference{"headers", showHeader(want.Headers, i), showHeader(got.Headers, i)})
		}
	}
	return all
}

// sameBytes is like bytes.Equal, but null differs from empty.
func sameBytes(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }

func bytesDifference(field string, want, got []byte) []difference {
	if sameBytes(want, got) {
		return nil
	}
	const context = 16
	from := max(0, commonPrefix(want, got)-context)
	return []difference{{field, showBytes(want, from), showBytes(got, from)}}
}

// showBytes returns an excerpt of a key or value that begins at an offset.
func showBytes(data []byte, from int) string {
	const most = 32
	switch {
	case data == nil:
		return "null"
	case len(data) <= most:
		return strconv.Quote(string(data))
	}
	return fmt.Sprintf("%q at byte %d of %d", data[from:min(len(data), from+most)], from, len(data))
}

// showHeader returns a header with its number, or the number of headers if it is missing.
func showHeader(headers []batchvector.Header, i int) string {
	switch {
	case len(headers) == 0:
		return "none"
	case i >= len(headers):
		return fmt.Sprintf("only %d", len(headers))
	}
	return fmt.Sprintf("%s=%s as header %d of %d", showBytes([]byte(headers[i].Key), 0), showBytes(headers[i].Value, 0), i+1, len(headers))
}

// records returns the records of a line. It reports false, and a mismatch, if they have another format.
func (v *verifier) records() (all []batchvector.Consumed, ok bool) {
	f := fields{v, "records"}
	for i, item := range f.list("", parseAny(v.given.get("records"))) {
		path := fmt.Sprintf("[%d]", i)
		object := f.object(path, item)
		r := batchvector.Consumed{Offset: f.integer(path+".offset", memberOf(object, "offset")), Timestamp: -1, Aborted: object["aborted"] == true}
		if object["timestamp"] != nil {
			r.Timestamp = f.integer(path+".timestamp", object["timestamp"])
		}
		r.Key, r.Value = f.bytes(path+".key", object["key"]), f.bytes(path+".value", object["value"])
		for j, item := range f.list(path+".headers", object["headers"]) {
			path := fmt.Sprintf("%s.headers[%d]", path, j)
			header := f.object(path, item)
			r.Headers = append(r.Headers, batchvector.Header{Key: f.text(path+".key", memberOf(header, "key")), Value: f.bytes(path+".value", header["value"])})
		}
		all = append(all, r)
	}
	return all, len(v.found) == 0
}

// fields converts the values below one key of a line, and reports the first that has another type.
type fields struct {
	*verifier
	key string
}

func (f fields) check(ok bool, path, want string, got any) {
	if !ok && len(f.found) == 0 {
		f.differIn(f.key+path, f.key, strings.TrimPrefix(f.key+path, f.key+"."), want, show(got))
	}
}

// list takes null for an empty array.
func (f fields) list(path string, value any) []any {
	list, ok := value.([]any)
	f.check(ok || value == nil || value == absent{}, path, "an array", value)
	return list
}

func (f fields) object(path string, value any) map[string]any {
	object, ok := value.(map[string]any)
	f.check(ok, path, "an object", value)
	return object
}

func (f fields) text(path string, value any) string {
	text, ok := value.(string)
	f.check(ok, path, "a string", value)
	return text
}

// integer also accepts a string, in which JavaScript has numbers of 64 bits.
func (f fields) integer(path string, value any) int64 {
	n, err := strconv.ParseInt(strings.TrimSuffix(fmt.Sprint(value), ".0"), 10, 64)
	f.check(err == nil, path, "an integer", value)
	return n
}

func (f fields) bytes(path string, value any) []byte {
	if value == nil {
		return nil
	}
	text, ok := value.(string)
	data, err := base64.StdEncoding.DecodeString(text)
	f.check(ok && err == nil, path, "base64 or null", value)
	return data
}
