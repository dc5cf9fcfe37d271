package places

import (
	"maps"
	"math"
	"testing"
)

func TestMapIsAMap(t *testing.T) {
	got, want := Map[int]{}, map[Place]int{}
	for i, index := range []int32{7, 0, pageSize, pageSize - 1, 7, -1, math.MaxInt32, math.MinInt32} {
		for _, topic := range []string{"orders", ""} {
			got.Set(Place{topic, index}, i)
			want[Place{topic, index}] = i
		}
	}
	all := map[Place]int{}
	for p, v := range got.Each() {
		all[p] = *v
	}
	if !maps.Equal(all, want) {
		t.Errorf("got %v, want %v", all, want)
	}
	for p, v := range want {
		if got.At(p) != v {
			t.Errorf("%v: got %d, want %d", p, got.At(p), v)
		}
	}
	for _, p := range []Place{{"orders", 1}, {"orders", pageSize + 1}, {"other", 0}} {
		if v, ok := got.Get(p); ok {
			t.Errorf("%v: got %d, want no value", p, v)
		}
	}
}
