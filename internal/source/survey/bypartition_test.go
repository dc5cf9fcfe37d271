package survey

import (
	"maps"
	"math"
	"testing"
)

func TestByPartitionIsAMap(t *testing.T) {
	got, want := byPartition[int]{}, map[partition]int{}
	for i, index := range []int32{7, 0, pageSize, pageSize - 1, 7, -1, math.MaxInt32, math.MinInt32} {
		for _, topic := range []string{"orders", ""} {
			got.set(partition{topic, index}, i)
			want[partition{topic, index}] = i
		}
	}
	if all := maps.Collect(got.all()); !maps.Equal(all, want) {
		t.Errorf("got %v, want %v", all, want)
	}
	for p, v := range want {
		if got.at(p) != v {
			t.Errorf("%v: got %d, want %d", p, got.at(p), v)
		}
	}
	for _, p := range []partition{{"orders", 1}, {"orders", pageSize + 1}, {"other", 0}} {
		if v, ok := got.get(p); ok {
			t.Errorf("%v: got %d, want no value", p, v)
		}
	}
}
