package finding_test

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/view"
)

func TestFoldsCommands(t *testing.T) {
	var got strings.Builder
	p := finding.NewPrinter(&got, view.Options{Width: 36})
	p.FoldsCommands = true
	p.Command(`kscope records a 'offset == 20' --trail`)
	if err, want := p.Flush(), "    kscope records a \\\n          'offset == 20' --trail\n"; err != nil || got.String() != want {
		t.Errorf("got %q, %v, want %q", &got, err, want)
	}
}
