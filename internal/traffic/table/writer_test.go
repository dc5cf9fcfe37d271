package table_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/table"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// write writes recorded traffic to a folder.
func write(t *testing.T, dir string, r *synth.Recorder) {
	t.Helper()
	w, err := table.Open(dir, codec.Catalog, table.Options{Cluster: "lab", Host: "broker/1", Every: 5 * time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	feed.Packets(t, codec, r.Packets, w)
}

// files returns the names of all files of a table.
func files(t *testing.T, dir, name string) (all []string) {
	err := filepath.WalkDir(filepath.Join(dir, name), func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			all = append(all, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func read[T any](t *testing.T, dir, name string) (all []T) {
	for _, file := range files(t, dir, name) {
		rows, err := parquet.ReadFile[T](file)
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		all = append(all, rows...)
	}
	return all
}

// Origin has the columns that both large tables begin with. The library needs it exported.
type Origin struct {
	Time        int64  `parquet:"ts,timestamp(microsecond)"`
	Cluster     string `parquet:"cluster"`
	BrokerIP    string `parquet:"broker_ip"`
	BrokerPort  int32  `parquet:"broker_port"`
	ClientIP    string `parquet:"client_ip"`
	ClientPort  int32  `parquet:"client_port"`
	Correlation int32  `parquet:"correlation_id"`
	ClientID    string `parquet:"client_id"`
	API         string `parquet:"api"`
	Version     int32  `parquet:"api_version"`
	Weight      int64  `parquet:"weight"`
}

type exchange struct {
	Origin
	Sent    int64  `parquet:"request_bytes"`
	Records int64  `parquet:"record_count"`
	Latency int64  `parquet:"latency_us"`
	Error   string `parquet:"error"`
	Outcome string `parquet:"outcome"`
}

type partition struct {
	Origin
	Topic     string `parquet:"topic"`
	Partition int32  `parquet:"topic_partition"`
	Sent      int64  `parquet:"request_bytes"`
	Records   int64  `parquet:"record_count"`
	Error     string `parquet:"error"`
}

func TestWriter(t *testing.T) {
	dir, r := t.TempDir(), &synth.Recorder{}
	app := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	batch := fmt.Sprintf(`[{"baseTimestamp":%d,"records":[{"value":"c2VjcmV0"}]}]`, r.Now.UnixMilli())
	app.Call("Produce", 9, `{"acks":1,"topicData":[{"name":"orders","partitionData":[{"index":0,"records":`+batch+`},{"index":3,"records":`+batch+`}]}]}`,
		`{"responses":[{"name":"orders","partitionResponses":[{"index":0},{"index":3,"errorCode":6}]}]}`)
	r.Now = r.Now.Add(time.Hour)
	app.Call("Metadata", 9, `{"topics":[{"name":"orders"}]}`, `{"brokers":[{"nodeId":1,"host":"broker-1","port":9092}]}`)
	write(t, dir, r)

	exchanges := read[exchange](t, dir, "exchanges")
	if len(exchanges) != 2 {
		t.Fatalf("%+v", exchanges)
	}
	x := &exchanges[0]
	want := Origin{
		Time: x.Time, Cluster: "lab", BrokerIP: "10.0.0.9", BrokerPort: 9092, ClientIP: "10.0.0.5", ClientPort: 50001,
		Correlation: x.Correlation, ClientID: "shop", API: "Produce", Version: 9, Weight: 1,
	}
	if x.Origin != want || x.Records != 2 || x.Error != "NOT_LEADER_OR_FOLLOWER" || x.Outcome != "answered" || x.Sent == 0 || x.Latency == 0 {
		t.Errorf("%+v", x)
	}
	var got []string
	sent := int64(0)
	for _, p := range read[partition](t, dir, "topic_partitions") {
		got = append(got, fmt.Sprintf("%s %s-%d %d %s", p.API, p.Topic, p.Partition, p.Records, p.Error))
		if p.API == "Produce" {
			sent += p.Sent
		}
	}
	if text := strings.Join(got, ", "); text != "Produce orders-0 1 , Produce orders-3 1 NOT_LEADER_OR_FOLLOWER, Metadata orders--1 0 " {
		t.Errorf("partitions: %s", text)
	}
	if sent > x.Sent || sent < x.Sent-1 { // the rest of a division
		t.Errorf("the partitions have %d of %d bytes", sent, x.Sent)
	}
	if a := read[table.Address](t, dir, "addresses"); len(a) != 1 || a[0].Host != "broker-1" || a[0].Responses != 1 {
		t.Errorf("addresses: %+v", a)
	}
	hours := regexp.MustCompile(`^dt=\d{4}-\d\d-\d\d/hh=\d\d/broker_1-\d{8}T\d{6}\.\d{6}Z\.parquet$`)
	for _, file := range files(t, dir, "exchanges") {
		if name, _ := filepath.Rel(filepath.Join(dir, "exchanges"), file); !hours.MatchString(filepath.ToSlash(name)) {
			t.Errorf("file %s", name)
		}
		if text, err := os.ReadFile(file); err != nil || strings.Contains(string(text), "secret") {
			t.Errorf("%s contains a record, or %v", file, err)
		}
	}
	saved := 0
	err := each(dir, func(s *traffic.Event) {
		if saved++; s.API == "Produce" && (len(s.Parts(nil)) != 2 || s.Topic[0] != "orders" || s.ClientAddr != "10.0.0.5:50001") {
			t.Errorf("%+v", s)
		}
	})
	if err != nil || saved != 2 {
		t.Errorf("read %d exchanges, %v", saved, err)
	}
	write(t, dir, r) // the same exchanges are not added again
	if n := len(read[exchange](t, dir, "exchanges")); n != 2 {
		t.Errorf("%d exchanges after writing them twice", n)
	}
}

// TestOrder checks that rows are sorted by API and client id, and then by time.
func TestOrder(t *testing.T) {
	dir, r := t.TempDir(), &synth.Recorder{}
	shop, app := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092"), r.App(t, codec, "app", "10.0.0.5:50002", "10.0.0.9:9092")
	for range 3 {
		shop.Call("Metadata", 9, `{}`, `{}`)
		app.Call("Metadata", 9, `{}`, `{}`)
		shop.Call("ListGroups", 3, `{}`, `{}`)
	}
	write(t, dir, r)
	var got []string
	last := int64(0)
	for _, x := range read[exchange](t, dir, "exchanges") {
		if name := x.API + " " + x.ClientID; len(got) == 0 || got[len(got)-1] != name {
			got, last = append(got, name), 0
		}
		if x.Time <= last {
			t.Error("not in the order of time")
		}
		last = x.Time
	}
	if text := strings.Join(got, ", "); text != "ListGroups shop, Metadata app, Metadata shop" {
		t.Error(text)
	}
}

// TestKilled checks that a writer reports the interval that another one has not completed.
func TestKilled(t *testing.T) {
	dir, began := t.TempDir(), time.Date(2026, 12, 16, 8, 15, 0, 123e3, time.UTC)
	abandoned := filepath.Join(dir, ".kscope-1", "files", "exchanges", "dt=2026-12-16", "hh=08")
	if err := os.MkdirAll(abandoned, 0o777); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{filepath.Join(abandoned, "broker-1-20261216T081500.000123Z.parquet"), filepath.Join(dir, ".kscope-1", "lock")} {
		if err := os.WriteFile(name, []byte("PAR1"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []time.Time{began, {}} {
		w, err := table.Open(dir, codec.Catalog, table.Options{Every: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		if !w.Lost.Equal(want) {
			t.Errorf("lost from %v on, want %v", w.Lost, want)
		}
		if err := w.Close(&traffic.Summary{}); err != nil {
			t.Error(err)
		}
	}
}
