package table_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/sink/table"
	"github.com/kscope/kscope/internal/sink/totals"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/stats"
)

// inventor makes rows with all kinds of values. Most are like the row before.
type inventor struct {
	*rand.Rand
	last table.Exchange
}

func pick[T any](r *rand.Rand, usual T, others ...T) T {
	if r.IntN(8) > 0 {
		return usual
	}
	return others[r.IntN(len(others))]
}

func (g *inventor) next() (x table.Exchange, parts []table.Partition) {
	r, l := g.Rand, &g.last
	x.Origin = table.Origin{
		Time: l.Time + r.Int64N(100_000), Correlation: l.Correlation + 1, BrokerIP: pick(r, l.BrokerIP, "10.0.0.1", "::2"), BrokerPort: pick[int32](r, 9092, 9093),
		ClientIP: pick(r, "10.1.0.1", "10.1.0.2"), ClientPort: pick[int32](r, 40000, 40001), ClientID: pick(r, l.ClientID, "shop", "mail", "app"),
		Software: pick(r, "", "java"), User: pick(r, "", "bob"), API: pick(r, l.API, "Produce", "Fetch", "JoinGroup", ""),
		Key: pick[int32](r, 1, -1), Version: pick[int32](r, 9, 12), Group: pick(r, "", "g"), Weight: pick[int64](r, 1, 4),
	}
	x.Machine, x.Number, x.Transaction, x.Rebalance = l.Machine, l.Number+1, pick(r, "", "t"), pick[int32](r, 0, 1)
	x.Sent, x.Received, x.Missing = r.Int64N(5000), r.Int64N(5000), pick[int64](r, 0, 10)
	x.Batches, x.Records, x.RecordBytes, x.Codec = r.Int64N(3), r.Int64N(50), r.Int64N(5000), pick(r, "lz4", "", "none", "codec 7")
	x.Latency, x.Duration, x.Throttle = pick(r, r.Int64N(300_000), 0), r.Int64N(300_000), pick[int64](r, 0, 5000)
	x.Wait, x.Outcome = pick(r, "", "waited for data"), pick(r, "answered", "lost", "open", "no response expected")
	x.Error, x.Failure = pick(r, "", "", "MEMBER_ID_REQUIRED", "REBALANCE_IN_PROGRESS"), pick(r, "", "", "", "CORRUPT_MESSAGE")
	for range pick(r, r.IntN(3), pick(r, 5, 5, 5, row.MaxRunParts+1)) {
		parts = append(parts, table.Partition{
			Origin: x.Origin, Machine: x.Machine, Topic: pick(r, "orders", "mail", fmt.Sprint("t", r.IntN(5000))), Partition: pick(r, r.Int32N(5000), 0, -1),
			Batches: r.Int64N(3), Records: r.Int64N(50), RecordBytes: r.Int64N(2000), Sent: r.Int64N(99), Received: r.Int64N(99),
			Error: pick(r, "", pick(r, "", "NOT_LEADER_OR_FOLLOWER")),
		})
	}
	x.Partitions, g.last = int64(len(parts)), x
	return x, parts
}

// invent writes the rows of a machine to a folder. Machines with the same seed capture the same exchanges.
func invent(t testing.TB, dir, machine string, seed uint64, n int) (all []table.Exchange, parts []table.Partition) {
	w, err := table.Open(dir, codec.Catalog, table.Options{Host: machine, Every: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	g := &inventor{Rand: rand.New(rand.NewPCG(seed, 1))}
	g.last.Time, g.last.Machine, g.last.BrokerIP, g.last.Correlation = 1_800_000_000e6, machine, "10.0.0.1", int32(seed)<<20
	for range n {
		x, p := g.next()
		if err := w.Put(&x, p, time.UnixMicro(x.Time)); err != nil {
			t.Fatal(err)
		}
		all, parts = append(all, x), append(parts, p...)
	}
	if err := w.Close(&traffic.Summary{}); err != nil {
		t.Fatal(err)
	}
	return all, parts
}

// TestRoundTrip reads with the library what a Writer has written.
func TestRoundTrip(t *testing.T) {
	dir := t.TempDir()
	want, wantParts := invent(t, dir, "a", 1, 20_000)
	got, gotParts := read[table.Exchange](t, dir, "exchanges"), read[table.Partition](t, dir, "topic_partitions")
	slices.SortFunc(got, func(a, b table.Exchange) int { return int(a.Correlation - b.Correlation) })
	slices.SortStableFunc(gotParts, func(a, b table.Partition) int { return int(a.Correlation - b.Correlation) })
	if !slices.Equal(got, want) || !slices.Equal(gotParts, wantParts) {
		t.Errorf("%d exchanges and %d partitions differ from the %d and %d that were written", len(got), len(gotParts), len(want), len(wantParts))
	}
}

// toVersion1 rewrites the files of a folder with the library, and without a version.
func toVersion1(t *testing.T, dir string) {
	rewrite[table.Exchange](t, dir, "exchanges")
	rewrite[table.Partition](t, dir, "topic_partitions")
}

func rewrite[T any](t *testing.T, dir, name string) {
	for _, file := range files(t, dir, name) {
		rows, err := parquet.ReadFile[T](file)
		if err == nil {
			err = parquet.WriteFile(file, rows, parquet.MaxRowsPerRowGroup(5000))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// query is the grouping and the filter of statistics.
type query struct{ by, filter string }

func (q query) prepare(t testing.TB) (*totals.View, *row.Filter) {
	view, err := totals.New(codec, strings.Fields(q.by)...)
	if err != nil {
		t.Fatal(err)
	}
	if q.filter == "" {
		return view, nil
	}
	filter, err := row.NewFilter(codec, q.filter)
	if err != nil {
		t.Fatal(err)
	}
	return view, filter
}

// byColumns returns the statistics as kscope stats computes them.
func (q query) byColumns(t testing.TB, dir string) (*totals.View, *traffic.Summary) {
	view, filter := q.prepare(t)
	s, err := traffic.Run(t.Context(), &table.Folder{Dir: dir, Catalog: codec.Catalog}, traffic.Options{Codec: codec, Filter: filter}, view)
	if err != nil {
		t.Fatal(err)
	}
	return view, s
}

// byRows reads all columns, and filters and adds each row by itself.
func (q query) byRows(t *testing.T, dir string) (*totals.View, *traffic.Summary) {
	view, filter := q.prepare(t)
	selected := int64(0)
	s, err := traffic.Run(t.Context(), &table.Folder{Dir: dir, Catalog: codec.Catalog}, traffic.Options{Codec: codec}, traffic.Func{Do: func(e *traffic.Event) {
		if filter != nil {
			if ok, _ := filter.Matches(&e.Row, nil); !ok {
				return
			}
		}
		selected++
		view.Table().AddWeighted(e, &e.Row, e.Weight)
	}})
	if err != nil || view.Close(s) != nil {
		t.Fatal(err)
	}
	s.Selected, s.Filtered = selected, filter != nil
	return view, s
}

// outputs returns the table and the JSON.
func outputs(t *testing.T, view *totals.View) string {
	var b bytes.Buffer
	if err := view.Write(&b, 0, 0); err != nil {
		t.Fatal(err)
	}
	if err := json.NewEncoder(&b).Encode(view.JSON()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func (q query) compare(t *testing.T, dir string) *totals.View {
	got, gotSummary := q.byColumns(t, dir)
	want, wantSummary := q.byRows(t, dir)
	if a, b := outputs(t, got), outputs(t, want); a != b || !reflect.DeepEqual(gotSummary, wantSummary) {
		t.Errorf("%+v:\n%.900s\n%+v\nwant\n%.900s\n%+v", q, a, gotSummary, b, wantSummary)
	}
	return got
}

// TestRunsOfEachField compares columns with rows for each field that can group or select them.
func TestRunsOfEachField(t *testing.T) {
	dir := t.TempDir()
	invent(t, dir, "a", 1, 1000)
	invent(t, dir, "b", 1, 200)
	if err := os.CopyFS(filepath.Join(dir, "exchanges"), os.DirFS(root+"/cmd/kscope/testdata/released/31aae56/tables/exchanges")); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(dir, "topic_partitions"), os.DirFS(root+"/cmd/kscope/testdata/released/31aae56/tables/topic_partitions")); err != nil {
		t.Fatal(err)
	}
	for _, f := range stats.Fields() {
		query{by: f.Name}.compare(t, dir)
	}
	for _, f := range row.Fields() { // a condition that holds for about half of all values
		query{by: "api", filter: fmt.Sprintf("sum(split(toBase64(toJSON(%s)), \"\"), # < \"a\" ? 1 : 0) %% 2 == 0", f.Name)}.compare(t, dir)
	}
	for _, filter := range []string{"mail", "10.1.0.2", "not_leader", `let n = records; n > 5`, `$env["records"] > 5`, `time > 100ms`, `time < "08:01"`} {
		query{by: "client topic", filter: filter}.compare(t, dir)
	}
}

// TestRunsOfLargeFiles compares columns with rows across batches, with more groups than a table keeps,
// with copies, in both versions of the format, and on one processor and several.
func TestRunsOfLargeFiles(t *testing.T) {
	dir := t.TempDir()
	invent(t, dir, "a", 1, 18_000)
	invent(t, dir, "b", 1, 1000)
	many := query{by: "topic partition"}
	view := many.compare(t, dir)
	if !strings.Contains(outputs(t, view), "of smaller groups are not shown") {
		t.Error("no groups were merged")
	}
	before := runtime.GOMAXPROCS(1)
	alone, _ := many.byColumns(t, dir)
	if runtime.GOMAXPROCS(before); outputs(t, alone) != outputs(t, view) {
		t.Error("one processor has another result")
	}
	query{"client error", `api == "Produce" || len(failures) > 0`}.compare(t, dir)
	query{"", ""}.compare(t, dir)
	query{by: "api"}.compare(t, dir) // has long streaks
	toVersion1(t, dir)
	query{"api topic", `client != "app"`}.compare(t, dir)
}

// BenchmarkStatistics counts a folder with 100,000 exchanges.
func BenchmarkStatistics(b *testing.B) {
	dir := b.TempDir()
	invent(b, dir, "a", 1, 100_000)
	for b.Loop() {
		query{by: "api"}.byColumns(b, dir)
	}
}
