package capture_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/testkit/synth"
)

func TestHalves(t *testing.T) {
	r := &synth.Recorder{}
	talk(t, r, "10.0.0.5:51734")
	plain := renumber(r.Packets, 0x12345678, 0)
	fromService := func(addr string, shift uint32) []pcap.Packet {
		return synth.Change(plain, func(s *pcap.Segment) {
			if s.Src.Port() == 9092 {
				s.Src, s.Ack = netip.MustParseAddrPort(addr), s.Ack+shift
			}
		})
	}
	for _, addr := range []string{"10.96.0.1:9092", "10.0.0.1:30092"} { // on either side of the client's address
		packets := fromService(addr, 0)
		for start := range packets {
			want, wanted := assemble(plain[start:])
			got, stats := assemble(packets[start:])
			if len(got) != len(want) || start <= 3 && start != 1 && !slices.Equal(got, want) {
				t.Errorf("%s from packet %d: got %q, want %q", addr, start, got, want)
			}
			if stats.Connections != wanted.Connections || stats.OneWay != 0 {
				t.Errorf("%s from packet %d: got %+v, want %+v", addr, start, stats, wanted)
			}
		}
	}
	if _, stats := assemble(fromService("10.96.0.1:9092", 1<<20)); stats.Connections != 2 {
		t.Errorf("directions with other numbers were joined: %+v", stats)
	}
}
