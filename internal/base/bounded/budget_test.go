package bounded_test

import (
	"fmt"
	"testing"

	"github.com/kscope/kscope/internal/base/bounded"
)

type thing struct {
	bounded.Entry
	key int
	_   [960]byte
}

// things returns a table whose values take about 1,000 bytes.
func things(b *bounded.Budget, name string) *bounded.Table[int, *thing] {
	return bounded.NewTable[int](b, bounded.Kind[*thing]{Name: name})
}

func TestBudgetEvictsTheUnusedOfTheLargestTable(t *testing.T) {
	b := &bounded.Budget{Limit: 100_000}
	many, few := things(b, "many"), things(b, "few")
	few.At(0, 1000)
	for i := range 1000 {
		many.At(i, 1100)
		many.Near(0, 0, 1100)
		b.Settle()
		if i%97 == 0 && b.Size() > b.Limit {
			t.Fatalf("%d bytes after %d values", b.Size(), i)
		}
	}
	if many.Peek(0) == nil || many.Peek(1) != nil || many.Peek(999) == nil || few.Len() != 1 {
		t.Error("the wrong values were evicted")
	}
	if dropped := b.Dropped(); len(dropped) != 1 || dropped["many"]+many.Len() != 1000 {
		t.Errorf("%d values remain, and %v were dropped", many.Len(), dropped)
	}
}

func TestOneStepCannotExceedTheLimit(t *testing.T) {
	b := &bounded.Budget{Limit: 100_000}
	all := things(b, "things")
	for i := range 1000 {
		all.At(i, 1100)
	}
	if b.Size() > b.Limit || all.Len()+b.Dropped()["things"] != 1000 {
		t.Errorf("%d values in %d bytes; dropped: %v", all.Len(), b.Size(), b.Dropped())
	}
}

func TestTableKeepsTheOrderOfAddition(t *testing.T) {
	b := &bounded.Budget{Limit: 1 << 20}
	all := things(b, "things")
	for _, key := range []int{3, 1, 2, 3, 4} {
		v, _ := all.Near(key, key, 0)
		v.key = key
	}
	all.Alias(1, all.Peek(2))
	all.Remove(all.Peek(4))
	if _, added := all.Near(4, 4, 0); !added {
		t.Error("Near returns a value that was removed")
	}
	var keys []int
	for _, v := range all.Values() {
		keys = append(keys, v.key)
	}
	if fmt.Sprint(keys) != "[3 2 0]" || all.Peek(1) != all.Peek(2) || len(b.Dropped()) > 0 {
		t.Errorf("keys %v; dropped: %v", keys, b.Dropped())
	}
}

func TestListsCountWhatTheyDrop(t *testing.T) {
	b := &bounded.Budget{}
	var history bounded.History[int]
	var values []int
	const n = bounded.MaxLen + 10
	for i := range n {
		bounded.Append(&history, b, "history", i)
		values = append(values, n-i, n-i)
	}
	set := bounded.SetOf([]int{5, 5, 2})
	shared := set
	bounded.Insert(&set, b, "set", values...)
	if len(history)+b.Dropped()["history"] != n || history.Last() != n-1 {
		t.Errorf("the history has %d values; dropped: %v", len(history), b.Dropped())
	}
	if len(set) != bounded.MaxLen || b.Dropped()["set"] != 10 || !set.Has(1) || fmt.Sprint(shared) != "[2 5]" {
		t.Errorf("the set has %d values, and its copy %v; dropped: %v", len(set), shared, b.Dropped())
	}
}

// takeTurns uses n keys in turn, and returns how many of them the last round has had to add again.
func takeTurns(b *bounded.Budget, all *bounded.Table[int, *thing], from, n int) (missed int) {
	for round := range 20 {
		missed = 0
		for i := range n {
			if _, added := all.At(from+i, 1500); added && round > 0 {
				b.Return()
				missed++
			}
			b.Charge(100)
			b.Settle()
		}
	}
	return missed
}

func TestValuesThatTakeTurns(t *testing.T) {
	b := &bounded.Budget{Limit: 1_000_000}
	all := things(b, "things")
	takeTurns(b, all, 0, 750)
	if size := b.Size(); size < b.Limit*4/5 || b.Shrinks() > 0 {
		t.Errorf("%d bytes fit, but %v were dropped", size, b.Dropped())
	}
	for _, from := range []int{0, 5000} { // the first ones then become idle
		if missed := takeTurns(b, all, from, 1000); missed == 0 || missed > 450 || b.Size() > b.Limit {
			t.Errorf("from key %d: %d of 1,000 values were added again, in %d bytes", from, missed, b.Size())
		}
	}
}
