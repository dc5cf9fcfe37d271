package record_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/kscope/kscope/record"
)

// The records field of a Fetch response contains batches, one after another.
func ExampleWalker() {
	data := slices.Concat(record.AppendSample(nil, 0), record.AppendSample(nil, 1))

	w := record.NewWalker(&record.Codecs{})
	for {
		batch, ok := record.ReadBatch(data)
		if !ok {
			break // the end, or a batch that the response does not contain completely
		}
		for w.Start(&batch); w.Next(); {
			fmt.Printf("%d %q=%q\n", w.Record.Offset, w.Record.Key, w.Record.Value)
		}
		if err := w.Err(); err != nil {
			fmt.Println(err)
		}
		data = data[batch.Size:]
	}
	// Output:
	// 0 "key"="value"
	// 1 "key"=""
	// 2 "key"="value"
	// 3 "key"=""
}

// walk reads the records of all batches in data. It returns false if anything is
// damaged.
func walk(data []byte) (records int, sound bool) {
	sound = true
	w := record.NewWalker(&record.Codecs{})
	for len(data) > 0 {
		b, ok := record.ReadBatch(data)
		if !ok {
			return records, false
		}
		for w.Start(&b); w.Next(); records++ {
			for _, _, ok := w.Record.Headers.Next(); ok; _, _, ok = w.Record.Headers.Next() {
			}
		}
		sound = sound && b.Valid() && w.Err() == nil
		data = data[b.Size:]
	}
	return records, sound
}

func TestWalker(t *testing.T) {
	entries := everything(t)
	if n, sound := walk(slices.Concat(entries...)); n != 2+2+0+4*2+2*(2+3*2) || !sound {
		t.Errorf("%d records, sound: %v", n, sound)
	}
	for _, e := range entries {
		for n := range e {
			if _, ok := record.ReadBatch(e[:n]); ok {
				t.Errorf("%x is complete without its last %d bytes", e, len(e)-n)
			}
			changed := bytes.Clone(e)
			changed[n] ^= 0x11
			if _, sound := walk(changed); sound && n >= 16 {
				t.Errorf("%x is sound with byte %d changed", e, n)
			}
		}
	}
}

// SkipTo changes nothing about the records from its offset on.
func TestSkipTo(t *testing.T) {
	w := record.NewWalker(&record.NewLayouts().Codecs)
	skipped := 0
	for _, e := range everything(t) {
		b, _ := record.ReadBatch(e)
		var offsets []int64
		for w.Start(&b); w.Next(); {
			offsets = append(offsets, w.Record.Offset)
		}
		for i, offset := range offsets {
			w.Start(&b)
			w.SkipTo(offset)
			skipped += w.Index + 1
			for w.Next() && w.Record.Offset < offset {
			}
			if w.Index != i || w.Record.Offset != offset || w.Err() != nil {
				t.Errorf("%x: offset %d leads to record %d: %v", e, offset, w.Index, w.Err())
			}
		}
	}
	if skipped == 0 {
		t.Error("no record was skipped")
	}
}
