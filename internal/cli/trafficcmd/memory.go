package trafficcmd

import (
	"github.com/kscope/kscope/internal/base/heap"
	"github.com/kscope/kscope/internal/traffic"
)

// Traffic that happens now has no end, so all state reaches its limit.
const (
	presentPageBytes   = 112 << 20 // for messages, and again for rows
	presentRecordBytes = 96 << 20
)

// limitMemory prepares the heap for traffic that happens now. The argument is the value of --max-memory in bytes.
func limitMemory(messages int) { heap.ForLiveTraffic(max(messages-traffic.DefaultMemory, 0)) }

// interlude is a sink that calls a function now and then.
type interlude struct {
	do        func()
	exchanges int
}

// Needs implements traffic.Sink.
func (*interlude) Needs() traffic.Need { return 0 }

// Add implements traffic.Sink.
func (s *interlude) Add(*traffic.Event) error {
	const every = 128
	s.exchanges++
	if s.exchanges%every == 0 {
		s.do()
	}
	return nil
}

// Close implements traffic.Sink.
func (*interlude) Close(*traffic.Summary) error { return nil }
