package table

import (
	"net/netip"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

// maxAddresses bounds the memory of an interval.
const maxAddresses = 100_000

// filler converts exchanges to the rows of a buffer.
type filler struct {
	kind     kind // of the last exchange
	sharer   row.Sharer
	ips      map[netip.Addr]string
	lastIP   netip.Addr
	lastText string
}

// add adds an exchange.
func (f *filler) add(b *buffer, r *traffic.Event) {
	conn, k := r.Exchange.Conn, &f.kind // all are filled in place, because copying them takes as long
	k.weight, k.missing, k.throttle, k.rebalance = r.Weight, int64(r.Missing), r.Throttle.Microseconds(), 0
	k.brokerIP, k.brokerPort, k.clientIP, k.clientPort = f.ip(conn.Broker), int32(conn.Broker.Port()), r.Host, int32(conn.Client.Port())
	k.clientID, k.software, k.user, k.codec = r.Client, r.Software, r.User, r.Codec
	k.api, k.key, k.version, k.group, k.transaction = r.API, int32(r.Key), int32(r.Version), first(r.Group), first(r.Transaction)
	k.wait, k.error, k.failure, k.outcome, k.undecoded = r.Wait, first(r.Error), first(r.Failure), r.Outcome, r.Undecoded
	if r.Client == r.ClientAddr { // with the port, each connection would be another client
		k.clientID = r.Host
	}
	if r.Rebalance {
		k.rebalance = 1
	}
	e := b.add(k)
	e.correlation, e.time, e.number, e.sent, e.received = int32(r.Correlation), r.At.UnixMicro(), int64(r.Number), int64(r.Sent), int64(r.Received)
	e.records, e.batches, e.recordBytes = int64(r.Records), int64(r.Batches), int64(r.BatchBytes)
	e.latency, e.duration = r.Service.Microseconds(), r.Time.Microseconds()
	shares := f.sharer.Shares(&r.Row, r.AllParts())
	for i := range shares {
		p := &shares[i]
		s := b.addShare(p.Topic)
		s.error, s.partition, s.sent, s.received = p.Error, int32(p.Partition), int64(p.Sent), int64(p.Received)
		s.records, s.batches, s.recordBytes = int64(p.Records), int64(p.Count), int64(p.Bytes)
	}
	for _, a := range r.Message(true).Addresses {
		if len(a.Host) > 0 {
			b.learn(k, e.time, valid(string(a.Host)), a.Port)
		}
	}
}

func first(names row.Names) string {
	if len(names) == 0 {
		return ""
	}
	return names[0]
}

// ip returns the text of an address. There are few brokers.
func (f *filler) ip(a netip.AddrPort) string {
	if a.Addr() == f.lastIP && f.lastText != "" {
		return f.lastText
	}
	text, ok := f.ips[a.Addr()]
	if !ok {
		if len(f.ips) >= maxAddresses {
			clear(f.ips)
		}
		text = a.Addr().String()
		f.ips[a.Addr()] = text
	}
	f.lastIP, f.lastText = a.Addr(), text
	return text
}

func newFiller(o *Options) filler {
	return filler{kind: kind{cluster: o.Cluster, machine: o.Host}, ips: map[netip.Addr]string{}}
}
