package jsonform_test

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/tape"
)

// TestSpill checks that spilling changes nothing but the size of the buffer.
func TestSpill(t *testing.T) {
	l := layout.Literal("Record", "Record", "", layout.Record, layout.Part{Name: "value", Kind: layout.Bytes})
	value := strings.Repeat("a€\x00\U0001f600", 200_000)
	var tp tape.Tape
	tp.Decode(l, append(binary.BigEndian.AppendUint32(nil, uint32(len(value))), value...))
	want := jsonform.Append([]byte("x"), &tp, 0, jsonform.Options{Text: true})
	var got bytes.Buffer
	rest := jsonform.Append([]byte("x"), &tp, 0, jsonform.Options{Text: true, Spill: &got})
	got.Write(rest)
	if !bytes.Equal(got.Bytes(), want) || cap(rest) > len(want)/10 {
		t.Errorf("%d bytes with a buffer of %d, want %d", got.Len(), cap(rest), len(want))
	}
}
