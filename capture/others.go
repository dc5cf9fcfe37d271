package capture

import (
	"maps"
	"net/netip"
)

// Others is a kind of connections in which no request was found.
type Others struct {
	Port   uint16 // of the server; 0 for all further ports if there are very many
	Broker bool   // a broker in the capture has this port, or it is a usual port of Kafka
	Cause  Cause
}

// Cause is the reason why no request was found in a connection.
type Cause string

// The causes.
const (
	OtherProtocol Cause = "other protocol" // the first bytes are no request
	LateStart     Cause = "late start"     // the beginning was not captured, and no request followed
	LateTLS       Cause = "late TLS"       // the connection uses TLS, and its handshake was not captured
	OnlyResponses Cause = "only responses" // the capture has no packet of the client
)

// maxOthers bounds the kinds of connections that are counted separately.
const maxOthers = 1 << 10

// Unrecognized returns the numbers of the connections in Stats.Unrecognized.
func (a *Assembler) Unrecognized() map[Others]int64 { return maps.Clone(a.others) }

// IsForeign reports whether the open connection between two addresses has shown another protocol than
// Kafka's, so that its further bytes have no effect.
func (a *Assembler) IsForeign(x, y netip.AddrPort) bool {
	if x.Compare(y) > 0 {
		x, y = y, x
	}
	f := a.flows[flowKey{x, y}]
	if f == nil {
		return false
	}
	switch out := f.out.(type) {
	case *conn:
		return out.state == foreign
	case *encrypted:
		return out.conn.state == foreign
	}
	return false
}

// isBroker reports whether an address has received Kafka's requests, or has a port of the kind that
// brokers usually have: 9092 to 9094, also after other digits.
func (a *Assembler) isBroker(addr netip.AddrPort) bool {
	port := addr.Port()
	_, ok := a.brokers.get(addr)
	return ok || port < 30000 && port%10000 >= 9092 && port%10000 <= 9094
}

// look is what the first captured bytes of a stream look like.
type look uint8

const (
	unseen look = iota
	anything
	aFrame
	aRecord // of TLS
)

func lookOf(b []byte) look {
	if len(b) > 5 && b[0] == 23 && b[1] == 3 && b[2] <= 3 {
		return aRecord
	}
	if _, ok := correlation(b); ok {
		return aFrame
	}
	return anything
}

// countOther counts a connection that ends without having been accepted as Kafka's.
func (c *conn) countOther() {
	a, f := c.assembler, c.flow
	if c.info != nil && !c.info.TLS.Decrypted {
		if c.info.TLS.Failure() != nil {
			a.Stats.FailedTLS++
		} else {
			a.Stats.Encrypted++
		}
		return
	}
	if _, ok := f.refused(); ok && f.failed {
		a.Stats.Unopened++
		return
	}
	client := c.guessClient()
	server := &f.ends[client.other()]
	kind := Others{Port: server.addr.Port(), Broker: a.isBroker(server.addr), Cause: c.cause(client)}
	if kind.Broker && f.ends[client].syn && server.syn {
		c.describe(client)
		c.info.Unrecognized = true
	}
	if f.ends[0].sent+f.ends[1].sent == 0 {
		a.Stats.Empty++
		return
	}
	if len(a.others) >= maxOthers && a.others[kind] == 0 {
		kind.Port = 0
	}
	a.Stats.Unrecognized++
	a.others[kind]++
}

func (c *conn) cause(client side) Cause {
	e := &c.flow.ends[client]
	switch {
	case c.state == foreign:
		return OtherProtocol
	case c.streams[0].look == aRecord || c.streams[1].look == aRecord:
		return LateTLS
	case !e.seen && e.missed && c.streams[client.other()].look == aFrame:
		return OnlyResponses
	case e.syn && c.lost == 0:
		return OtherProtocol
	}
	return LateStart
}

// countKafka counts what is special about a Kafka connection that ends.
func (c *conn) countKafka() {
	s := &c.assembler.Stats
	s.Unused += c.unused + c.flow.early
	if c.info.OneWay {
		s.OneWay++
	}
	if t := c.info.TLS; t != nil && t.LacksSecret != [2]bool{} {
		s.HalfSecret++
	}
	if c.relay.forwarded() {
		s.Forwarded++
	}
}
