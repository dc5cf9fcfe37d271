package table

import (
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

// Saved is an exchange in a table. It lacks some fields, such as Detail and Conn. In version 1 of the
// format, its Number is 0.
type Saved struct {
	traffic.Event

	catalog        *catalog.Catalog
	client, broker addresses
	hasParts       bool // their columns are read
	parts          []row.Part
	codecName      string
	codec          record.Codec // with that name
}

// fill sets the row to that of an exchange, without its partitions.
func (s *Saved) fill(x *exchanges, i, version int) {
	s.Weight, s.Number, s.At = x.weight[i], int(x.number[i]), time.UnixMicro(x.time[i])
	s.Client, s.ClientID, s.Software, s.User, s.Host = x.clientID[i], x.clientID[i], x.software[i], x.user[i], x.clientIP[i]
	if s.client.wanted {
		s.ClientAddr = s.client.text(s.Host, x.clientPort[i])
		s.Clients = append(s.Clients[:0], s.ClientAddr, s.ClientID)
	}
	if s.broker.wanted {
		s.BrokerAddr = s.broker.text(x.brokerIP[i], x.brokerPort[i])
		s.Broker, s.Brokers = s.BrokerAddr, append(s.Brokers[:0], s.BrokerAddr)
	}
	s.API, s.Key, s.Version, s.Correlation = x.api[i], int(x.key[i]), int(x.version[i]), int(x.correlation[i])
	s.Topic, s.Partition, s.parts = s.Topic[:0], s.Partition[:0], s.parts[:0]
	s.Group, s.Transaction, s.Error = some(s.Group, x.group[i]), some(s.Transaction, x.transaction[i]), some(s.Error, x.error[i])
	s.Records, s.Batches, s.BatchBytes, s.Codec = int(x.records[i]), int(x.batches[i]), int(x.recordBytes[i]), x.codec[i]
	s.Sent, s.Received, s.Missing = int(x.sent[i]), int(x.received[i]), int(x.missing[i])
	s.Time, s.Service, s.Throttle = microseconds(x.duration[i]), microseconds(x.latency[i]), microseconds(x.throttle[i])
	s.Wait, s.Waited, s.Rebalance, s.Outcome, s.Undecoded = x.wait[i], 0, x.rebalance[i] != 0, x.outcome[i], x.undecoded[i]
	if s.addError(x.failure[i]); s.Wait != "" {
		s.Waited = s.Service
	}
	if version == 1 { // its latency includes the wait behind earlier requests
		s.Time = s.Service
	}
}

func microseconds(n int64) time.Duration { return time.Duration(n) * time.Microsecond }

// some returns a list with a name, unless it is empty.
func some(dst row.Names, name string) row.Names {
	if name == "" {
		return dst[:0]
	}
	return append(dst[:0], name)
}

// addError adds the name of an error to the row, unless it is empty or there already.
func (s *Saved) addError(name string) {
	if name != "" && !slices.Contains(s.Error, name) {
		s.Error = append(s.Error, name)
	}
}

func (s *Saved) addPart(p *partitions, i int) {
	if n := len(s.Topic); n == 0 || s.Topic[n-1] != p.topic[i] {
		s.Topic = append(s.Topic, p.topic[i])
	}
	if p.index[i] != row.NoPartition {
		s.Partition = append(s.Partition, int(p.index[i]))
	}
	if s.addError(p.error[i]); !s.hasParts {
		return
	}
	s.parts = append(s.parts, row.Part{})
	part := &s.parts[len(s.parts)-1]
	part.Topic, part.Partition, part.Error, part.Response = p.topic[i], int(p.index[i]), p.error[i], s.API != "Produce"
	part.Count, part.Records, part.Bytes = int(p.batches[i]), int(p.records[i]), int(p.recordBytes[i])
	if s.Codec != s.codecName {
		s.codecName, s.codec = s.Codec, codecOf(s.Codec)
	}
	part.First.Codec = s.codec
}

// codecOf returns the compression with a name, or none.
func codecOf(name string) record.Codec {
	for codec := record.None; codec.Known(); codec++ {
		if codec.String() == name {
			return codec
		}
	}
	return record.None
}

// complete sets the fields that depend on all partitions.
func (s *Saved) complete() {
	if s.Failure = s.Failure[:0]; len(s.Error) > 0 {
		s.Failure = row.Failures(s.Failure, s.catalog, &s.Row)
	}
	s.SetParts(s.parts)
}

func address(ip string, port int64) string { return net.JoinHostPort(ip, strconv.FormatInt(port, 10)) }

// endpoint is an end of a connection.
type endpoint struct {
	ip   string
	port int64
}

// addresses keeps the texts of endpoints, because each has many rows.
type addresses struct {
	wanted   bool // their columns are read
	last     endpoint
	lastText string
	texts    map[endpoint]string
}

func (a *addresses) text(ip string, port int64) string {
	if e := (endpoint{ip, port}); e != a.last || a.lastText == "" {
		if a.last, a.lastText = e, a.texts[e]; a.lastText == "" {
			if a.texts == nil || len(a.texts) == maxAddresses {
				a.texts = map[endpoint]string{}
			}
			a.lastText = address(ip, port)
			a.texts[e] = a.lastText
		}
	}
	return a.lastText
}
