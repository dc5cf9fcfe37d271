package row

import (
	"cmp"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/prose/near"
)

// Row is an exchange. The tag expr is the name of a field in filters and in JSON; see Fields.
type Row struct {
	Number      int       `expr:"number"`
	At          time.Time `expr:"time"`
	Conn        int       `expr:"connection"`
	Client      string    // the client id, or the address if there is none
	Clients     Names     `expr:"client"` // the address, and the client id if there is one
	ClientAddr  string
	ClientID    string `expr:"clientId"`
	Software    string `expr:"software"`
	User        string `expr:"user"`
	Host        string `expr:"host"`
	Broker      string // the name, or the address if that is unknown
	Brokers     Names  `expr:"broker"` // the address, and the name if it is known
	BrokerAddr  string
	Node        string `expr:"node"`
	API         string `expr:"api"`
	Key         int    `expr:"apiKey"`
	Version     int    `expr:"version"`
	Correlation int    `expr:"correlationId"`

	Topic       Names  `expr:"topics"`
	Partition   Ints   `expr:"partitions"`
	Group       Names  `expr:"groups"`
	Transaction Names  `expr:"transactions"`
	Detail      Names  `expr:"details"`
	Records     int    `expr:"records"`
	Batches     int    `expr:"batches"`
	BatchBytes  int    `expr:"batchBytes"`
	Codec       string `expr:"compression"`

	Sent     int           `expr:"requestBytes"`
	Received int           `expr:"responseBytes"`
	Missing  int           `expr:"missingBytes"`
	Time     time.Duration `expr:"durationMs"` // 0 if one of the messages is missing
	Service  time.Duration `expr:"serviceMs"`
	Transfer time.Duration `expr:"transferMs"`
	Waited   time.Duration `expr:"waitedMs"`
	Throttle time.Duration `expr:"throttleMs"`
	Wait     string        `expr:"wait"`
	Error    Names         `expr:"errors"`
	Outcome  string        `expr:"outcome"`
	Comment  string        `expr:"comment"`
	Inferred Names         `expr:"inferred"`
}

// NoKey is the Key of rows that are not requests: SASL tokens and encrypted connections.
const NoKey = -1

// Names are the values of a field that can have several.
type Names []string

// Ints are like Names for numbers.
type Ints []int

// Field describes a field of a Row.
type Field struct {
	Name  string
	Type  string // text, number, duration, time, or the plural for a field with several values
	About string
}

// Fields returns the fields of a Row.
func Fields() []Field { return fields }

var fields = []Field{
	{"number", "number", "number of the exchange in the capture"},
	{"time", "time", "first byte of the request; compared with a duration, it is durationMs"},
	{"client", "texts", "address and port of the client; filters also compare its id"},
	{"broker", "texts", "address and port of the broker; filters also compare its name"},
	{"connection", "number", "number of the connection"},
	{"api", "text", "name of the API, such as Fetch"},
	{"apiKey", "number", "key of the API"},
	{"version", "number", "version of the request"},
	{"correlationId", "number", "correlation id"},
	{"clientId", "text", "client id"},
	{"requestBytes", "number", "size of the request"},
	{"responseBytes", "number", "size of the response"},
	{"missingBytes", "number", "bytes of both messages that were not captured"},
	{"durationMs", "duration", "from the last byte of the request to the first of the response"},
	{"serviceMs", "duration", "like durationMs, without waiting for earlier requests of the connection"},
	{"waitedMs", "duration", "the part of it in which the broker waited on purpose"},
	{"wait", "text", "what it waited for"},
	{"transferMs", "duration", "from the first to the last byte, of both messages together"},
	{"throttleMs", "duration", "how long the broker delays the client because of a quota"},
	{"errors", "texts", "names of the errors in the response"},
	{"topics", "texts", "topics, by name or else by id"},
	{"partitions", "numbers", "indexes of partitions"},
	{"groups", "texts", "consumer groups"},
	{"transactions", "texts", "transactional ids"},
	{"details", "texts", "other names, such as a resource, a SASL mechanism or the reason for joining a group"},
	{"records", "number", "number of records in both messages"},
	{"batches", "number", "number of record batches in both messages"},
	{"batchBytes", "number", "size of these batches"},
	{"compression", "text", "compression of the first batch of records"},
	{"node", "text", "name and port of the broker, if clients learned it from Metadata"},
	{"host", "text", "address of the client without the port"},
	{"user", "text", "name that the client authenticated with"},
	{"software", "text", "library of the client, which it sends in ApiVersions"},
	{"outcome", "text", "answered, no response expected, lost or open"},
	{"comment", "text", "remarks in the capture file, and faults that kscope proxy has injected"},
	{"inferred", "texts", "names of the fields whose values other exchanges show, not this one"},
}

// Singular returns the other name of a field with several values: topic for topics. It is ""
// if there is none.
func (f *Field) Singular() string {
	if name, ok := strings.CutSuffix(f.Name, "s"); ok && strings.HasSuffix(f.Type, "s") {
		return name
	}
	return ""
}

// canonical returns the name of a field that is known by its singular.
func canonical(name string) string {
	for i := range fields {
		if name != "" && fields[i].Singular() == name {
			return fields[i].Name
		}
	}
	return name
}

// Suggest returns a hint for an unknown field, or "" if none of the names is similar.
func Suggest(name string, among []Field) string {
	var names []string
	for i := range among {
		names = append(names, cmp.Or(among[i].Singular(), among[i].Name))
	}
	return near.Hint(near.Some(name, names, 1)...)
}
