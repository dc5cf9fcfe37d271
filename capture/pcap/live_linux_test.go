package pcap

import (
	"net/netip"
	"testing"

	"golang.org/x/net/bpf"
)

// TestPortFilter checks that the program for the kernel selects the same segments as Match.
func TestPortFilter(t *testing.T) {
	ports, err := ParsePorts("9092, 19092-19094")
	if err != nil {
		t.Fatal(err)
	}
	vm, err := bpf.NewVM(portFilter(ports))
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []netip.Addr{netip.MustParseAddr("10.0.0.1"), netip.IPv6Loopback()} {
		for port, want := range map[uint16]bool{9091: false, 9092: true, 9093: false, 19092: true, 19094: true, 19095: false} {
			a, b := netip.AddrPortFrom(host, port), netip.AddrPortFrom(host, 50000)
			for _, s := range []Segment{{Src: a, Dst: b}, {Src: b, Dst: a}} {
				n, err := vm.Run(AppendSegment(nil, &s)[14:])
				if err != nil || n > 0 != want || ports.Match(&s) != want {
					t.Errorf("%v to %v: %d bytes, %v", s.Src, s.Dst, n, err)
				}
			}
		}
	}
	tunnel := append([]byte{0x45, 0, 0, 40, 0, 0, 0, 0, 64, protocolGRE}, make([]byte, 30)...)
	if n, err := vm.Run(tunnel); n == 0 {
		t.Errorf("a tunnel is dropped: %v", err)
	}
	for _, list := range []string{"", "0", "70000", "9094-9092", "kafka"} {
		if _, err := ParsePorts(list); err == nil {
			t.Errorf("%q is accepted", list)
		}
	}
}
