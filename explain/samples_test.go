package explain

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// samples returns the lines of a file in testdata, followed by those of extraSamples.
func samples(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return append(data, extraSamples(t, name)...)
}

// extraSamples returns the lines of a file in the folder KSCOPE_SAMPLES, if there is one. The
// folder is for bytes that cannot be part of this repository, such as those of other projects.
func extraSamples(t testing.TB, name string) []byte {
	t.Helper()
	dir := os.Getenv("KSCOPE_SAMPLES")
	if dir == "" {
		return nil
	}
	if files, _ := fs.Glob(os.DirFS(dir), "*.jsonl"); len(files) == 0 {
		t.Fatalf("KSCOPE_SAMPLES: %s has no .jsonl files; use the absolute path of a folder", dir)
	}
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return bytes.TrimSpace(data)
}

// ownMessages returns frames of the APIs that clients use most, as lines of published.jsonl.
func ownMessages(t testing.TB, x *Explainer) (lines []byte) {
	const lastAPI = 14 // SyncGroup
	for i, s := range x.all() {
		if (s.Type == schema.Request || s.Type == schema.Response) && s.APIKey <= lastAPI && i%2 == 0 {
			lines = fmt.Appendf(lines, `{"id":"%s","message":%q,"version":%d,"unit":"frame","hex":"%x"}`+"\n",
				s, s.Name, s.Version, lifelike(t, x, s, message.Frame, uint64(i)))
		}
	}
	return lines
}
