package env

import (
	"fmt"
	"testing"
)

func TestNoteHasOneRow(t *testing.T) {
	notes := &lastLines{}
	fmt.Fprintln(notes, "note: a\nb")
	if got := notes.with(""); got != "note: a b\n" {
		t.Errorf("got %q", got)
	}
}
