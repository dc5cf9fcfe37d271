package table_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/stored"
	"github.com/kscope/kscope/internal/traffic/table"
)

// produced returns traffic with a first exchange that is always the same, and n of a client.
func produced(t testing.TB, client string, n int) *synth.Recorder {
	r := &synth.Recorder{}
	r.App(t, codec, "first", "10.0.0.5:50001", "10.0.0.9:9092").Call("Metadata", 9, `{}`, `{"brokers":[{"host":"broker-1","port":9092}]}`)
	app := r.App(t, codec, client, "10.0.0.5:50002", "10.0.0.9:9092")
	for i := range n {
		app.Call("Produce", 9, fmt.Sprintf(`{"acks":1,"topicData":[{"name":"orders","partitionData":[{"index":%d}]}]}`, i), `{}`)
	}
	return r
}

func openTables(t testing.TB, dir string) *table.Writer {
	w, err := table.Open(dir, codec.Catalog, table.Options{Host: "a", Every: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// each calls a function for each exchange in a folder.
func each(dir string, do func(*traffic.Event)) error {
	_, err := traffic.Run(context.Background(), &stored.Folder{Dir: dir, Catalog: codec.Catalog}, traffic.Options{Codec: codec}, traffic.Func{Do: do})
	return err
}

// contents returns all rows of a folder as text.
func contents(dir string) (string, error) {
	var b strings.Builder
	err := each(dir, func(s *traffic.Event) {
		fmt.Fprintln(&b, s.At.UnixMicro(), s.Client, s.API, s.Topic, s.Partition, s.Sent, s.Received)
	})
	if err != nil {
		return "", err
	}
	learned, err := stored.Learned(dir)
	return b.String() + fmt.Sprint(learned), err
}

// tableFiles writes a small folder, and returns the names and contents of its files.
func tableFiles(t testing.TB, dir string) (names []string, data [][]byte) {
	feed.Packets(t, codec, produced(t, "shop", 20).Packets, openTables(t, dir))
	names, _ = filepath.Glob(filepath.Join(dir, "*/*/*/*.parquet"))
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		data = append(data, b)
	}
	return names, data
}

// TestDamagedFile inverts bits: the result is an error with the name of the file, or unchanged.
func TestDamagedFile(t *testing.T) {
	testsize.Computes(t)
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	names, data := tableFiles(t, dir)
	want, err := contents(dir)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 400 {
		name, b := names[i%len(names)], bytes.Clone(data[i%len(names)])
		at := rng.IntN(len(b))
		b[at] ^= 1 << rng.IntN(8)
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := contents(dir); err == nil && got != want || err != nil && !strings.Contains(err.Error(), name) {
			t.Errorf("%s, offset %d of %d: %v\n%.200s", name, at, len(b), err, got)
		}
		if err := os.WriteFile(name, data[i%len(names)], 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// FuzzRead checks that any contents of a file end in rows or in an error with its name.
func FuzzRead(f *testing.F) {
	testsize.Computes(f)
	dir := f.TempDir()
	names, data := tableFiles(f, dir)
	for i, b := range data {
		f.Add(uint8(i), b)
	}
	f.Fuzz(func(t *testing.T, which uint8, b []byte) {
		i := int(which) % len(names)
		defer os.WriteFile(names[i], data[i], 0o600)
		if err := os.WriteFile(names[i], b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := contents(dir); err != nil && !strings.Contains(err.Error(), filepath.Base(names[i])) {
			t.Error(err)
		}
	})
}

// TestSameBeginning checks writers whose intervals begin with the same exchange.
func TestSameBeginning(t *testing.T) {
	dir := t.TempDir()
	for _, test := range []struct {
		client, note string
		total        int
	}{{"a", "", 4}, {"b", "count twice", 8}, {"b", "4 exchanges are in " + dir + " already", 8}} {
		w := openTables(t, dir)
		feed.Packets(t, codec, produced(t, test.client, 3).Packets, w)
		text, err := contents(dir)
		notes := strings.Join(w.Notes(), "\n")
		if err != nil || strings.Count(text, "\n") != test.total || !strings.Contains(notes, test.note) || test.note == "" && notes != "" {
			t.Errorf("%s: %v, notes %q, rows\n%s", test.client, err, notes, text)
		}
	}
}

// TestConcurrentWriters completes an interval after another writer has completed one with its name.
func TestConcurrentWriters(t *testing.T) {
	dir := t.TempDir()
	first, second := openTables(t, dir), openTables(t, dir)
	done := make(chan struct{})
	recorded := produced(t, "a", 3)
	go func() {
		defer close(done)
		feed.Packets(t, codec, recorded.Packets, first)
	}()
	feed.Packets(t, codec, produced(t, "b", 3).Packets, second)
	<-done
	if text, err := contents(dir); err != nil || strings.Count(text, "\n") != 8 {
		t.Errorf("%v\n%s", err, text)
	}
}

func TestInvalidUTF8(t *testing.T) {
	dir, r := t.TempDir(), produced(t, "a", 1)
	for _, p := range r.Packets {
		if at := bytes.Index(p.Data, []byte("broker-1")); at >= 0 {
			p.Data[at+2] = 0xf4
		}
	}
	feed.Packets(t, codec, r.Packets, openTables(t, dir))
	if learned, err := stored.Learned(dir); err != nil || !learned["br\ufffdker-1:9092"] {
		t.Errorf("%v, %v", learned, err)
	}
}
