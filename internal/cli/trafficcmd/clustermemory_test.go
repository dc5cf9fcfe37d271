package trafficcmd

import (
	"math"
	"testing"
)

func TestHeapPlan(t *testing.T) {
	for live, want := range map[int64]int64{0: math.MaxInt64, 20 << 20: math.MaxInt64, 300 << 20: WatchCeiling, 1000 << 20: 1200 << 20} {
		growth, limit := Heap{Ceiling: WatchCeiling, IsTight: true}.plan(live)
		if limit != want || (growth == tightGrowth) != (want == math.MaxInt64) {
			t.Errorf("%d live bytes: got a growth of %d %% and the limit %d, want the limit %d", live, growth, limit, want)
		}
	}
}
