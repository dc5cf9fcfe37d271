package table

import (
	"net/netip"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/traffic/row"
)

// Limits on the memory of an interval and of a single exchange.
const (
	maxAddresses  = 100_000
	maxPartitions = 10_000
)

// filler converts exchanges to the rows of a buffer.
type filler struct {
	cluster string
	rows    *row.Reader
	parts   []row.Part
	at      map[place]int
	ips     map[netip.Addr]string
}

// place is a partition of a topic.
type place struct {
	topic     string
	partition int
}

// add adds the exchange that the filler's row.Reader has read last, and its row.
func (f *filler) add(b *buffer, r *row.Row, x *capture.Exchange, weight int64) {
	o := Origin{
		Time: r.At.UnixMicro(), Cluster: f.cluster,
		BrokerIP: f.ip(x.Conn.Broker), BrokerPort: int32(x.Conn.Broker.Port()), ClientIP: r.Host, ClientPort: int32(x.Conn.Client.Port()),
		Correlation: int32(r.Correlation), ClientID: r.Client, Software: r.Software, User: r.User,
		API: r.API, Key: int32(r.Key), Version: int32(r.Version), Group: first(r.Group), Weight: weight,
	}
	if r.Client == r.ClientAddr { // with the port, each connection would be another client
		o.ClientID = r.Host
	}
	b.exchanges = append(b.exchanges, Exchange{
		Origin: o, Transaction: first(r.Transaction), Sent: int64(r.Sent), Received: int64(r.Received), Missing: int64(r.Missing),
		Records: int64(r.Records), Batches: int64(r.Batches), RecordBytes: int64(r.BatchBytes), Codec: r.Codec, Latency: r.Time.Microseconds(),
		Throttle: r.Throttle.Microseconds(), Wait: r.Wait, Error: first(r.Error), Outcome: r.Outcome,
	})
	f.partitions(b, r, &o)
	for _, a := range f.rows.Message(true).Addresses {
		if len(a.Host) > 0 {
			b.learn(&o, string(a.Host), a.Port)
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
	text, ok := f.ips[a.Addr()]
	if !ok {
		if len(f.ips) >= maxAddresses {
			clear(f.ips)
		}
		text = a.Addr().String()
		f.ips[a.Addr()] = text
	}
	return text
}

// partitions adds a row for each partition. A Fetch can list thousands of partitions, most of
// which have no new records. If there are records, or if the broker waited for some, only
// partitions with records or errors have a row.
func (f *filler) partitions(b *buffer, r *row.Row, o *Origin) {
	f.parts = f.rows.Parts(f.parts[:0])
	begin := len(b.partitions)
	clear(f.at)
	for i := range f.parts {
		p := &f.parts[i]
		if p.Count == 0 && p.Error == "" && (r.Batches > 0 || r.Wait != "") {
			continue
		}
		at, ok := f.at[place{p.Topic, p.Partition}]
		if !ok {
			if at = len(b.partitions); at-begin == maxPartitions {
				break
			}
			b.partitions = append(b.partitions, Partition{Origin: *o, Topic: p.Topic, Partition: int32(p.Partition)})
			if len(r.Error) > 0 { // the response also has parts, for the same partitions
				f.at[place{p.Topic, p.Partition}] = at
			}
		}
		b.partitions[at].fill(p)
	}
	share(b.partitions[begin:], r)
}

// share divides the bytes of both messages that are not records among the partitions.
func share(parts []Partition, r *row.Row) {
	sent, received := int64(r.Sent), int64(r.Received)
	for i := range parts {
		sent, received = sent-parts[i].Sent, received-parts[i].Received
	}
	n := int64(len(parts))
	for i := range parts {
		parts[i].Sent += max(sent, 0) / n
		parts[i].Received += max(received, 0) / n
	}
}

// fill adds what a message says about the partition.
func (p *Partition) fill(part *row.Part) {
	p.Records += int64(part.Records)
	p.Batches += int64(part.Count)
	p.RecordBytes += int64(part.Bytes)
	if part.Response {
		p.Received += int64(part.Bytes)
	} else {
		p.Sent += int64(part.Bytes)
	}
	if part.Error != "" {
		p.Error = part.Error
	}
}

func newFiller(cluster string, rows *row.Reader) filler {
	return filler{cluster: cluster, rows: rows, at: map[place]int{}, ips: map[netip.Addr]string{}}
}
