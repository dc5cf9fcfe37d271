package trafficcmd

import "testing"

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
