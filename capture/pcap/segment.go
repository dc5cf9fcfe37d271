package pcap

import (
	"encoding/binary"
	"maps"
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

	// Window is the receive window, without its scale. Segments that a program makes up have none. Their
	// packets have noWindow in its place, so a Decoder takes that for none.
	Window    uint16
	HasWindow bool
	ID        uint16 // of the IPv4 packet; 0 if there is none

	// Stamp and Echo are the timestamps of TCP: the clock of the sender, and the last value that it has got in order.
	// They are 0 unless the options begin with them, as is usual after the handshake. PacketOf leaves them out.
	Stamp, Echo uint32
	// MoreOptions reports that others follow the timestamps. These are nearly always selective acknowledgements.
	MoreOptions bool
}

// The first bytes and the size of the option with timestamps, including the padding before it.
const (
	stampsHead = 0x0101080a
	stampsSize = 12
)

const noWindow = 0xffff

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

// Decoder finds TCP segments in packets, also in tunnels. Its zero value is ready for use.
type Decoder struct {
	fragments fragments
	counts    Counts

	// Of the current packet:
	segment *Segment
	control Control
	headers int // of tunnels, tags and labels
}

// maxHeaders bounds the tunnels, VLAN tags and MPLS labels of a packet.
const maxHeaders = 16

// Counts has the packets that a Decoder was given. Packets is the sum of Used and all of Skipped.
type Counts struct {
	Packets int64
	Used    int64 // with a TCP segment, or a fragment of one
	Skipped map[Skip]int64
	Snap    int // the length to which packets with segments were truncated; 0 if none was
}

// Skip is the reason why a packet has no TCP segment: one of the constants, or the name of a tunnel
// or link type that a Decoder cannot read.
type Skip string

// The reasons that are no tunnel or link type.
const (
	SkipUDP       Skip = "UDP"
	SkipICMP      Skip = "ICMP"
	SkipARP       Skip = "ARP"
	SkipOther     Skip = "other protocols"
	SkipTruncated Skip = "truncated headers"
	SkipInvalid   Skip = "invalid headers"
	SkipFragment  Skip = "fragments of incomplete packets"
	SkipNested    Skip = "more than 16 nested headers"
)

// MayHideTCP reports whether packets that were skipped for the reason can contain TCP segments.
func (s Skip) MayHideTCP() bool {
	return s != SkipUDP && s != SkipICMP && s != SkipARP && s != SkipOther
}

// Counts returns the numbers of packets so far.
func (d *Decoder) Counts() Counts {
	c := d.counts
	c.Skipped = maps.Clone(c.Skipped)
	maps.DeleteFunc(c.Skipped, func(_ Skip, n int64) bool { return n == 0 })
	return c
}

// Decode reads the headers of p into s. It returns false for packets that aren't TCP, are
// truncated inside the headers, or are fragments of a packet that is still incomplete. The
// addresses of a packet in a tunnel are the innermost ones.
func (d *Decoder) Decode(p *Packet, s *Segment) bool {
	d.counts.Packets++
	d.segment, d.headers, d.fragments.joined, d.control.Protocol = s, 0, 0, ""
	skip := d.link(p.Link, layer{p.Data, p.Len})
	if skip != "" && d.counts.Skipped == nil {
		d.counts.Skipped = map[Skip]int64{}
	}
	n := 1 + d.fragments.joined
	if n > 1 { // the earlier fragments share the fate of the last one
		d.counts.Skipped[SkipFragment] -= n - 1
	}
	if skip != "" {
		d.counts.Skipped[skip] += n
		d.control.Time = p.Time
		return false
	}
	d.counts.Used += n
	if len(s.Payload) < s.Len {
		d.counts.Snap = max(d.counts.Snap, len(p.Data))
	}
	s.Time, s.Comment, s.Origin = p.Time, p.Comment, p.Origin
	return true
}

func (d *Decoder) ip(l layer) Skip {
	switch {
	case len(l.b) < 20:
		return SkipTruncated
	case l.b[0]>>4 == 4:
		return d.ipv4(l)
	case l.b[0]>>4 == 6:
		return d.ipv6(l)
	}
	return SkipOther // an Interface returns all protocols without their link header
}

// sized returns a packet with the length in its IP header. Packets that the network card splits or has
// merged can have the length 0. Ethernet pads short packets, and switches truncate those that they
// mirror into a tunnel, so otherwise the length counts.
func (d *Decoder) sized(l layer, header, n int) layer {
	if n != 0 && (header+n < l.full || d.headers > 0) {
		l.full = header + n
	}
	l.b = l.b[:max(0, min(len(l.b), l.full))]
	return l
}

func (d *Decoder) ipv4(l layer) Skip {
	b := l.b
	header := int(b[0]&0x0f) * 4
	if l = d.sized(l, 0, int(l.uint16(2))); header < 20 || l.full < header {
		return SkipInvalid
	}
	src, dst := netip.AddrFrom4([4]byte(b[12:16])), netip.AddrFrom4([4]byte(b[16:20]))
	l, d.segment.ID = l.after(header), binary.BigEndian.Uint16(b[4:])
	const more, offset = 0x2000, 0x1fff
	if f := binary.BigEndian.Uint16(b[6:]); f&(more|offset) != 0 {
		key := fragmentKey{src, dst, uint32(b[9])<<16 | uint32(binary.BigEndian.Uint16(b[4:]))}
		whole := d.fragments.add(key, int(f&offset)*8, l.b, l.full, f&more != 0)
		if l = (layer{whole, len(whole)}); whole == nil {
			return SkipFragment
		}
	}
	if b[9] == protocolTCP {
		return d.tcp(l, src, dst)
	}
	return d.transport(b[9], l, src, dst)
}

func (d *Decoder) ipv6(l layer) Skip {
	const header = 40
	b := l.b
	if len(b) < header {
		return SkipTruncated
	}
	d.segment.ID = 0
	src, dst := netip.AddrFrom16([16]byte(b[8:24])), netip.AddrFrom16([16]byte(b[24:40]))
	return d.transport(b[6], d.sized(l, header, int(l.uint16(4))).after(header), src, dst)
}

// transport reads the payload of an IP packet, which may begin with further headers of IP.
func (d *Decoder) transport(next byte, l layer, src, dst netip.Addr) Skip {
	for next != protocolTCP {
		options := next == 0 || next == 43 || next == 60 // or routing
		b := l.b
		switch {
		case !options && next != protocolAH && next != protocolFragment:
			return d.tunnel(next, l, src, dst)
		case len(b) < 8:
			return SkipTruncated
		case options:
			l = l.after(8 + int(b[1])*8)
		case next == protocolAH:
			l = l.after(8 + int(b[1])*4)
		default:
			if d.headers++; d.headers > maxHeaders {
				return SkipNested
			}
			f, key := l.uint16(2), fragmentKey{src, dst, binary.BigEndian.Uint32(b[4:])}
			whole := d.fragments.add(key, int(f&^7), b[8:], l.full-8, f&1 != 0)
			if l = (layer{whole, len(whole)}); whole == nil {
				return SkipFragment
			}
		}
		next = b[0]
	}
	return d.tcp(l, src, dst)
}

func (d *Decoder) tcp(l layer, src, dst netip.Addr) Skip {
	b, s := l.b, d.segment
	if len(b) < 20 {
		return SkipTruncated
	}
	header := int(b[12]>>4) * 4
	if header < 20 || l.full < header {
		return SkipInvalid
	}
	s.Src = netip.AddrPortFrom(src, binary.BigEndian.Uint16(b))
	s.Dst = netip.AddrPortFrom(dst, binary.BigEndian.Uint16(b[2:]))
	s.Seq, s.Ack = binary.BigEndian.Uint32(b[4:]), binary.BigEndian.Uint32(b[8:])
	s.Flags = Flags(b[13])
	s.Window, s.HasWindow = binary.BigEndian.Uint16(b[14:]), true
	if s.Window == noWindow {
		s.Window, s.HasWindow = 0, false
	}
	s.Stamp, s.Echo, s.MoreOptions = 0, 0, false
	if min(header, len(b)) >= 20+stampsSize && binary.BigEndian.Uint32(b[20:]) == stampsHead {
		s.Stamp, s.Echo, s.MoreOptions = binary.BigEndian.Uint32(b[24:]), binary.BigEndian.Uint32(b[28:]), header > 20+stampsSize
	}
	s.Payload = b[min(header, len(b)):]
	s.Len = l.full - header
	return ""
}
