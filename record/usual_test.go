package record

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestUsualRecordsAreReadLikeOthers(t *testing.T) {
	random, accepted := rand.New(rand.NewPCG(1, 2)), 0
	number := func(dst []byte) []byte { return binary.AppendVarint(dst, random.Int64()>>(28+random.IntN(36))-2) }
	field := func(dst []byte) []byte {
		n := []int{-1, 0, 1, 5, 64}[random.IntN(5)]
		return append(binary.AppendVarint(dst, int64(n)), fmt.Sprintf("%-64d", random.Int())[:max(n, 0)]...)
	}
	state := func(w *Walker) string {
		r := w.Record
		text := fmt.Sprint(w.cursor.pos, w.count, r.Offset, r.Timestamp, r.Key == nil, r.Value == nil, r.Headers.Count)
		return fmt.Sprintf("%s %x %x %x", text, r.Key, r.Value, r.Headers.rest)
	}
	for i := range 30_000 {
		body := append(field(field(number(number([]byte{0})))), byte(2*(i%3)))
		for range i % 3 {
			body = field(field(body))
		}
		data := append(binary.AppendVarint(nil, int64(len(body))), body...)
		switch at := random.IntN(len(data)); i % 4 {
		case 0:
			data = data[:at]
		case 1:
			data[at] ^= 1 << random.IntN(8)
		}
		fast := Walker{batch: &Batch{}, cursor: cursor{b: data}}
		plain := fast
		if !fast.nextUsual() {
			continue
		}
		accepted++
		if !plain.nextRecord() || state(&fast) != state(&plain) {
			t.Fatalf("%x: got %s, want %s: %v", data, state(&fast), state(&plain), plain.err)
		}
	}
	if accepted < 5000 {
		t.Errorf("only %d records are usual", accepted)
	}
}
