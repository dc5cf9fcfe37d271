package table_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/sink/table"
	"github.com/kscope/kscope/internal/traffic"
)

// randomize sets each column of a row to one of a few values.
func randomize(rng *rand.Rand, row any) {
	v := reflect.ValueOf(row).Elem()
	for _, f := range reflect.VisibleFields(v.Type()) {
		if to, n := v.FieldByIndex(f.Index), rng.IntN(3); to.CanInt() {
			to.SetInt(int64(n + 10*len(f.Name)))
		} else if to.Kind() == reflect.String {
			to.SetString(fmt.Sprint(f.Name, n))
		}
	}
}

// All values arrive in their columns, also if pages end inside a buffer or inside an exchange.
func TestEveryColumnIsWritten(t *testing.T) {
	dir, rng, end := t.TempDir(), rand.New(rand.NewPCG(1, 2)), time.Unix(1_800_000_000, 0)
	w, err := table.Open(dir, codec.Catalog, table.Options{Every: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	var x table.Exchange
	var exchanges []table.Exchange
	var partitions []table.Partition
	for i := range int64(17_000) {
		if i%5 == 0 {
			randomize(rng, &x)
		}
		n, long := i%3, ""
		if i == 9000 { // more than a dictionary holds
			n, long = 400, strings.Repeat("x", 30_000)
		}
		x.Time, x.Partitions = i, n
		parts := make([]table.Partition, n)
		for j := range parts {
			p := &parts[j]
			if randomize(rng, p); long != "" {
				p.Topic = fmt.Sprint(j, long)
			}
			p.Origin, p.Machine = x.Origin, x.Machine
		}
		if err := w.Put(&x, parts, end); err != nil {
			t.Fatal(err)
		}
		exchanges, partitions = append(exchanges, x), append(partitions, parts...)
	}
	if err := w.Close(&traffic.Summary{}); err != nil {
		t.Fatal(err)
	}
	got, gotParts := read[table.Exchange](t, dir, "exchanges"), read[table.Partition](t, dir, "topic_partitions")
	if !slices.IsSortedFunc(got[:5000], func(a, b table.Exchange) int {
		return cmp.Or(cmp.Compare(a.API, b.API), cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(a.Time, b.Time))
	}) {
		t.Error("the rows are not sorted by API, client and time")
	}
	slices.SortFunc(got, func(a, b table.Exchange) int { return cmp.Compare(a.Time, b.Time) })
	slices.SortStableFunc(gotParts, func(a, b table.Partition) int { return cmp.Compare(a.Time, b.Time) })
	if !slices.Equal(got, exchanges) || !slices.Equal(gotParts, partitions) {
		t.Errorf("%d exchanges or %d partitions differ", len(got), len(gotParts))
	}
}
