package pcap

import (
	"encoding/binary"
	"net/netip"
	"time"
)

// Segment is a TCP segment.
type Segment struct {
	Time     time.Time
	Src, Dst netip.AddrPort
	Seq, Ack uint32
	Flags    Flags
	Payload  []byte // captured bytes; valid as long as those of the packet
	Len      int    // length of the payload on the wire, at least len(Payload)
	Comment  string // of the packet
	Origin   int    // of the packet
}

// Flags are the control bits of a TCP header.
type Flags uint8

// The control bits that matter for reassembly.
const (
	FIN Flags = 1 << iota
	SYN
	RST
	PSH
	ACK
)

// Decoder finds TCP segments in packets. Its zero value is ready for use.
type Decoder struct {
	fragments fragments
}

// Numbers of protocols in link and IP headers.
const (
	etherIPv4  = 0x0800
	etherIPv6  = 0x86dd
	etherVLAN  = 0x8100
	etherQinQ  = 0x88a8
	etherQinQ2 = 0x9100

	protocolTCP      = 6
	protocolFragment = 44
)

// Decode reads the headers of p into s. It returns false for packets that aren't TCP, are
// truncated inside the headers, or are fragments of a packet that is still incomplete.
func (d *Decoder) Decode(p *Packet, s *Segment) bool {
	ip, full := network(p)
	if len(ip) == 0 {
		return false
	}
	s.Time, s.Comment, s.Origin = p.Time, p.Comment, p.Origin
	switch ip[0] >> 4 {
	case 4:
		return d.ipv4(ip, full, s)
	case 6:
		return d.ipv6(ip, full, s)
	}
	return false
}

// network returns the packet from its IP header on, and the length of that on the wire.
func network(p *Packet) (ip []byte, full int) {
	b, at := p.Data, 0
	switch p.Link {
	case Ethernet:
		at = 14
		for len(b) >= at+4 && isVLAN(binary.BigEndian.Uint16(b[at-2:])) {
			at += 4
		}
		if len(b) < at || !isIP(binary.BigEndian.Uint16(b[at-2:])) {
			return nil, 0
		}
	case Cooked:
		if at = 16; len(b) < at || !isIP(binary.BigEndian.Uint16(b[14:])) {
			return nil, 0
		}
	case Cooked2:
		if at = 20; len(b) < at || !isIP(binary.BigEndian.Uint16(b)) {
			return nil, 0
		}
	case Null, Loop:
		at = 4 // the IP header has the version, so the address family doesn't matter
	}
	if len(b) <= at {
		return nil, 0
	}
	return b[at:], p.Len - at
}

func isVLAN(kind uint16) bool {
	return kind == etherVLAN || kind == etherQinQ || kind == etherQinQ2
}

func isIP(kind uint16) bool { return kind == etherIPv4 || kind == etherIPv6 }

func (d *Decoder) ipv4(b []byte, full int, s *Segment) bool {
	if len(b) < 20 {
		return false
	}
	header := int(b[0]&0x0f) * 4
	// Packets that the network card splits or has merged can have the length 0. Ethernet
	// pads short packets, so otherwise the length counts.
	if n := int(binary.BigEndian.Uint16(b[2:])); n != 0 {
		full = min(full, n)
	}
	if header < 20 || len(b) < header || full < header || b[9] != protocolTCP {
		return false
	}
	src, dst := netip.AddrFrom4([4]byte(b[12:16])), netip.AddrFrom4([4]byte(b[16:20]))
	payload := b[header:min(len(b), full)]
	const more, offset = 0x2000, 0x1fff
	if f := binary.BigEndian.Uint16(b[6:]); f&(more|offset) != 0 {
		key := fragmentKey{src, dst, uint32(binary.BigEndian.Uint16(b[4:]))}
		if payload = d.fragments.add(key, int(f&offset)*8, payload, full-header, f&more != 0); payload == nil {
			return false
		}
		return tcp(payload, len(payload), src, dst, s)
	}
	return tcp(payload, full-header, src, dst, s)
}

func (d *Decoder) ipv6(b []byte, full int, s *Segment) bool {
	if len(b) < 40 {
		return false
	}
	if n := int(binary.BigEndian.Uint16(b[4:])); n != 0 { // 0 for jumbograms
		full = min(full, 40+n)
	}
	src, dst := netip.AddrFrom16([16]byte(b[8:24])), netip.AddrFrom16([16]byte(b[24:40]))
	next, at := b[6], 40
	for next != protocolTCP {
		if len(b) < at+8 {
			return false
		}
		switch next {
		case 0, 43, 60: // options and routing
			next, at = b[at], at+8+int(b[at+1])*8
		case protocolFragment:
			f := binary.BigEndian.Uint16(b[at+2:])
			key := fragmentKey{src, dst, binary.BigEndian.Uint32(b[at+4:])}
			next, at = b[at], at+8
			if next != protocolTCP || full < at {
				return false
			}
			payload := d.fragments.add(key, int(f&^7), b[at:min(len(b), full)], full-at, f&1 != 0)
			return payload != nil && tcp(payload, len(payload), src, dst, s)
		default:
			return false
		}
	}
	if full < at || len(b) < at {
		return false
	}
	return tcp(b[at:min(len(b), full)], full-at, src, dst, s)
}

func tcp(b []byte, full int, src, dst netip.Addr, s *Segment) bool {
	if len(b) < 20 {
		return false
	}
	header := int(b[12]>>4) * 4
	if header < 20 || full < header {
		return false
	}
	s.Src = netip.AddrPortFrom(src, binary.BigEndian.Uint16(b))
	s.Dst = netip.AddrPortFrom(dst, binary.BigEndian.Uint16(b[2:]))
	s.Seq, s.Ack = binary.BigEndian.Uint32(b[4:]), binary.BigEndian.Uint32(b[8:])
	s.Flags = Flags(b[13])
	s.Payload = b[min(header, len(b)):]
	s.Len = full - header
	return true
}
