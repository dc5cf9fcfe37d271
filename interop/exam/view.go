package exam

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/interop/lab"
)

// record begins the capture. The result ends it, and returns packets that view must still select from.
func (r *run) record() (collect func() []pcap.Packet) {
	if r.area == healthy {
		r.Watched = r.random.IntN(len(r.nodes))
	}
	checked := func(packets []pcap.Packet, err error) []pcap.Packet {
		r.check(err)
		return packets
	}
	if r.remote {
		return func() []pcap.Packet { return r.link.capture(r.Place == AtClient) }
	}
	r.site.watch(r)
	if r.area != broker || r.Place == AtClient {
		return func() []pcap.Packet { return checked(r.site.collect(r)) }
	}
	whole, err := lab.Record(slices.Concat(ports(r.nodes[0]), ports(r.nodes[1]), ports(r.nodes[2])))
	r.check(err)
	return func() []pcap.Packet {
		checked(r.site.collect(r))
		if whole == nil {
			return nil
		}
		defer whole.Stop()
		return checked(whole.Cut(r.ctx))
	}
}

// connection is a TCP connection in a capture.
type connection struct {
	server netip.AddrPort
	first  []byte // the beginning of its first request, which has the client id
}

// view returns the packets that a capture at the place and in the time of the case has.
func (r *run) view(packets []pcap.Packet) (kept []pcap.Packet) {
	var decoder pcap.Decoder
	open := map[[2]netip.AddrPort]*connection{}
	of := make([]*connection, len(packets))
	for i := range packets {
		var s pcap.Segment
		if !decoder.Decode(&packets[i], &s) {
			continue
		}
		ends := [2]netip.AddrPort{s.Src, s.Dst}
		isRequest := slices.ContainsFunc(r.nodes, func(n *lab.Node) bool { return listensAt(n, s.Dst) })
		if !isRequest {
			ends = [2]netip.AddrPort{s.Dst, s.Src}
		}
		if open[ends] == nil || s.Flags == pcap.SYN && open[ends].first != nil {
			open[ends] = &connection{server: ends[1]}
		}
		of[i] = open[ends]
		if isRequest && len(of[i].first) < 64 {
			of[i].first = append(of[i].first, s.Payload[:min(len(s.Payload), 64)]...)
		}
	}
	for i, p := range packets {
		if of[i] != nil && !p.Time.Before(r.Start) && p.Time.Before(r.End) && r.sees(of[i]) {
			kept = append(kept, p)
		}
	}
	return kept
}

func listensAt(n *lab.Node, addr netip.AddrPort) bool {
	return addr == remoteAddr(n) || addr.Addr().IsLoopback() && slices.Contains(ports(n), fmt.Sprint(addr.Port()))
}

func (r *run) sees(c *connection) bool {
	has := func(role string) bool { return bytes.Contains(c.first, []byte(r.clientID(role))) }
	// Connections without requests cannot be told apart, so they only count if no other run can have made them.
	isFailed := c.first == nil && (r.remote || r.area == broker)
	switch {
	case r.Place == AtOneBroker && !listensAt(r.nodes[r.Watched], c.server):
		return false
	case r.Place == AtClient:
		return isFailed || has(r.role) && !has("admin")
	case r.area == broker:
		return !bytes.Contains(c.first, []byte(examiner))
	}
	return isFailed || has("")
}
