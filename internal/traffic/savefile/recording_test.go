package savefile_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/file/atomicfile"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/packet"
	"github.com/kscope/kscope/internal/traffic/savefile"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

func create(t *testing.T, name string, o savefile.Options) *savefile.Recording {
	t.Helper()
	r, err := savefile.Create(name, codec, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// overlapping returns n rounds of exchanges that take seconds, on two connections.
func overlapping(t *testing.T, n int) *synth.Recorder {
	r := &synth.Recorder{}
	a, b := r.App(t, codec, "a", "10.0.0.5:50001", "10.0.0.9:9092"), r.App(t, codec, "b", "10.0.0.5:50002", "10.0.0.9:9092")
	for range n {
		a.Request("Heartbeat", 4, `{"groupId":"g"}`)
		b.Request("Heartbeat", 4, `{"groupId":"g"}`)
		b.Request("Heartbeat", 4, `{"groupId":"g"}`)
		r.Now = r.Now.Add(5 * time.Second)
		a.Respond(`{}`)
		b.Respond(`{}`)
		b.Respond(`{}`)
	}
	return r
}

// describe returns a sink that adds a line for each exchange.
func describe(lines *[]string) traffic.Sink {
	return traffic.Func{Need: traffic.Bodies, Do: func(e *traffic.Event) {
		*lines = append(*lines, fmt.Sprint(e.Client, e.Correlation, e.Outcome, e.Time))
	}}
}

// exchanges returns a line for each exchange in files.
func exchanges(t *testing.T, names ...string) (lines []string) {
	t.Helper()
	files := &packet.Files{Names: names, Open: func(name string) (io.ReadCloser, error) { return os.Open(name) }}
	if _, err := traffic.Run(t.Context(), files, traffic.Options{Codec: codec}, describe(&lines)); err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestRotation(t *testing.T) {
	for _, size := range []int64{1, 700, 1500} {
		name := filepath.Join(t.TempDir(), "trace.pcapng")
		var want []string
		feed.Packets(t, codec, overlapping(t, 6).Packets, describe(&want), create(t, name, savefile.Options{Size: size}))
		names := savefile.Series(name)
		if got := exchanges(t, names...); !slices.Equal(got, want) || len(names) < 3 {
			t.Errorf("%d files of %d bytes together:\n%q, want\n%q", len(names), size, got, want)
		}
		var alone []string
		for _, one := range names {
			alone = append(alone, exchanges(t, one)...)
		}
		if !slices.Equal(alone, want) {
			t.Errorf("files of %d bytes alone:\n%q, want\n%q", size, alone, want)
		}
	}
}

func TestKeep(t *testing.T) {
	name := filepath.Join(t.TempDir(), "t")
	if err := os.WriteFile(name+"1", []byte("notes"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"1 6 7", "1 12 13"} { // the second run continues the first
		feed.Packets(t, codec, overlapping(t, 2).Packets, create(t, name, savefile.Options{Size: 1, Keep: 2}))
		if got := strings.ReplaceAll(strings.Join(savefile.Series(name), " "), name, ""); got != want {
			t.Errorf("files %s, want %s", got, want)
		}
	}
}

func TestLiveFileGrows(t *testing.T) {
	name := filepath.Join(t.TempDir(), "trace.pcapng")
	r := create(t, name, savefile.Options{Live: true})
	if got := exchanges(t, name); len(got) != 0 {
		t.Errorf("%q at the start", got)
	}
	n := 0
	feed.Packets(t, codec, overlapping(t, 1).Packets, r, traffic.Func{Need: traffic.Heads, Do: func(*traffic.Event) {
		n++
		if r.Tick(nil) != nil || len(exchanges(t, name)) != n {
			t.Errorf("exchange %d is not in the file", n)
		}
	}})
}

func TestSecondWriter(t *testing.T) {
	all := []savefile.Options{{Live: true}, {Size: 100}, {}}
	for _, first := range all[:2] {
		name := filepath.Join(t.TempDir(), "trace.pcapng")
		r := create(t, name, first)
		for _, second := range all {
			if _, err := savefile.Create(name, codec, second); !errors.Is(err, atomicfile.ErrBusy) {
				t.Errorf("%+v after %+v: %v", second, first, err)
			}
		}
		feed.Packets(t, codec, overlapping(t, 1).Packets, r)
		if got := exchanges(t, savefile.Series(name)...); len(got) != 3 {
			t.Errorf("%+v: %q", first, got)
		}
	}
	name := filepath.Join(t.TempDir(), "trace.pcapng")
	late := create(t, name, savefile.Options{})
	feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, name, savefile.Options{}))
	if err := late.Close(&traffic.Summary{}); err == nil || len(exchanges(t, name)) != 3 {
		t.Errorf("the later writer has replaced the file: %v", err)
	}
}

// TestFailedSource checks that a source that cannot be opened leaves the folder as it was.
func TestFailedSource(t *testing.T) {
	for _, o := range []savefile.Options{{Live: true}, {Size: 100, Keep: 1}, {}} {
		dir := t.TempDir()
		old := filepath.Join(dir, "old")
		feed.Packets(t, codec, overlapping(t, 1).Packets, create(t, old, savefile.Options{}))
		before, _ := os.ReadFile(old)
		for _, name := range []string{old, filepath.Join(dir, "new")} {
			if err := create(t, name, o).Close(&traffic.Summary{Err: io.ErrUnexpectedEOF}); err != nil {
				t.Error(err)
			}
		}
		after, _ := os.ReadFile(old)
		if entries, _ := os.ReadDir(dir); len(entries) != 1 || !bytes.Equal(before, after) {
			t.Errorf("%+v: %v, %d of %d bytes", o, entries, len(after), len(before))
		}
	}
}

// TestRestart checks that live recordings with the same name keep the earlier ones, except for empty ones.
func TestRestart(t *testing.T) {
	name := filepath.Join(t.TempDir(), "trace.pcapng")
	var kept []string
	for _, rounds := range []int{1, 0, 2, 3} {
		feed.Packets(t, codec, overlapping(t, rounds).Packets, create(t, name, savefile.Options{Live: true, Kept: func(name string) { kept = append(kept, filepath.Base(name)) }}))
	}
	if want := []string{"trace.pcapng.~1~", "trace.pcapng.~2~"}; !slices.Equal(kept, want) {
		t.Errorf("kept %q, want %q", kept, want)
	}
	for suffix, want := range map[string]int{".~1~": 3, ".~2~": 6, "": 9} {
		if got := exchanges(t, name+suffix); len(got) != want {
			t.Errorf("trace.pcapng%s has %d exchanges, want %d", suffix, len(got), want)
		}
	}
}

// TestWithOriginal reads a recording together with the capture that it was made from, in both orders.
func TestWithOriginal(t *testing.T) {
	all := synth.Change(overlapping(t, 4).Packets, func(s *pcap.Segment) {
		random := uint32(s.Src.Port()+s.Dst.Port()) * 2654435761
		s.Seq, s.Ack = s.Seq+random, s.Ack+random
	})
	for _, start := range []int{0, 6} { // also without the handshakes
		original, name := filepath.Join(t.TempDir(), "in.pcap"), filepath.Join(t.TempDir(), "out.pcapng")
		if err := os.WriteFile(original, synth.Pcap(all[start:]), 0o600); err != nil {
			t.Fatal(err)
		}
		var want []string
		feed.Packets(t, codec, all[start:], describe(&want), create(t, name, savefile.Options{}))
		for _, names := range [][]string{{original, name}, {name, original}} {
			if got := exchanges(t, names...); !slices.Equal(got, want) || len(want) != 12 {
				t.Errorf("from packet %d on, %q:\n%q, want\n%q", start, names, got, want)
			}
		}
	}
}

func TestFailedHandshakesAreNamedAsMissing(t *testing.T) {
	var notes []string
	name := filepath.Join(t.TempDir(), "trace.pcapng")
	r := create(t, name, savefile.Options{Live: true, Note: func(text string) { notes = append(notes, text) }})
	r.Ended(&capture.Conn{TLS: &tls.Facts{Closed: true}})
	r.Ended(&capture.Conn{TLS: &tls.Facts{}})
	r.Ended(&capture.Conn{})
	if err := r.Close(&traffic.Summary{}); err != nil {
		t.Fatal(err)
	}
	if want := name + " has only exchanges, so it lacks 1 failed TLS handshake"; !slices.Equal(notes, []string{want}) {
		t.Errorf("got %q, want %q", notes, want)
	}
}
