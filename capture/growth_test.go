package capture

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"runtime"
	"testing"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
)

// wire sends segments to an Assembler.
type wire struct {
	*Assembler
	now time.Time
}

func (w *wire) dial(i int) *pcap.Conn {
	c := &pcap.Conn{Addr: [2]netip.AddrPort{netip.AddrPortFrom(netip.IPv6Loopback(), uint16(10000+i)), netip.MustParseAddrPort("[::1]:9092")}}
	for _, s := range c.Open(w.now) {
		w.Add(&s)
	}
	return c
}

// send sends size bytes, of which b was captured.
func (w *wire) send(c *pcap.Conn, from int, b []byte, size int) {
	s := c.Next(from, pcap.ACK, b, size, w.now)
	w.Add(&s)
}

// apiVersions returns the beginning of a request that announces a size.
func apiVersions(size, id int) []byte {
	b := append(binary.BigEndian.AppendUint32(nil, uint32(size-4)), 0, 18, 0, 0)
	return append(binary.BigEndian.AppendUint32(b, uint32(id)), 0, 1, 'a')
}

// TestGrowth checks that work and memory are linear.
func TestGrowth(t *testing.T) {
	codec := message.New(catalog.Builtin(), "")
	for name, run := range map[string]func(w *wire, n int){
		"lasting connections": func(w *wire, n int) {
			for i := range n {
				c := w.dial(i)
				c.Seq[0]++ // the request waits for a missing byte
				w.send(c, 0, apiVersions(15, 1), 15)
				w.now = w.now.Add(2 * time.Second)
			}
		},
		"search among open requests": func(w *wire, n int) {
			c := w.dial(0)
			for i := range n {
				w.send(c, 0, apiVersions(15, 100_000+i), 15)
			}
			w.send(c, 1, nil, 10)
			w.send(c, 1, bytes.Repeat([]byte{0, 0, 0, 9}, 10*n), 40*n)
		},
		"stalled frames": func(w *wire, n int) {
			for i := range n {
				w.send(w.dial(i), 0, append(apiVersions(90<<20, 1), make([]byte, 5000)...), 5015)
			}
		},
	} {
		cost := func(n int) (steps int64, memory uint64) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			w := &wire{NewAssembler(codec, func(*Exchange) {}), time.Unix(1, 0)}
			run(w, n)
			w.Close()
			runtime.ReadMemStats(&after)
			if w.Stats.Cut > 0 || w.Stats.Kafka == 0 || w.buffers.used != 0 {
				t.Errorf("%s: %+v, %d bytes not released", name, w.Stats, w.buffers.used)
			}
			return w.steps, after.TotalAlloc - before.TotalAlloc
		}
		steps, memory := cost(300)
		if steps10, memory10 := cost(3000); steps10 > 12*steps || memory10 > 15*memory {
			t.Errorf("%s: %d and %d steps, %d and %d bytes", name, steps, steps10, memory, memory10)
		}
	}
}
