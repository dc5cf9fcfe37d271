package pcap

import (
	"net/netip"
	"strconv"
	"time"
)

// Control is a packet without a segment that can explain why TCP fails: one of ICMP, ARP, or DNS over UDP.
type Control struct {
	Time     time.Time
	Protocol Skip           // SkipICMP, SkipARP or SkipUDP
	Src, Dst netip.AddrPort // with ports only for UDP, and zero for ARP
	Payload  []byte         // after the header of IP, or that of UDP; valid as long as the bytes of the packet
}

// Control returns the last packet of Decode, or nil if it is no such packet. It is valid until the next one.
func (d *Decoder) Control() *Control {
	if d.control.Protocol == "" {
		return nil
	}
	return &d.control
}

// keep makes the rest of the current packet its Control.
func (d *Decoder) keep(protocol Skip, l layer, src, dst netip.AddrPort) Skip {
	d.control = Control{Protocol: protocol, Src: src, Dst: dst, Payload: l.b}
	return protocol
}

// ICMP is an error of ICMP or ICMPv6 about a TCP segment. The zero value is none.
type ICMP struct {
	From   netip.Addr // a firewall can use the address of the receiver
	Reason Reason
	MTU    int // for TooBig; 0 if it is unknown
}

// Reason is the meaning of an ICMP error.
type Reason string

// The reasons.
const (
	Prohibited      Reason = "administratively prohibited"
	PortUnreachable Reason = "port unreachable"
	HostUnreachable Reason = "host unreachable"
	NoRoute         Reason = "network unreachable"
	Unreachable     Reason = "destination unreachable" // for all other codes
	TimeExceeded    Reason = "time exceeded"
	TooBig          Reason = "packet too big"
)

// String returns the reason with the sender.
func (e ICMP) String() string {
	text := "ICMP " + strconv.Quote(string(e.Reason))
	if e.MTU > 0 {
		text += " (MTU " + strconv.Itoa(e.MTU) + ")"
	}
	return text + " from " + e.From.String()
}

// IsFilter reports whether a firewall has sent the error. A host without a listener would send a TCP reset.
func (e ICMP) IsFilter() bool { return e.Reason == Prohibited || e.Reason == PortUnreachable }

// ICMP returns the error in a packet, with the addresses and the sequence number of the segment that it quotes. It
// returns false for other packets.
func (c *Control) ICMP() (e ICMP, quoted Segment, ok bool) {
	const header, ipv4, ipv6, leastTCP = 8, 20, 40, 8
	if c.Protocol != SkipICMP || len(c.Payload) < header+ipv4 {
		return e, quoted, false
	}
	l := layer{b: c.Payload}
	ip, size, protocol := l.b[header:], ipv6, byte(0)
	var src, dst netip.Addr
	switch {
	case c.Src.Addr().Is4() && ip[0]>>4 == 4 && l.uint16(header+6)&0x1fff == 0: // later fragments have no ports
		e.Reason, size, protocol = reason4(l.b[0], l.b[1]), int(ip[0]&0x0f)*4, ip[9]
		src, dst = netip.AddrFrom4([4]byte(ip[12:])), netip.AddrFrom4([4]byte(ip[16:]))
	case c.Src.Addr().Is6() && ip[0]>>4 == 6 && len(ip) >= ipv6:
		e.Reason, protocol = reason6(l.b[0], l.b[1]), ip[6]
		src, dst = netip.AddrFrom16([16]byte(ip[8:])), netip.AddrFrom16([16]byte(ip[24:]))
	}
	tcp := l.after(header + size)
	if e.Reason == "" || protocol != protocolTCP || len(tcp.b) < leastTCP {
		return ICMP{}, quoted, false
	}
	e.From = c.Src.Addr()
	if e.Reason == TooBig {
		e.MTU = int(l.uint16(6))
	}
	quoted.Src, quoted.Dst = netip.AddrPortFrom(src, tcp.uint16(0)), netip.AddrPortFrom(dst, tcp.uint16(2))
	quoted.Time, quoted.Seq = c.Time, uint32(tcp.uint16(4))<<16|uint32(tcp.uint16(6))
	return e, quoted, true
}

// reason4 returns the meaning of a message of ICMP, or "" if it is no error. Sources: RFC 792, 1122 and 1812.
func reason4(kind, code byte) Reason {
	const unreachable, timeExceeded = 3, 11
	if kind == timeExceeded {
		return TimeExceeded
	}
	if kind != unreachable {
		return ""
	}
	switch code {
	case 0, 6:
		return NoRoute
	case 1, 7:
		return HostUnreachable
	case 3:
		return PortUnreachable
	case 4:
		return TooBig
	case 9, 10, 13:
		return Prohibited
	}
	return Unreachable
}

// reason6 is like reason4 for ICMPv6. Source: RFC 4443.
func reason6(kind, code byte) Reason {
	const unreachable, tooBig, timeExceeded = 1, 2, 3
	switch {
	case kind == tooBig:
		return TooBig
	case kind == timeExceeded:
		return TimeExceeded
	case kind != unreachable:
		return ""
	}
	switch code {
	case 0:
		return NoRoute
	case 1, 5, 6:
		return Prohibited
	case 3:
		return HostUnreachable
	case 4:
		return PortUnreachable
	}
	return Unreachable
}
