package row

import (
	"encoding/json"
	"strconv"
	"time"
)

// AppendJSON appends the fields of r as members of a JSON object without the braces.
// Durations are in milliseconds, and null if a message is missing. Fields that most exchanges
// lack, such as groups, are omitted if they are empty.
func (r *Row) AppendJSON(dst []byte) []byte {
	o := object{dst, len(dst)}
	o.number("number", r.Number)
	o.dst = append(r.At.UTC().AppendFormat(append(o.key("time"), '"'), time.RFC3339Nano), '"')
	o.text("client", r.ClientAddr)
	o.text("broker", r.BrokerAddr)
	o.number("connection", r.Conn)
	if isRequest := r.API != "" && r.Key != NoKey; isRequest {
		o.text("api", r.API)
		o.number("apiKey", r.Key)
		o.number("version", r.Version)
		o.number("correlationId", r.Correlation)
	} else {
		o.optional("api", r.API, "null")
		o.dst = append(o.key("apiKey"), `null,"version":null,"correlationId":null`...)
	}
	o.text("clientId", r.ClientID)
	o.number("requestBytes", r.Sent)
	o.number("responseBytes", r.Received)
	if r.Received == 0 || r.Sent == 0 {
		o.dst = append(o.key("durationMs"), "null"...)
	} else {
		o.duration("durationMs", r.Time)
	}
	o.duration("waitedMs", r.Waited)
	o.names("errors", r.Error)
	o.names("topics", r.Topic)
	o.text("outcome", r.Outcome)
	o.names("inferred", r.Inferred)
	r.appendOptional(&o)
	return o.dst
}

// appendOptional appends the fields that are omitted if they are empty.
func (r *Row) appendOptional(o *object) {
	if len(r.Partition) > 0 {
		b := append(o.key("partitions"), '[')
		for i, p := range r.Partition {
			if i > 0 {
				b = append(b, ',')
			}
			b = strconv.AppendInt(b, int64(p), 10)
		}
		o.dst = append(b, ']')
	}
	for _, f := range []struct {
		name   string
		values Names
	}{{"groups", r.Group}, {"transactions", r.Transaction}, {"details", r.Detail}} {
		if len(f.values) > 0 {
			o.names(f.name, f.values)
		}
	}
	for _, f := range []struct {
		name  string
		value int
	}{{"records", r.Records}, {"batches", r.Batches}, {"batchBytes", r.BatchBytes}, {"missingBytes", r.Missing}} {
		if f.value != 0 {
			o.number(f.name, f.value)
		}
	}
	o.optional("compression", r.Codec, "")
	if r.Service != 0 {
		o.duration("serviceMs", r.Service)
	}
	if r.Transfer != 0 {
		o.duration("transferMs", r.Transfer)
	}
	if r.Throttle != 0 {
		o.duration("throttleMs", r.Throttle)
	}
	o.optional("wait", r.Wait, "")
	o.optional("comment", r.Comment, "")
	o.optional("node", r.Node, "")
	o.optional("host", r.Host, "")
	o.optional("user", r.User, "")
	o.optional("software", r.Software, "")
}

// object is a JSON object that is being written.
type object struct {
	dst   []byte
	start int
}

func (o *object) key(name string) []byte {
	if len(o.dst) > o.start {
		o.dst = append(o.dst, ',')
	}
	return append(append(append(o.dst, '"'), name...), '"', ':')
}

func (o *object) number(name string, n int) {
	o.dst = strconv.AppendInt(o.key(name), int64(n), 10)
}

func (o *object) duration(name string, d time.Duration) {
	o.dst = strconv.AppendFloat(o.key(name), float64(d)/float64(time.Millisecond), 'f', -1, 64)
}

func (o *object) text(name, s string) { o.dst = appendText(o.key(name), s) }

// optional is like text. If s is empty, it appends other instead, or nothing if that is empty
// too.
func (o *object) optional(name, s, other string) {
	if s != "" {
		o.text(name, s)
	} else if other != "" {
		o.dst = append(o.key(name), other...)
	}
}

func (o *object) names(name string, list Names) {
	b := append(o.key(name), '[')
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendText(b, s)
	}
	o.dst = append(b, ']')
}

// appendText appends a JSON string. Most texts need no escapes.
func appendText(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= 0x7f {
			b, _ := json.Marshal(s) // a string has no error
			return append(dst, b...)
		}
	}
	return append(append(append(dst, '"'), s...), '"')
}
