package savefile_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/savefile"
)

// numbers returns the ends of the names of a series, with 0 for the first file.
func numbers(name string) string {
	list := strings.Join(savefile.Series(name), " ") + " "
	return strings.TrimSpace(strings.ReplaceAll(strings.ReplaceAll(list, name+" ", "0 "), name, ""))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRestartsWithoutTraffic(t *testing.T) {
	name, o := filepath.Join(t.TempDir(), "t"), savefile.Options{Live: true, Size: 1 << 20, Keep: 1}
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name, o))
	for range 3 {
		r := create(t, name, o)
		last := savefile.Series(name)[1]
		header, err := os.ReadFile(last)
		must(t, errors.Join(err, r.Close(&traffic.Summary{})))
		if got := numbers(name); got != "0" {
			t.Fatalf("files %s after a run without traffic", got)
		}
		must(t, os.WriteFile(last, header, 0o600)) // as after kill -9
	}
	if got := exchanges(t, savefile.Series(name)...); len(got) != 3 {
		t.Errorf("%q", got)
	}
}

func TestOtherRecordingsStay(t *testing.T) {
	name := filepath.Join(t.TempDir(), "broker1")
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name, savefile.Options{Size: 1 << 20}))
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name+"1", savefile.Options{})) // also the header of earlier releases
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name+"2", savefile.Options{Size: 1 << 20}))
	first, err := os.ReadFile(name)
	must(t, errors.Join(err, os.WriteFile(name+"3", first, 0o600)))
	var notes string
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name, savefile.Options{Size: 1, Keep: 1, Note: func(text string) { notes += text }}))
	if got := numbers(name); got != "1 2 3 6" || !strings.Contains(notes, "3 captures") {
		t.Errorf("files %s, notes %q", got, notes)
	}
}

func TestRemovedFile(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file cannot be removed")
	}
	name := filepath.Join(t.TempDir(), "t")
	r := create(t, name, savefile.Options{Live: true})
	must(t, errors.Join(os.Rename(name, name+".moved"), r.Tick(nil), os.Remove(name+".moved")))
	if err := r.Close(&traffic.Summary{}); err == nil || !strings.Contains(err.Error(), "was removed") {
		t.Errorf("got %v", err)
	}

	var notes string
	r = create(t, name, savefile.Options{Live: true, Size: 1 << 20, Note: func(text string) { notes += text }})
	must(t, errors.Join(os.Remove(name), r.Tick(nil)))
	feed.Packets(t, codec, overlapping(t, 1).Packets, r)
	if got := exchanges(t, name+"1"); len(got) != 3 || strings.Count(notes, "was removed") != 1 {
		t.Errorf("%q, notes %q", got, notes)
	}
}
