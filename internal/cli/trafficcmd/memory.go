package trafficcmd

import (
	"os"
	"runtime/debug"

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
// grows to twice the size of its state. The argument is that of --max-memory in bytes.
func limitMemory(messages int) {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(presentHeap + int64(max(messages-traffic.DefaultMemory, 0)))
	}
}

// collectEarly keeps the process near the size of its state. The rules make little garbage, so
// that costs little time.
func collectEarly() {
	const percent = 40
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
