package jsonform

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// rawKey is the member with the whole input, if encoding the other members would
// result in other bytes.
const rawKey = "_raw"

// RecordFormat reads and writes the batches of records fields.
type RecordFormat interface {
	tape.Nester
	layout.BatchWriter
}

// AppendLossless is Append for the root struct of a whole input, raw. It adds _raw
// if the bytes are not canonical. Unpacked data may be in any form, because the
// JSON contains it packed too.
func AppendLossless(dst []byte, t *tape.Tape, node int, raw []byte, opt Options) []byte {
	dst = Append(dst, t, node, opt)
	if t.Err == nil && !slices.ContainsFunc(t.NotCanonical(), func(f tape.Finding) bool { return t.SpaceOf(f.Node) == 0 }) {
		return dst
	}
	dst = dst[:len(dst)-1]
	if dst[len(dst)-1] != '{' { // a value follows each spill
		dst = append(dst, ',')
	}
	dst = append(dst, `"`+rawKey+`":`...)
	if t.IsRedacted() {
		return append(append(dst, Hidden...), '}')
	}
	return append(appendBase64(dst, raw), '}')
}

// unedited returns the contents of _raw if text is their JSON, apart from white
// space, and nil otherwise. Encode uses it if the fields cannot be written, because
// some values can be read but not written, such as a repeated tag.
func unedited(text []byte, l *layout.Layout, records RecordFormat) []byte {
	var given struct {
		Raw []byte `json:"_raw"`
	}
	var plain bytes.Buffer
	if json.Unmarshal(text, &given) != nil || given.Raw == nil || json.Compact(&plain, text) != nil {
		return nil
	}
	var t tape.Tape
	t.Read(given.Raw, records, func(b tape.Builder) { b.Run(l) })
	if t.Err != nil {
		return nil
	}
	for _, o := range []Options{{}, {Text: true}} {
		if bytes.Equal(plain.Bytes(), AppendLossless(nil, &t, 0, given.Raw, o)) {
			return given.Raw
		}
	}
	return nil
}

// keepRaw returns raw if the fields still have the values in it, and otherwise out,
// the encoding of the fields.
func keepRaw(out, raw []byte, l *layout.Layout, records RecordFormat) []byte {
	var t tape.Tape
	t.Read(raw, records, func(b tape.Builder) { b.Run(l) })
	if t.Err != nil {
		return out
	}
	again, err := l.Append(nil, &source{scanner: scanner{b: Append(nil, &t, 0, Options{})}}, records)
	if err == nil && bytes.Equal(again, out) {
		return raw
	}
	return out
}
