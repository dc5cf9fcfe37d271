package capture

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"net/netip"
	"strings"
	"time"
)

// Limits on what precedes the first request of a connection.
const (
	maxPreamble  = 64<<10 + 16 // bytes of a message: the largest header of the PROXY protocol
	maxPreambles = 4           // protocols after each other
)

// route is what the proxies of a connection say about its ends.
type route struct {
	via            string
	client, broker netip.AddrPort // invalid if unknown
	dialed         netip.AddrPort // the address to which client connected
	protocols      int
}

// apply replaces the addresses of the packets. Both stay of the same IP version, so that the
// connection can be written to a file.
func (r *route) apply(c *Conn) {
	c.Via = r.via
	if r.broker.IsValid() && r.broker.Addr().Is4() == c.Client.Addr().Is4() {
		c.Proxy, c.Broker = c.Broker, r.broker
	}
	if r.client.IsValid() {
		c.Proxy, c.Client = c.Client, r.client
		if c.Client.Addr().Is4() != c.Broker.Addr().Is4() {
			c.Broker = r.dialed
		}
	}
}

// A step reads one message of a proxy's protocol at the beginning of b. It returns its length, 0 if it
// is incomplete or -1 if it is invalid, and the next step of the same side, or nil after the last.
type step func(r *route, b []byte) (n int, next step)

// preamble takes the place of a conn in its flow while client and server speak a proxy's protocol.
type preamble struct {
	conn  *conn
	steps [2]step
	buf   [2][]byte
}

const proxyV2 = "\r\n\r\n\x00\r\nQUIT\n"

// preamble returns the reader for a proxy's protocol if the first bytes of a side begin with one.
func (c *conn) preamble(s side, b []byte) *preamble {
	if c.streams[s].look != unseen || c.flow.ends[s].accepts || c.route != nil && c.route.protocols == maxPreambles {
		return nil
	}
	var via string
	var client, server step
	begins := func(prefix string) bool {
		n := min(len(b), len(prefix))
		return (n == len(prefix) || c.streams[s].solid) && string(b[:n]) == prefix[:n]
	}
	switch {
	case begins("PROXY "):
		via, client = "PROXY", proxyLine
	case begins(proxyV2):
		via, client = "PROXY", proxyHeader
	case begins("CONNECT "):
		via, client, server = "HTTP CONNECT", httpRequest, httpResponse
	case c.streams[s].solid && len(b) > 2 && b[0] == socksVersion && len(b) == 2+int(b[1]):
		via, client, server = "SOCKS5", socksGreeting, socksMethod
	default:
		return nil
	}
	c.route = cmp.Or(c.route, &route{})
	c.route.via = via
	c.route.protocols++
	p := &preamble{conn: c}
	p.steps[s], p.steps[s.other()] = client, server
	c.flow.out = p
	return p
}

func (p *preamble) begin(s side, first bool) { p.conn.begin(s, first) }

func (p *preamble) data(s side, b []byte, at time.Time) {
	if p.steps[s] == nil { // the client does not wait for the proxy
		p.conn.add(s, b, at, at)
		return
	}
	b = append(p.buf[s], b...)
	for p.steps[s] != nil && len(b) > 0 {
		n, next := p.steps[s](p.conn.route, b)
		if n < 0 || n == 0 && len(b) > maxPreamble {
			p.steps = [2]step{}
		}
		if n <= 0 {
			break
		}
		b, p.steps[s] = b[n:], next
	}
	p.buf[s] = b
	if p.steps[s] != nil {
		return
	}
	f := p.conn.flow
	p.buf[s] = nil
	if p.steps[s.other()] == nil {
		f.out = p.conn
	}
	if len(b) > 0 {
		f.out.data(s, b, at)
	}
}

// gap ends the protocol: the search for frames skips the rest of it.
func (p *preamble) gap(s side, n int, at time.Time) {
	p.conn.flow.out = p.conn
	for t := range side(2) {
		if p.steps[t] != nil {
			p.conn.flow.begin(t)
			p.conn.streams[t].solid = false
			p.conn.streams[t].Lose()
		}
	}
	p.conn.gap(s, n, at)
}

func (p *preamble) end() { p.conn.end() }

// proxyLine reads version 1 of the PROXY protocol.
func proxyLine(r *route, b []byte) (int, step) {
	line, _, ok := bytes.Cut(b, []byte("\r\n"))
	if !ok {
		return 0, nil
	}
	if f := strings.Fields(string(line)); len(f) == 6 {
		r.from(parseAddr(f[2], f[4]), parseAddr(f[3], f[5]))
	}
	return len(line) + 2, nil
}

func parseAddr(host, port string) netip.AddrPort {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	a, _ := netip.ParseAddrPort(host + ":" + port)
	return a
}

// from notes the addresses of a PROXY header. Zones are free text, and mean nothing on another machine.
func (r *route) from(client, dialed netip.AddrPort) {
	plain := func(a netip.AddrPort) netip.AddrPort {
		return netip.AddrPortFrom(a.Addr().Unmap().WithZone(""), a.Port())
	}
	if client, dialed = plain(client), plain(dialed); client.IsValid() && dialed.IsValid() && client.Addr().Is4() == dialed.Addr().Is4() {
		r.client, r.dialed = client, dialed
	}
}

// proxyHeader reads version 2 of the PROXY protocol.
func proxyHeader(r *route, b []byte) (int, step) {
	const fixed, command, tcp4, tcp6 = 16, 0x21, 0x11, 0x21
	if len(b) < fixed {
		return 0, nil
	}
	if string(b[:len(proxyV2)]) != proxyV2 {
		return -1, nil
	}
	end := fixed + int(binary.BigEndian.Uint16(b[14:]))
	if len(b) < end {
		return 0, nil
	}
	n := 4
	if b[13] == tcp6 {
		n = 16
	}
	if a := b[fixed:end]; b[12] == command && (b[13] == tcp4 || b[13] == tcp6) && len(a) >= 2*n+4 {
		r.from(addrPort(a[:n], a[2*n:]), addrPort(a[n:2*n], a[2*n+2:]))
	}
	return end, nil
}

func addrPort(addr, port []byte) netip.AddrPort {
	a, _ := netip.AddrFromSlice(addr)
	return netip.AddrPortFrom(a, binary.BigEndian.Uint16(port))
}

// httpRequest reads a CONNECT request. A client repeats it if the proxy requires credentials; the
// connection then begins with a preamble again.
func httpRequest(r *route, b []byte) (int, step) {
	head, _, ok := bytes.Cut(b, []byte("\r\n\r\n"))
	if !ok {
		return 0, nil
	}
	if f := bytes.SplitN(head, []byte(" "), 3); len(f) == 3 {
		if a, err := netip.ParseAddrPort(string(f[1])); err == nil && a.Addr().Zone() == "" {
			r.broker = a
		}
	}
	return len(head) + 4, nil
}

func httpResponse(_ *route, b []byte) (int, step) {
	if head, _, ok := bytes.Cut(b, []byte("\r\n\r\n")); ok {
		return len(head) + 4, nil
	}
	return 0, nil
}

// Numbers of SOCKS. Sources: RFC 1928 and 1929.
const (
	socksVersion  = 5
	socksPassword = 2 // the method
	socksIPv4     = 1
	socksName     = 3
	socksIPv6     = 4
)

// whole returns n if b has that many bytes, and otherwise 0.
func whole(b []byte, n int) int {
	if len(b) < n {
		return 0
	}
	return n
}

func socksGreeting(_ *route, b []byte) (int, step) { return len(b), socksRequest }

// socksRequest reads the client's request, or the user and password before it.
func socksRequest(r *route, b []byte) (int, step) {
	if b[0] == socksVersion {
		n, addr := socksAddress(b)
		r.broker = addr
		return n, nil
	}
	if len(b) < 2 || len(b) < 3+int(b[1]) {
		return 0, nil
	}
	return whole(b, 3+int(b[1])+int(b[2+int(b[1])])), socksRequest
}

func socksMethod(_ *route, b []byte) (int, step) {
	if len(b) >= 2 && b[1] == socksPassword {
		return whole(b, 4), socksResponse // with the result of the authentication
	}
	return whole(b, 2), socksResponse
}

func socksResponse(_ *route, b []byte) (int, step) {
	n, _ := socksAddress(b)
	return n, nil
}

// socksAddress reads a request or a response, which end with an address.
func socksAddress(b []byte) (n int, addr netip.AddrPort) {
	if len(b) < 5 {
		return 0, addr
	}
	switch b[3] {
	case socksIPv4:
		n = whole(b, 4+4+2)
	case socksIPv6:
		n = whole(b, 4+16+2)
	case socksName:
		return whole(b, 5+int(b[4])+2), addr
	default:
		return -1, addr
	}
	if n > 0 {
		addr = addrPort(b[4:n-2], b[n-2:])
	}
	return n, addr
}
