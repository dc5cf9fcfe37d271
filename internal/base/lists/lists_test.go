package lists_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
)

func Example() {
	names := []string{"orders", "audit", "orders.dlq", "audit"}
	isOrders := func(name string) bool { return strings.HasPrefix(name, "orders") }
	initial := func(name string) string { return name[:1] }

	fmt.Println(lists.Find(names, isOrders), lists.FindLast(names, isOrders), lists.Find(nil, isOrders) == "")
	fmt.Println(lists.Split(names, isOrders))
	fmt.Println(lists.Flat(names, func(name string) []string { return strings.Split(name, ".") }))
	fmt.Println(lists.Distinct(names), lists.AppendNew(nil, names...))
	fmt.Println(lists.Set(names), lists.SetOf(names, initial), lists.ByKey(names, initial))
	fmt.Println(lists.Or(names[:1], names), lists.Or(nil, names))
	// Output:
	// orders orders.dlq true
	// [orders orders.dlq] [audit audit]
	// [orders audit orders dlq audit]
	// [audit orders orders.dlq] [orders audit orders.dlq]
	// map[audit:true orders:true orders.dlq:true] map[a:true o:true] map[a:audit o:orders.dlq]
	// [orders] [orders audit orders.dlq audit]
}

func TestWithout(t *testing.T) {
	all := []int{1, 2, 3, 4}
	if got := lists.Without(all, func(n int) bool { return n%2 == 0 }); !slices.Equal(got, []int{1, 3}) || all[1] != 2 {
		t.Errorf("got %v, and the list is %v", got, all)
	}
	if got := lists.Without(all, func(int) bool { return false }); &got[0] != &all[0] || len(got) != len(all) {
		t.Errorf("got a copy, %v", got)
	}
}
