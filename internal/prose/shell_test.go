package prose_test

import (
	"testing"

	"github.com/kscope/kscope/internal/prose"
)

func TestCommand(t *testing.T) {
	got := prose.Command("kscope", "--group=a.b", "", "offset == 1", "it's $(x)", "~")
	if want := `kscope --group=a.b '' 'offset == 1' 'it'\''s $(x)' '~'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
