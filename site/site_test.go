package site

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
)

func TestWrite(t *testing.T) {
	s, err := New(message.New(catalog.Builtin(), "0.11"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "new")
	if total, err := s.Write(dir); err != nil || total.Files != len(slices.Collect(s.Paths())) || total.Bytes == 0 {
		t.Fatalf("%+v, %v", total, err)
	}
	front := filepath.Join(dir, "index.html")
	if _, err := os.Stat(front); err != nil {
		t.Error(err)
	}
	if MakeFolder(front) == nil {
		t.Error("MakeFolder accepts a file")
	}
}
