package avro

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"github.com/kscope/kscope/tape"
)

// checkDirect reports whether AppendDirect accepts a value, and requires that a tape then has the same result.
func checkDirect(tb testing.TB, s *Schema, data []byte) bool {
	tb.Helper()
	got, ok := s.AppendDirect(nil, data)
	var t tape.Tape
	t.Read(data, nil, s.Read)
	if ok && (t.Err != nil || s.Branches(&t, 0) != nil || !bytes.Equal(got, s.AppendJSON(nil, &t, 0))) {
		tb.Fatalf("%x is %s, which a tape does not confirm: %v", data, got, t.Err)
	}
	return ok
}

func TestDirectKeepsLimitsAndBranches(t *testing.T) {
	for text, valueOf := range map[string]func(n int) string{
		`{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}`: func(n int) string {
			return strings.Repeat("\x02", n) + "\x00"
		},
		`{"type":"record","name":"M","fields":[{"name":"m","type":{"type":"map","values":"M"}}]}`: func(n int) string {
			return strings.Repeat("\x02\x00", n) + strings.Repeat("\x00", n+1)
		},
		`{"type":"array","items":"null"}`: func(n int) string {
			return string(binary.AppendVarint(nil, int64(10*n+1))) + "\x00"
		},
		`{"type":"bytes","logicalType":"decimal","precision":9}`: func(n int) string {
			return string(binary.AppendVarint(nil, int64(10*n))) + strings.Repeat("\x00", 10*n)
		},
		`["int",{"type":"enum","name":"E","symbols":["A"]}]`: func(n int) string { return string([]byte{byte(n), 0}) },
	} {
		s, accepted := mustParse(t, text), 0
		for n := range 120 {
			if checkDirect(t, s, []byte(valueOf(n))) {
				accepted++
			}
		}
		if accepted == 0 || accepted == 120 {
			t.Errorf("%s: %d values are accepted", text, accepted)
		}
	}
}
