package heap

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// After a collection, the heap can double until it has usualHeap, and grow by some least percentage above that.
// The part beyond tightHeap can double again, because each collection then takes long. A small heap can grow by
// leastRoom, up to mostGrowth percent.
const (
	usualHeap  = 190 << 20
	tightHeap  = 320 << 20
	leastRoom  = 16 << 20
	mostGrowth = 800
)

// The least percentages by which a large heap grows. A page keeps its memory while it is open. A report returns it within
// seconds, and would spend more than half of these on collections with as little room.
const (
	pageGrowth   = 10
	reportGrowth = 75
	tightGrowth  = 30
)

// ForReport suits a command that reads stored input, and ends.
func ForReport() { tune(func(live int64) { debug.SetGCPercent(growthOf(live, reportGrowth)) }) }

// ForPage suits a command that reads stored input, and keeps it for a page. The reader calls the result now and then. That
// pauses it for the collections of a large heap: one that runs beside the reader keeps all that is allocated meanwhile.
func ForPage() (collectIfDue func()) {
	tune(func(live int64) { debug.SetGCPercent(growthOf(live, pageGrowth)) })
	return func() {
		all := []metrics.Sample{{Name: liveBytes}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/goal:bytes"}}
		metrics.Read(all)
		if isDue(all[0].Value.Uint64(), all[1].Value.Uint64(), all[2].Value.Uint64()) {
			runtime.GC()
		}
	}
}

// liveLimit keeps a process below 1 GiB with every output, although the state of live traffic reaches its limits.
const liveLimit = 800 << 20

// ForLiveTraffic suits traffic without end, whose messages can take some more bytes than usual.
func ForLiveTraffic(further int) { setLimit(liveLimit + int64(further)) }

// Collections of more than smallState take a noticeable share of the time, so the part beyond it gets more room, until the heap has
// largeHeap. That is no limit, because near a limit the heap would be collected without pause: it can always grow by leastLargeGrowth.
// A page stays open on a laptop, and gets only that from largeState on.
const (
	smallState       = 48 << 20
	largeState       = 96 << 20
	largeHeap        = 680 << 20 // with the program itself, that leaves about a quarter of the memory in deploy/kubernetes-doctor.yaml
	largeGrowth      = 160
	leastLargeGrowth = 45
)

// ForCluster suits a command that polls a cluster. Without a page, a small state stays small too, at the price of frequent
// collections, which would delay a page.
func ForCluster(hasPage bool) {
	tune(func(live int64) { debug.SetGCPercent(growthForCluster(live, hasPage)) })
}

// growthForCluster returns the percentage by which a heap of some live bytes may grow.
func growthForCluster(live int64, hasPage bool) int {
	switch {
	case live < largeState && hasPage:
		return growthOf(live, tightGrowth)
	case hasPage:
		return leastLargeGrowth
	case live <= smallState:
		return tightGrowth
	}
	wanted := (smallState*tightGrowth + (live-smallState)*largeGrowth) / live
	allowed := max(100*(largeHeap-live)/live, leastLargeGrowth)
	return int(min(wanted, allowed))
}

// ExpectInput gives the beginning of the heap huge pages, if files of a size take long enough to read. Traffic goes through
// the state of all its clients in turn, and produce through its batches, so the faults and the translation of small pages
// take a tenth of the time.
func ExpectInput(bytes int64) {
	const largeFiles, hugeHeap = 2 << 20, 64 << 20
	if bytes >= largeFiles {
		useHugePages(hugeHeap)
	}
}

func setLimit(bytes int64) {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(bytes)
	}
}

const liveBytes = "/gc/heap/live:bytes"

// tune calls a function with the live bytes of the heap, now and after each collection, unless the user has set GOGC.
func tune(adapt func(live int64)) {
	if os.Getenv("GOGC") != "" {
		return
	}
	live := []metrics.Sample{{Name: liveBytes}}
	metrics.Read(live)
	adapt(int64(live[0].Value.Uint64()))
	runtime.AddCleanup(new(*int), tune, adapt) // the next collection frees this pointer
}

// isDue reports whether a tight heap has used half of its room. The runtime begins a collection shortly after that.
func isDue(live, used, goal uint64) bool {
	return usualHeap < live && live < tightHeap && 2*used > live+goal
}

// growthOf returns the percentage by which a heap of some live bytes may grow.
func growthOf(live, leastGrowth int64) int {
	live = max(live, 1) // it is 0 before the first collection
	room := min(max(usualHeap-live, live-tightHeap), max(live, leastRoom))
	return int(min(max(100*room/live, leastGrowth), mostGrowth))
}
