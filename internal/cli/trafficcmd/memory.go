package trafficcmd

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/kscope/kscope/internal/traffic"
)

// Traffic that happens now has no end, so all state reaches its limit. With every output, the process
// then stays below 1 GiB.
const (
	presentPageBytes   = 112 << 20 // for messages, and again for rows
	presentRecordBytes = 96 << 20
	presentHeap        = 800 << 20
)

// limitMemory makes the garbage collector work harder near presentHeap. Otherwise the process
// grows to twice the size of its state. The argument is the value of --max-memory in bytes.
func limitMemory(messages int) {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(presentHeap + int64(max(messages-traffic.DefaultMemory, 0)))
	}
}

// After a collection, the heap can double until it has usualHeap, and grow by some least percentage above that.
// The part beyond tightHeap can double again, because each collection then takes long. A small heap can grow by
// leastRoom, up to mostGrowth percent.
const (
	usualHeap  = 190 << 20
	tightHeap  = 320 << 20
	leastRoom  = 16 << 20
	mostGrowth = 800
)

// The least percentages. A page keeps its memory while it is open. A report returns it within seconds, and would
// spend more than half of these on collections with as little room.
const (
	pageGrowth   = 10
	ReportGrowth = 75
)

// CollectEarly keeps a process with a large state near the size of that, and lets a small one collect
// rarely.
func CollectEarly(leastGrowth int64) {
	tuneCollector(func(live int64) { debug.SetGCPercent(growthOf(live, leastGrowth)) })
}

// tuneCollector calls tune with the live bytes of the heap, now and after each collection, unless the user has set GOGC.
func tuneCollector(tune func(live int64)) {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	tune(int64(live[0].Value.Uint64()))
	runtime.AddCleanup(new(*int), tuneCollector, tune) // the next collection frees this pointer
}

// PrepareHeap gives the beginning of the heap huge pages, if files of a size take long enough to read. Traffic goes through
// the state of all its clients in turn, and produce through its batches, so the faults and the translation of small pages
// take a tenth of the time.
func PrepareHeap(files int64) {
	const largeFiles, hugeHeap = 2 << 20, 64 << 20
	if files >= largeFiles {
		useHugePages(hugeHeap)
	}
}

// thrift is a sink that pauses the reading of a file for the collections of a large heap. A collection that runs beside it
// keeps all that is allocated meanwhile, so that the heap grows by twice as much as CollectEarly allows.
type thrift struct{ exchanges int }

// Needs implements traffic.Sink.
func (*thrift) Needs() traffic.Need { return 0 }

// Add implements traffic.Sink.
func (t *thrift) Add(*traffic.Event) error {
	const every = 128
	t.exchanges++
	if t.exchanges%every != 0 {
		return nil
	}
	all := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/goal:bytes"},
	}
	metrics.Read(all)
	if isDue(all[0].Value.Uint64(), all[1].Value.Uint64(), all[2].Value.Uint64()) {
		runtime.GC()
	}
	return nil
}

// Close implements traffic.Sink.
func (*thrift) Close(*traffic.Summary) error { return nil }

// isDue reports whether a tight heap has used half of its room. The runtime begins a collection shortly after that.
func isDue(live, used, goal uint64) bool {
	return usualHeap < live && live < tightHeap && 2*used > live+goal
}

// Resting returns a pause that first returns the garbage of a round to the system, since a service mostly waits.
func Resting(pause func(context.Context) bool) func(context.Context) bool {
	return func(ctx context.Context) bool {
		debug.FreeOSMemory()
		return pause(ctx)
	}
}

// growthOf returns the percentage by which a heap of some live bytes may grow.
func growthOf(live, leastGrowth int64) int {
	live = max(live, 1) // it is 0 before the first collection
	room := min(max(usualHeap-live, live-tightHeap), max(live, leastRoom))
	return int(min(max(100*room/live, leastGrowth), mostGrowth))
}
