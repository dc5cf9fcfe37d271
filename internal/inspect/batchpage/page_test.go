package batchpage_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/inspect/batchpage"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/view"
)

// TestSamples checks that the samples are valid in their format, and have all fields of its table.
func TestSamples(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	for magic := range batchpage.Newest + 1 {
		for _, name := range []string{"smallest", "typical", "full"} {
			g, err := batchpage.New(c, magic, name)
			if err != nil {
				t.Fatal(err)
			}
			read := g.Sections[0].Doc.Tape
			if read.Err != nil || len(read.Findings) > 0 || int(read.Data[record.MagicAt]) != magic {
				t.Errorf("magic %d, %s: %v, %v in %x", magic, name, read.Err, read.Findings, read.Data)
			}
			var text strings.Builder
			if err := g.Text(&text, view.Options{}); err != nil {
				t.Fatal(err)
			}
			for _, f := range batchpage.Fields(c, magic) {
				if !strings.Contains(text.String(), " "+strings.TrimSpace(f.Name)+" ") {
					t.Errorf("magic %d, %s: the page lacks %s", magic, name, f.Name)
				}
			}
		}
	}
}

func TestAllSamplesHavePages(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	names := batchpage.Samples()
	for seed := range 20 {
		names = append(names, fmt.Sprint("random:", seed))
	}
	for _, name := range names {
		g, err := batchpage.New(c, batchpage.Newest, name)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if err := g.Sections[0].Doc.Tape.Check(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
