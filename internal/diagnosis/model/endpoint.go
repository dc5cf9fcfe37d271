package model

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/kscope/kscope/capture"
)

// endpointKey has a name only for a broker behind a router, which selects brokers by the name in the TLS handshake.
type endpointKey struct {
	addr netip.AddrPort
	name string
}

func (c *Cluster) endpoint(addr netip.AddrPort, name string) *Endpoint {
	e, added := c.endpoints.At(endpointKey{addr, name}, len(name))
	if added {
		e.Addr, e.Name, e.Routed = addr, name, name != ""
	}
	return e
}

// dialedName returns the host and port that the client of a connection has asked for, or "" without TLS.
func dialedName(info *capture.Conn) string {
	if info.TLS == nil {
		return ""
	}
	host := cmp.Or(info.TLS.ServerName, info.Broker.Addr().String()) // clients send no name for an IP address
	return net.JoinHostPort(host, strconv.Itoa(int(info.Broker.Port())))
}

// endpointOf returns the endpoint of a connection. An address is shared from the time at which the advertised
// names of two brokers have led to it.
func (c *Cluster) endpointOf(info *capture.Conn) *Endpoint {
	e, name := c.endpoint(info.Broker, ""), dialedName(info)
	if name == "" {
		return e
	}
	e.UsesTLS = true
	if !e.Shared && name != e.advertised {
		c.compareNames(e, name)
	}
	if e.Shared {
		return c.endpoint(info.Broker, name)
	}
	return e
}

// compareNames notes a name that has led to an endpoint.
func (c *Cluster) compareNames(e *Endpoint, name string) {
	if c.nodes.Len() > maxBrokers {
		return
	}
	nodes := c.nodes.Values()
	i := slices.IndexFunc(nodes, func(n *Node) bool { return slices.Contains(n.Addrs, name) })
	switch {
	case i < 0: // it is only for bootstrapping
	case e.advertised == "":
		c.name(&e.advertised, name)
	case !slices.Contains(nodes[i].Addrs, e.advertised):
		e.Shared, e.Name, e.Node = true, "", nil
	}
}

// Subject returns the address of an endpoint, or its name if other brokers have the same address.
func (e *Endpoint) Subject() string {
	if e.Routed {
		return e.Name
	}
	return e.Addr.String()
}

// Membership is the clusters that an endpoint has responded for.
type Membership struct {
	// Cluster is the id in its last Metadata, and Former the one before the last of its Switches.
	Cluster, Former string
	Switches        Evidence
	Alternates      bool // it has gone back to the former one
}

// answersFor adds the id of a cluster in a response of an endpoint.
func (c *Cluster) answersFor(e *Endpoint, id string, s Seen) {
	if e.Cluster != "" && e.Cluster != id {
		e.Switches.Add(s, 1)
		e.Alternates, e.Former = e.Alternates || id == e.Former, e.Cluster
	}
	c.name(&e.Cluster, id)
}
