package resolution

import (
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture/pcap"
)

// Move is a change of the machine that has an IPv4 address.
type Move struct {
	At       time.Time // zero if there is none
	From, To net.HardwareAddr
}

// Move returns the first move of an address.
func (a *Account) Move(addr netip.Addr) Move { return a.moves[addr] }

// claim adds the sender of an ARP packet.
func (a *Account) claim(c *pcap.Control) {
	machine, addr := c.Payload[8:14], netip.AddrFrom4([4]byte(c.Payload[14:]))
	switch m, isKnown := a.moves[addr]; {
	case !isKnown && len(a.moves) < maxLookups:
		a.moves[addr] = Move{From: slices.Clone(machine)}
	case isKnown && m.To == nil && !slices.Equal(m.From, machine):
		a.moves[addr] = Move{c.Time, m.From, slices.Clone(machine)}
	}
}
