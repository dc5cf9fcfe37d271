package trafficcmd

import (
	"math"
	"os"
	"runtime/debug"
)

// Heap says how a command that asks a cluster trades memory for the time of garbage collections.
type Heap struct {
	// Ceiling is the memory in bytes that a large state may fill with its garbage.
	Ceiling int64
	// IsTight keeps a small state small too, at the price of frequent collections.
	IsTight bool
}

// With these ceilings and the pages of the program, a watch stays below 512 MiB, and a single sheet below 400 MiB.
const (
	WatchCeiling = 450 << 20
	SheetCeiling = 355 << 20
)

const (
	// largeState is the number of live bytes from which collections take a noticeable share of the time.
	largeState = 96 << 20
	// The percentages by which the heap grows between two collections.
	tightGrowth, largeGrowth = 30, 200
	// leastOverhead is the percentage by which the memory can always exceed the state. With less, a state that outgrows
	// the ceiling would be collected without pause.
	leastOverhead = 20
)

// Manage adapts the garbage collector to the size of the state, now and after each collection.
func (h Heap) Manage() {
	tuneCollector(func(live int64) {
		growth, limit := h.plan(live)
		debug.SetGCPercent(growth)
		if os.Getenv("GOMEMLIMIT") == "" {
			debug.SetMemoryLimit(limit)
		}
	})
}

// plan returns the percentage by which a heap of some live bytes may grow, and the limit of the memory in bytes.
func (h Heap) plan(live int64) (growth int, limit int64) {
	switch {
	case live >= largeState:
		return largeGrowth, max(h.Ceiling, live+live*leastOverhead/100)
	case h.IsTight:
		return tightGrowth, math.MaxInt64
	}
	return growthOf(live, tightGrowth), math.MaxInt64
}
