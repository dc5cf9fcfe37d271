package view

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// snappyDoc returns a batch whose record needs two blocks of Java's framing.
func snappyDoc(t *testing.T) *Doc {
	t.Helper()
	var w layout.Writer
	layouts := record.NewLayouts()
	text := `{"attributes":2,"records":[{"valueText":"` + strings.Repeat("tea ", 10_000) + `"}]}`
	if err := layouts.AppendBatch(&w, jsonform.NewSource([]byte(text))); err != nil {
		t.Fatal(err)
	}
	d := &Doc{Tape: &tape.Tape{}}
	d.Tape.Read(w.Buf, layouts, func(b tape.Builder) { b.Nest(tape.RecordsField) })
	return d
}

func TestPiecesOfSnappy(t *testing.T) {
	d := snappyDoc(t)
	var names []string
	next, lines := 0, 0
	for l := range Lines(d, Options{}) {
		lines++
		if !l.Leaf || l.Space != 0 {
			continue
		}
		if l.Off != next {
			t.Errorf("%s begins at %d, after a leaf that ends at %d", l.Path, l.Off, next)
		}
		next = l.End
		if _, name, ok := strings.Cut(string(l.Path), "compressedRecords."); ok {
			names = append(names, name)
		}
	}
	want := []string{"snappyMagic", "snappyVersion", "compatibleVersion", "blockSize", "block", "blockSize", "block"}
	if !slices.Equal(names, want) || next != len(d.Tape.Data) {
		t.Errorf("the pieces are %q, and end at %d of %d", names, next, len(d.Tape.Data))
	}
	if total, err := NewOutline(d, Options{}).Write(io.Discard, 0, 0); err != nil || total != lines {
		t.Errorf("the outline has %d of %d lines: %v", total, lines, err)
	}
}
