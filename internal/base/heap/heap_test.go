package heap

import (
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

func TestGrowthForCluster(t *testing.T) {
	for _, c := range []struct {
		live        int64
		watch, page int
	}{
		{20 << 20, tightGrowth, 100},
		{128 << 20, 111, leastLargeGrowth},
		{340 << 20, 100, leastLargeGrowth},
		{400 << 20, 70, leastLargeGrowth},
		{2000 << 20, leastLargeGrowth, leastLargeGrowth},
	} {
		if watch, page := growthForCluster(c.live, false), growthForCluster(c.live, true); watch != c.watch || page != c.page {
			t.Errorf("%d live bytes: got %d %% and %d %%, want %d %% and %d %%", c.live, watch, page, c.watch, c.page)
		}
	}
}
