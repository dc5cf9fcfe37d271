package finding

import (
	"testing"

	"github.com/kscope/kscope/view"
)

func TestFoldsCommands(t *testing.T) {
	p := &Printer{FoldsCommands: true, options: view.Options{Width: 36}}
	got := p.command(`kscope records a 'offset == 20' --trail`)
	if want := "kscope records a \\\n          'offset == 20' --trail"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
