package resolution

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"github.com/kscope/kscope/capture/pcap"
)

// message is a query or a response.
type message struct {
	Key
	server     netip.Addr
	isResponse bool
	isIPv6     bool // it is about such addresses
	code       int  // of DNS
	addrs      []netip.Addr
}

// parse returns false for a packet that is no lookup of an address.
func parse(c *pcap.Control) (message, bool) {
	const solicitation, advertisement = 135, 136
	switch b := c.Payload; {
	case c.Protocol == pcap.SkipUDP:
		return parseDNS(c)
	case isARP(c):
		sender, target := netip.AddrFrom4([4]byte(b[14:])), netip.AddrFrom4([4]byte(b[24:]))
		if b[7] == 2 {
			return neighbor(target, sender, true), true
		}
		return neighbor(sender, target, false), b[7] == 1 && sender != target // otherwise it announces itself
	case c.Protocol != pcap.SkipICMP || !c.Src.Addr().Is6() || len(b) < 24:
	case b[0] == solicitation:
		return neighbor(c.Src.Addr(), netip.AddrFrom16([16]byte(b[8:])), false), true
	case b[0] == advertisement:
		return neighbor(c.Dst.Addr(), netip.AddrFrom16([16]byte(b[8:])), true), true
	}
	return message{}, false
}

// isARP reports whether a packet is ARP for IPv4, on a link like Ethernet.
func isARP(c *pcap.Control) bool {
	return c.Protocol == pcap.SkipARP && len(c.Payload) >= 28 && string(c.Payload[2:7]) == "\x08\x00\x06\x04\x00"
}

func neighbor(host, target netip.Addr, isResponse bool) message {
	return message{Key: Key{Host: host, Neighbor: target}, isResponse: isResponse}
}

// Numbers of DNS. Sources: RFC 1035 and 3596.
const (
	typeA, typeAAAA   = 1, 28
	maxLabel, maxName = 63, 255
	nameError         = 3
)

func parseDNS(c *pcap.Control) (m message, ok bool) {
	const header, response, opcode, fixed = 12, 0x80, 0x78, 10
	b := c.Payload
	if len(b) < header || b[2]&opcode != 0 || binary.BigEndian.Uint16(b[4:]) != 1 {
		return m, false
	}
	m.Host, m.server = c.Src.Addr(), c.Dst.Addr()
	m.isResponse = b[2]&response != 0
	if m.isResponse {
		m.Host, m.server, m.code = m.server, m.Host, int(b[3]&0x0f)
	}
	answers := binary.BigEndian.Uint16(b[6:])
	m.Name, b = cutName(b[header:])
	if m.Name == "" || len(b) < 4 {
		return m, false
	}
	kind := binary.BigEndian.Uint16(b)
	m.isIPv6, b = kind == typeAAAA, b[4:]
	for range min(answers, maxAddrs) {
		_, b = cutName(b)
		if len(b) < fixed {
			break
		}
		end := min(fixed+int(binary.BigEndian.Uint16(b[8:])), len(b))
		if addr, ok := netip.AddrFromSlice(b[fixed:end]); ok && binary.BigEndian.Uint16(b) == kind {
			m.addrs = append(m.addrs, addr)
		}
		b = b[end:]
	}
	return m, kind == typeA || kind == typeAAAA
}

// cutName returns a name and what follows it, which is nothing if the name is invalid. It does not follow a pointer, because
// only the first name of a message matters.
func cutName(b []byte) (name string, rest []byte) {
	const pointer = 0xc0
	var text []byte
	for len(b) > 0 && len(text) < maxName {
		switch n := int(b[0]); {
		case n == 0:
			return strings.ToLower(strings.TrimSuffix(string(text), ".")), b[1:]
		case n >= pointer && len(b) > 1:
			return "", b[2:]
		case n > maxLabel || n >= len(b):
			return "", nil
		default:
			text, b = append(append(text, b[1:1+n]...), '.'), b[1+n:]
		}
	}
	return "", nil
}
