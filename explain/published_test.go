package explain

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/kscope/kscope/message"
)

// TestPublished reads messages without their names, and counts how many are read as what
// they are, or as a message with the same layout. KSCOPE_SAMPLES adds those of other clients.
func TestPublished(t *testing.T) {
	const least = 94 // percent; the others fit several messages
	x := newExplainer()
	data := append(ownMessages(t, x), extraSamples(t, "published.jsonl")...)
	named := map[string]*message.Spec{}
	for _, s := range x.all() {
		named[strings.ToLower(s.String())] = s
	}
	total, right := 0, 0
	for row := range bytes.Lines(data) {
		var c struct {
			ID, Message, Hex string
			Version          int
			Unit             message.Unit
		}
		if err := json.Unmarshal(row, &c); err != nil {
			t.Fatal(err)
		}
		bytes := unhex(t, c.Hex)
		s := named[strings.ToLower((&message.Spec{Name: c.Message, Version: int16(c.Version)}).String())]
		if s == nil {
			t.Errorf("%s: there is no %s@%d", c.ID, c.Message, c.Version)
			continue
		}
		want := x.try(bytes, plan{s, c.Unit})
		if !fits(want.tape) {
			continue // the test is about an error
		}
		total++
		r := mustRead(t, x, bytes, As{})
		if r.Spec != nil && (r.Spec.Name == s.Name && r.Unit == c.Unit || alike(r.Tape, want.tape, false)) {
			right++
		} else {
			t.Logf("%s: read as %s %s, expected %s %s", c.ID, specName(r), r.Unit, s, c.Unit)
		}
	}
	if t.Logf("%d of %d", right, total); right*100 < least*total || total < 100 {
		t.Errorf("only %d of %d are right", right, total)
	}
}
