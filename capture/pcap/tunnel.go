package pcap

import (
	"bytes"
	"net/netip"
)

// Numbers of protocols in IP headers. Source: IANA.
const (
	protocolICMP     = 1
	protocolIPv4     = 4
	protocolTCP      = 6
	protocolUDP      = 17
	protocolIPv6     = 41
	protocolFragment = 44
	protocolGRE      = 47
	protocolESP      = 50
	protocolAH       = 51
	protocolICMPv6   = 58
	protocolEtherIP  = 97
	protocolL2TP     = 115
	protocolMPLS     = 137
	protocolEthernet = 143
)

// UDP ports of tunnels.
const (
	portOpenVPN  = 1194
	portL2TP     = 1701
	portGTP      = 2152
	portESP      = 4500
	portGRE      = 4754
	portVXLAN    = 4789
	portVXLANGPE = 4790
	portGeneve   = 6081
	portMPLS     = 6635
	portOverlay  = 8472 // Linux's default for VXLAN
	portTZSP     = 37008
)

// tunnel reads the payload of an IP packet that is not TCP.
func (d *Decoder) tunnel(protocol byte, l layer, src, dst netip.Addr) Skip {
	switch protocol {
	case protocolIPv4, protocolIPv6:
		return d.payload(etherIPv4, l)
	case protocolUDP:
		return d.udp(l, src, dst)
	case protocolGRE:
		return d.gre(l)
	case protocolEtherIP:
		return d.payload(etherEthernet, l.after(2))
	case protocolEthernet:
		return d.payload(etherEthernet, l)
	case protocolMPLS:
		return d.payload(etherMPLS, l)
	case protocolESP:
		return "ESP"
	case protocolL2TP:
		return "L2TP"
	case protocolICMP, protocolICMPv6:
		return d.keep(SkipICMP, l, netip.AddrPortFrom(src, 0), netip.AddrPortFrom(dst, 0))
	}
	return SkipOther
}

func (d *Decoder) udp(l layer, from, to netip.Addr) Skip {
	const header, portDNS = 8, 53
	if len(l.b) < header {
		return SkipTruncated
	}
	src, dst := l.uint16(0), l.uint16(2)
	l = l.after(header)
	// Clients of other protocols can have the port of a tunnel, so the content must fit too.
	switch ok := len(l.b) >= 8; {
	case ok && dst == portGeneve && l.b[0]>>6 == 0:
		return d.payload(l.uint16(2), l.after(8+int(l.b[0]&0x3f)*4))
	case ok && dst == portVXLANGPE && l.b[0]&4 != 0 && l.b[3] <= 2: // with IP instead of Ethernet
		return d.payload(etherIPv4, l.after(8))
	case ok && l.b[0]&8 != 0 && (dst == portVXLAN || dst == portOverlay || dst == portVXLANGPE),
		ok && l.b[0] == 8 && l.b[1]|l.b[2]|l.b[3]|l.b[7] == 0 && isEthernet(l.after(8)): // at any port
		return d.payload(etherEthernet, l.after(8))
	case ok && l.b[0] == 0x45 && int(l.uint16(2)) == l.full: // IP in UDP, as of Flannel
		return d.payload(etherIPv4, l)
	case dst == portGRE:
		return d.gre(l)
	case dst == portMPLS:
		return d.payload(etherMPLS, l)
	case l.full >= 32 && bytes.HasPrefix(l.b, []byte{4, 0, 0, 0}):
		return "WireGuard"
	}
	skip := max(unreadTunnel(src), unreadTunnel(dst)).or(SkipUDP)
	if src == portDNS || dst == portDNS {
		d.keep(SkipUDP, l, netip.AddrPortFrom(from, src), netip.AddrPortFrom(to, dst))
	}
	return skip
}

// unreadTunnel returns the name of the tunnel at a UDP port, or "".
func unreadTunnel(port uint16) Skip {
	switch port {
	case portESP:
		return "ESP"
	case portOpenVPN:
		return "OpenVPN"
	case portL2TP:
		return "L2TP"
	case portGTP:
		return "GTP"
	case portTZSP:
		return "TZSP"
	}
	return ""
}

func (s Skip) or(other Skip) Skip {
	if s == "" {
		return other
	}
	return s
}

// gre reads GRE and the mirrored packets of ERSPAN. Sources: RFC 2784, 2890 and 2637, and
// draft-foschiano-erspan.
func (d *Decoder) gre(l layer) Skip {
	const checksum, key, sequence, acknowledgement = 0x8000, 0x2000, 0x1000, 0x0080
	if len(l.b) < 4 {
		return SkipTruncated
	}
	flags, kind := l.uint16(0), l.uint16(2)
	l = l.after(4)
	for _, field := range [...]uint16{checksum, key, sequence, acknowledgement} {
		if flags&field != 0 {
			l = l.after(4)
		}
	}
	switch {
	case kind == etherERSPAN3:
		return d.erspan3(l)
	case kind == etherERSPAN && flags&sequence != 0: // type II; type I has no header
		return d.payload(etherEthernet, l.after(8))
	case kind == etherERSPAN:
		return d.payload(etherEthernet, l)
	}
	return d.payload(kind, l)
}

func (d *Decoder) erspan3(l layer) Skip {
	const header, optional, frameIP = 12, 8, 2
	if len(l.b) < header {
		return SkipTruncated
	}
	rest := l.after(header + optional*int(l.b[11]&1))
	if l.b[10]>>2&0x1f == frameIP {
		return d.payload(etherIPv4, rest)
	}
	return d.payload(etherEthernet, rest)
}
