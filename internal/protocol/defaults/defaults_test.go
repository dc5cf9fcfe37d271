package defaults

import (
	"bytes"
	"testing"

	"github.com/kscope/kscope/catalog"
)

// TestRewrite also fails for a line that cannot be parsed.
func TestRewrite(t *testing.T) {
	var releases []catalog.Release
	entries := map[catalog.Release][]Entry{}
	for _, info := range catalog.Builtin().Releases() {
		if !info.Release.Before(Oldest) {
			releases = append(releases, info.Release)
			entries[info.Release] = Of(info.Release)
		}
	}
	var text bytes.Buffer
	if err := Write(&text, releases, entries); err != nil || !bytes.Equal(text.Bytes(), recording) {
		t.Errorf("the entries of all releases do not add up to the recording: %v", err)
	}
}

// TestNewestIsRecorded relies on metadata.version, which each release raises.
func TestNewestIsRecorded(t *testing.T) {
	newest := catalog.Builtin().Latest()
	for _, l := range lines() {
		if l.Since == newest {
			return
		}
	}
	t.Errorf("nothing is recorded of the newest release; run make defaults KAFKA=%s", newest)
}
