package table_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/dataset"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/stored"
	"github.com/kscope/kscope/internal/traffic/table"
)

func readFolder(t *testing.T, dir string, to ...traffic.Sink) *traffic.Summary {
	s, err := traffic.Run(t.Context(), &stored.Folder{Dir: dir, Catalog: codec.Catalog}, traffic.Options{Codec: codec}, to...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestNotes checks that tables have what their capture has left out.
func TestNotes(t *testing.T) {
	for name, snap := range map[string]int{"truncated packets": 90, "no exchanges": 56} {
		dir, r := t.TempDir(), produced(t, "shop", 5)
		r.Packets = synth.Snap(r.Packets, snap)
		want := feed.Packets(t, codec, r.Packets, openTables(t, dir)).Omitted()
		s := readFolder(t, dir)
		if got := s.Omitted(); want.Complete() || !slices.Equal(got.Notes(), want.Notes()) || !slices.Equal(s.Coverage(), want.Gaps()) || got.Check() != nil {
			t.Errorf("%s: notes %q and coverage %q, want %q", name, got.Notes(), s.Coverage(), want.Notes())
		}
	}
}

// TestNotesOfServices checks that only the last state of each recording counts.
func TestNotesOfServices(t *testing.T) {
	dir, start := t.TempDir(), time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	for machine, dropped := range map[string]uint64{"a": 1, "b": 100} {
		w, err := table.Open(dir, codec.Catalog, table.Options{Host: machine, Every: time.Minute, Live: true})
		if err != nil {
			t.Fatal(err)
		}
		s := &traffic.Summary{Info: traffic.Info{Provides: traffic.Everything, Present: true}, Now: start}
		for range 3 {
			err := w.Put(&dataset.Exchange{Row: &row.Row{At: s.Now}, Weight: 1}, nil, s.Now)
			s.Now, s.Dropped = s.Now.Add(time.Minute), s.Dropped+dropped
			if err != nil || w.Tick(s) != nil {
				t.Fatal(err)
			}
		}
		s.Dropped += dropped // after the last interval
		if err := w.Close(s); err != nil {
			t.Fatal(err)
		}
	}
	const want = "on b from 2026-01-02 03:00:00 on, 400 packets were not captured, because the system was too busy (and 1 smaller case)"
	if got := readFolder(t, dir).Omitted().Remarks; len(got) != 1 || got[0].Text != want || got[0].Count != 404 {
		t.Errorf("%+v", got)
	}
}

// TestPartOfCapture writes an interval again from a capture that begins later, so that its numbers differ.
func TestPartOfCapture(t *testing.T) {
	dir, r := t.TempDir(), produced(t, "shop", 2)
	r.Now = r.Now.Add(time.Hour)
	earlier := len(r.Packets)
	r.App(t, codec, "late", "10.0.0.6:50001", "10.0.0.9:9092").Call("Metadata", 9, `{}`, `{}`)
	feed.Packets(t, codec, r.Packets, openTables(t, dir))
	r.Packets = r.Packets[earlier:]
	feed.Packets(t, codec, r.Packets, openTables(t, dir))
	if s := readFolder(t, dir); s.Exchanges != 4 {
		t.Errorf("%d exchanges", s.Exchanges)
	}
}

// TestReport checks that a report cites the same exchanges and counts the same clients in tables and
// in their capture.
func TestReport(t *testing.T) {
	dir, r := t.TempDir(), &synth.Recorder{}
	app := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	for range 12 {
		app.Call("Metadata", 9, `{}`, `{}`)
		app.Call("Produce", 9, `{"acks":1}`, `{"throttleTimeMs":50}`)
		app.Call("ListGroups", 3, `{}`, `{"throttleTimeMs":50}`)
	}

	fromCapture, fromTables := report.New(codec, "4.4"), report.New(codec, "4.4")
	feed.Packets(t, codec, r.Packets, fromCapture, openTables(t, dir))
	// A response without its request has no client id. In a capture, its connection shows the client.
	w := openTables(t, dir)
	orphan := dataset.Exchange{Row: &row.Row{At: r.Now, Client: "10.0.0.5", Host: "10.0.0.5", Received: 58}, Weight: 1, Machine: "a"}
	if err := errors.Join(w.Put(&orphan, nil, r.Now), w.Close(&traffic.Summary{})); err != nil {
		t.Fatal(err)
	}
	readFolder(t, dir, fromTables)
	for _, report := range []*report.Report{fromCapture, fromTables} {
		var cited []int
		for _, f := range report.Incidents().Rows() {
			if f.Rule == "throttled" {
				cited = f.Exchanges
			}
		}
		if checked := report.Coverage().Checked; !slices.Equal(cited, []int{2, 3, 5, 6, 8}) || !strings.HasPrefix(checked, "1 client") {
			t.Errorf("exchanges %v; checked %s", cited, checked)
		}
	}
}
