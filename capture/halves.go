package capture

import (
	"net/netip"

	"github.com/kscope/kscope/capture/pcap"
)

// A bridge that translates addresses, as those of Kubernetes and Docker do, can show one direction of a
// connection before the translation and the other one after it. This file joins such halves.

// halfWindow is how far the numbers of a segment can be from those of the other direction.
const halfWindow = 1 << 16

// join makes a connection that a segment has just opened the half of another one, if it is.
func (a *Assembler) join(f *flow, s side, p *pcap.Segment) {
	if p.Flags&pcap.ACK != 0 && (a.joinAt(p.Dst, f, s, p) || a.joinAt(p.Src, f, s, p)) {
		return
	}
	a.copies.halves.set(p.Src, f)
	if p.Flags&pcap.ACK != 0 { // it can be from the server
		a.copies.halves.set(p.Dst, f)
	}
}

// joinAt is join for the last connection with an address that is the same in both directions.
func (a *Assembler) joinAt(addr netip.AddrPort, f *flow, s side, p *pcap.Segment) bool {
	g, ok := a.copies.halves.get(addr)
	if !ok || g.out == nil || g.origin != p.Origin || g.original != nil {
		return false
	}
	for silent := range side(2) {
		from, to := &g.ends[silent], &g.ends[silent.other()]
		isOpposite := from.addr == p.Src || to.addr == p.Dst
		if isOpposite && !from.seen && to.isAnsweredBy(p, from) {
			a.Stats.Connections--
			f.original, f.flip, f.marked, g.half = g, silent^s, maxMarked, f
			f.ends[s].seen = true
			return true
		}
	}
	return false
}

// isAnsweredBy reports whether a segment fits the numbers of an end whose peer has no packets so far.
func (e *end) isAnsweredBy(p *pcap.Segment, peer *end) bool {
	if !e.known || !isRandom(p.Seq) || !isRandom(p.Ack) {
		return false
	}
	if p.Flags&pcap.SYN != 0 {
		return e.syn && p.Ack == e.initial+1
	}
	isNear := func(a, b uint32) bool { return a-b+halfWindow <= 2*halfWindow }
	return isNear(p.Ack, e.next) && isNear(p.Seq, peer.acked)
}

// refusedBy returns the connection whose SYN a reset from another address responds to, and the side of its server, or nil.
func (a *Assembler) refusedBy(p *pcap.Segment) (*flow, side) {
	f, ok := a.copies.halves.get(p.Dst)
	if !ok || f.out == nil || f.origin != p.Origin || p.Flags&pcap.ACK == 0 {
		return nil, 0
	}
	for server := range side(2) {
		client := &f.ends[server.other()]
		isResponse := client.syn && p.Ack == client.initial+1 && isRandom(p.Ack)
		if isResponse && client.addr == p.Dst && !f.ends[server].seen {
			return f, server
		}
	}
	return nil, 0
}

// whole returns the connection for a segment of a half, and its side there. A client that resets the half has not taken
// it for the response to its SYN, so the translation is a fault, and both are separate again.
func (a *Assembler) whole(f *flow, s side, p *pcap.Segment) (*flow, side) {
	g := f.original
	f.last = p.Time
	server := &g.ends[s.other()^f.flip]
	if p.Flags&pcap.RST == 0 || f.ends[s].seen || server.begun {
		return g, s ^ f.flip
	}
	a.Stats.Connections++
	*server = end{addr: server.addr}
	g.acceptedAt, g.half, f.original = 0, nil, nil
	return f, s
}
