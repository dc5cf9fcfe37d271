package heap

import (
	"runtime"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// useHugePages asks for huge pages for the next bytes of the heap. Many systems provide them only on request, and the
// runtime makes none. The advice belongs to the addresses, so it outlasts the slices, which take no memory.
func useHugePages(bytes int) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // otherwise the slices could get the same addresses

	const piece = 2 << 20 // the runtime clears all of a slice if some of it was in use before
	for range bytes / piece {
		_ = unix.Madvise(make([]byte, piece), unix.MADV_HUGEPAGE) // small pages work too
	}
	runtime.GC()
}
