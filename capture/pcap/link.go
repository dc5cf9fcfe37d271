package pcap

import (
	"bytes"
	"encoding/binary"
	"net/netip"
)

// Numbers of protocols in link headers and tunnels. Source: IEEE's registry of EtherTypes.
const (
	etherIPv4     = 0x0800
	etherARP      = 0x0806
	etherERSPAN3  = 0x22eb
	etherEthernet = 0x6558
	etherVLAN     = 0x8100
	etherIPv6     = 0x86dd
	etherPPP      = 0x880b
	etherMPLS     = 0x8847
	etherMPLS2    = 0x8848
	etherPPPoE    = 0x8864
	etherQinQ     = 0x88a8
	etherERSPAN   = 0x88be
	etherMACsec   = 0x88e5
	etherPBB      = 0x88e7
	etherNSH      = 0x894f
	etherQinQ2    = 0x9100
)

// layer is the rest of a packet from one of its headers on.
type layer struct {
	b    []byte
	full int // length on the wire
}

// after returns what follows a header of n bytes.
func (l layer) after(n int) layer { return layer{l.b[min(n, len(l.b)):], l.full - n} }

func (l layer) uint16(at int) uint16 { return binary.BigEndian.Uint16(l.b[at:]) }

// link reads a packet from its link header on.
func (d *Decoder) link(kind Link, l layer) Skip {
	switch kind {
	case Ethernet:
		return d.ethernet(l)
	case rawBSD, rawOther, Raw, IPv4, IPv6:
		return d.ip(l)
	case Null, Loop:
		return d.ip(l.after(4)) // the IP header has the version, so the address family doesn't matter
	case Cooked:
		return d.typed(l, 14, 16)
	case Cooked2:
		return d.typed(l, 0, 20)
	case linkHDLC:
		return d.typed(l, 2, 4)
	case linkPPP, linkPPPSerial:
		return d.ppp(l)
	case WiFi:
		return d.wifi(l)
	case linkRadiotap:
		if len(l.b) < 4 {
			return SkipTruncated
		}
		return d.wifi(l.after(int(binary.LittleEndian.Uint16(l.b[2:]))))
	case NFLOG:
		return d.nflog(l.after(4))
	case PKTAP, linkPKTAPApple:
		return d.pktap(l)
	}
	return Skip(kind.Name())
}

func (d *Decoder) ethernet(l layer) Skip { return d.typed(l, 12, 14) }

// typed reads a header of n bytes that has an EtherType at a position.
func (d *Decoder) typed(l layer, at, n int) Skip {
	if len(l.b) < n {
		return SkipTruncated
	}
	if kind := l.uint16(at); kind != etherIPv4 && kind != etherIPv6 {
		return d.payload(kind, l.after(n))
	}
	return d.ip(l.after(n))
}

// payload reads what has an EtherType.
func (d *Decoder) payload(kind uint16, l layer) Skip {
	d.headers++
	if d.headers > maxHeaders {
		return SkipNested
	}
	switch kind {
	case etherIPv4, etherIPv6:
		return d.ip(l)
	case etherVLAN, etherQinQ, etherQinQ2:
		return d.typed(l, 2, 4)
	case etherEthernet:
		return d.ethernet(l)
	case etherPBB:
		return d.ethernet(l.after(4))
	case etherMPLS, etherMPLS2:
		return d.mpls(l)
	case etherPPPoE:
		return d.ppp(l.after(6))
	case etherPPP:
		return d.ppp(l)
	case etherMACsec:
		return "MACsec"
	case etherNSH:
		return "NSH"
	case etherARP:
		return d.keep(SkipARP, l, netip.AddrPort{}, netip.AddrPort{})
	}
	if kind <= maxLength && bytes.HasPrefix(l.b, []byte(snap)) {
		return d.typed(l, 6, 8)
	}
	return SkipOther
}

// In IEEE 802.3, a length is in the place of the EtherType, which follows headers of LLC and SNAP.
const (
	maxLength = 1500
	snap      = "\xaa\xaa\x03\x00\x00\x00"
)

// mpls reads a label. No field has the type of what follows the last one.
func (d *Decoder) mpls(l layer) Skip {
	const label, last = 4, 1
	if len(l.b) <= label {
		return SkipTruncated
	}
	rest := l.after(label)
	switch version := rest.b[0] >> 4; {
	case l.b[2]&last == 0:
		return d.payload(etherMPLS, rest)
	case version == 4 || version == 6:
		return d.ip(rest)
	case version == 0 && isEthernet(rest.after(4)): // after a control word
		return d.ethernet(rest.after(4))
	case isEthernet(rest):
		return d.ethernet(rest)
	}
	return "MPLS"
}

// isEthernet reports whether l seems to be an Ethernet frame with IP or a VLAN tag.
func isEthernet(l layer) bool {
	if len(l.b) <= 14 {
		return false
	}
	kind, version := l.uint16(12), l.b[14]>>4
	return kind == etherIPv4 && version == 4 || kind == etherIPv6 && version == 6 || kind == etherVLAN || kind == etherARP
}

func (d *Decoder) ppp(l layer) Skip {
	const ipv4, ipv6, compressed = 0x21, 0x57, 0xfd
	if bytes.HasPrefix(l.b, []byte{0xff, 3}) { // address and control
		l = l.after(2)
	}
	if len(l.b) > 0 && l.b[0] == 0 { // the protocol has one or two bytes
		l = l.after(1)
	}
	switch {
	case len(l.b) == 0:
		return SkipTruncated
	case l.b[0] == ipv4 || l.b[0] == ipv6:
		return d.ip(l.after(1))
	case l.b[0] == compressed:
		return "compressed or encrypted PPP"
	}
	return SkipOther
}

// wifi reads an 802.11 frame. The length of the header is not taken from its flags, because Windows
// leaves them as they were while it removes the encryption.
func (d *Decoder) wifi(l layer) Skip {
	const shortest, longest, data, protected = 24, 46, 2, 0x40
	if len(l.b) < 2 {
		return SkipTruncated
	}
	if l.b[0]>>2&3 != data {
		return SkipOther
	}
	for at := shortest; at <= longest && at < len(l.b); at += 2 {
		if bytes.HasPrefix(l.b[at:], []byte(snap)) {
			return d.typed(l.after(at), 6, 8)
		}
	}
	if l.b[1]&protected != 0 {
		return "encrypted 802.11"
	}
	return SkipOther
}

// nflog reads the attributes of a packet from netfilter, which are in the byte order of their machine.
func (d *Decoder) nflog(l layer) Skip {
	const payload = 9
	for len(l.b) >= 4 {
		size, kind := l.uint16(0), l.uint16(2)
		if l.b[2]&0x3f != 0 { // types are small, apart from two flags
			size, kind = binary.LittleEndian.Uint16(l.b), binary.LittleEndian.Uint16(l.b[2:])
		}
		if size < 4 {
			return SkipInvalid
		}
		if kind == payload {
			d.headers++ // the rule can truncate packets
			return d.ip(layer{l.b[4:min(int(size), len(l.b))], int(size) - 4})
		}
		l = l.after((int(size) + 3) &^ 3)
	}
	return SkipTruncated
}

// pktap reads the header of macOS, which has the link type of the packet.
func (d *Decoder) pktap(l layer) Skip {
	const shortest, longest = 12, 1 << 16
	if len(l.b) < shortest {
		return SkipTruncated
	}
	size := binary.LittleEndian.Uint32(l.b)
	d.headers++
	if size < shortest || size > longest || d.headers > maxHeaders {
		return SkipInvalid
	}
	kind := Link(binary.LittleEndian.Uint32(l.b[8:]))
	if !kind.Supported() {
		return "PKTAP with another link type"
	}
	return d.link(kind, l.after(int(size)))
}
