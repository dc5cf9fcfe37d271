package exam

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/kscope/kscope/capture/pcap"
)

// packet is a packet of IPv4 without options.
type packet []byte

const (
	ipHeader, tcpHeader = 20, 20
	protocolTCP         = 6

	source, destination = 0, 1
)

func (p packet) isTCP() bool {
	return len(p) >= ipHeader+tcpHeader && p[0] == 0x45 && p[9] == protocolTCP
}

func (p packet) addr(which int) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte(p[12+4*which:])), binary.BigEndian.Uint16(p[ipHeader+2*which:]))
}

// with returns a copy with another address, and with the right checksums.
func (p packet) with(which int, addr netip.AddrPort) packet {
	p = slices.Clone(p)
	copy(p[12+4*which:], addr.Addr().AsSlice())
	tcp := p[ipHeader:]
	binary.BigEndian.PutUint16(tcp[2*which:], addr.Port())
	clear(p[10:12])
	clear(tcp[16:18])
	binary.BigEndian.PutUint16(p[10:], checksum(0, p[:ipHeader]))
	pseudoHeader := uint32(^checksum(uint32(protocolTCP+len(tcp)), p[12:20]))
	binary.BigEndian.PutUint16(tcp[16:], checksum(pseudoHeader, tcp))
	return p
}

// resets returns the packets that end the connection of p at its destination and at its source.
func (p packet) resets() (forth, back packet) {
	bare := slices.Clone(p[:ipHeader+tcpHeader])
	binary.BigEndian.PutUint16(bare[2:], uint16(len(bare)))
	tcp := bare[ipHeader:]
	tcp[12], tcp[13] = tcpHeader/4<<4, byte(pcap.RST)
	forth = bare.with(source, p.addr(source))
	copy(tcp[4:8], tcp[8:12]) // the source accepts the number that it has acknowledged
	return forth, bare.with(source, p.addr(destination)).with(destination, p.addr(source))
}

// checksum returns the checksum of RFC 1071, which begins with a sum.
func checksum(sum uint32, b []byte) uint16 {
	for i, c := range b {
		sum += uint32(c) << (8 * (1 - i%2))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}
