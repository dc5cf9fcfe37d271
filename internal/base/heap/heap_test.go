package heap

import (
	"math"
	"testing"
)

func TestGrowthOfTheHeap(t *testing.T) {
	for megabytes, want := range map[int64]int{0: 800, 8: 200, 16: 100, 95: 100, 152: 25, 190: 10, 350: 10, 640: 50, 1280: 75} {
		if got := growthOf(megabytes<<20, pageGrowth); got != want {
			t.Errorf("%d MiB: %d %%, want %d", megabytes, got, want)
		}
	}
}

func TestOnlyATightHeapPausesTheReading(t *testing.T) {
	for heap, want := range map[[3]uint64]bool{
		{200, 211, 220}: true, {200, 209, 220}: false, {100, 189, 190}: false, {400, 479, 480}: false,
	} {
		if got := isDue(heap[0]<<20, heap[1]<<20, heap[2]<<20); got != want {
			t.Errorf("%v MiB: got %t", heap, got)
		}
	}
}

func TestPlanForCluster(t *testing.T) {
	for live, want := range map[int64]int64{0: math.MaxInt64, 20 << 20: math.MaxInt64, 200 << 20: clusterLimit, 1000 << 20: 1200 << 20} {
		growth, limit := planForCluster(live, true)
		if limit != want || (growth == tightGrowth) != (want == math.MaxInt64) {
			t.Errorf("%d live bytes: got a growth of %d %% and the limit %d, want the limit %d", live, growth, limit, want)
		}
	}
}
