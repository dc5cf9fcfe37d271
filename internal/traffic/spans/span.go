package spans

import (
	"crypto/rand"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/traffic/row"
)

// parent is the context that a record belongs to.
type parent struct{ trace, span string }

// parse reads the value of a header such as 00-<32 digits>-<16 digits>-01. It returns false for
// traces that are not sampled.
func parse(value []byte) (p parent, ok bool) {
	parts := strings.Split(string(value), "-")
	if len(parts) < 4 || len(parts[0]) != 2 || parts[0] == "ff" || len(parts[1]) != 32 || len(parts[2]) != 16 || len(parts[3]) != 2 {
		return p, false
	}
	for _, digits := range parts[:4] {
		if _, err := hex.DecodeString(digits); err != nil {
			return p, false
		}
	}
	flags, _ := strconv.ParseUint(parts[3], 16, 8) // has two digits
	return parent{parts[1], parts[2]}, flags&1 != 0
}

// The types below have the names of OTLP's JSON format.
type (
	span struct {
		TraceID    string      `json:"traceId"`
		SpanID     string      `json:"spanId"`
		Parent     string      `json:"parentSpanId"`
		Name       string      `json:"name"`
		Kind       int         `json:"kind"`
		Start      string      `json:"startTimeUnixNano"`
		End        string      `json:"endTimeUnixNano"`
		Attributes []attribute `json:"attributes"`
		Status     *status     `json:"status,omitempty"`
	}
	attribute struct {
		Key   string            `json:"key"`
		Value map[string]string `json:"value"`
	}
	status struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
	}
	scopeSpans struct {
		Scope map[string]string `json:"scope"`
		Spans []span            `json:"spans"`
	}
	resourceSpans struct {
		Resource map[string][]attribute `json:"resource"`
		Scopes   []scopeSpans           `json:"scopeSpans"`
	}
	request struct {
		Resources []resourceSpans `json:"resourceSpans"`
	}
)

// Numbers in OTLP.
const (
	kindClient  = 3
	statusError = 2
)

func text(key, value string) attribute {
	return attribute{key, map[string]string{"stringValue": value}}
}

func number(key string, value int) attribute {
	return attribute{key, map[string]string{"intValue": strconv.Itoa(value)}}
}

// newSpan returns the span of an exchange. Its names and attributes are those of OpenTelemetry's
// conventions for Kafka.
func newSpan(c parent, r *row.Row, topic string, response bool, end time.Time) span {
	var id [8]byte
	_, _ = rand.Read(id[:]) // never fails
	operation := "send"
	if response {
		operation = "poll"
	}
	s := span{
		TraceID: c.trace, SpanID: hex.EncodeToString(id[:]), Parent: c.span, Name: strings.TrimSpace(operation + " " + topic), Kind: kindClient,
		Start: strconv.FormatInt(r.At.UnixNano(), 10), End: strconv.FormatInt(end.UnixNano(), 10),
		Attributes: []attribute{
			text("messaging.system", "kafka"), text("messaging.operation.name", operation), text("messaging.destination.name", topic),
			text("messaging.client.id", r.Client), text("server.address", r.Broker), number("messaging.batch.message_count", r.Records),
			text("kafka.api", r.API), number("kafka.request.size", r.Sent), number("kafka.response.size", r.Received),
		},
	}
	if len(r.Error) > 0 {
		s.Status = &status{statusError, r.Error[0]}
		s.Attributes = append(s.Attributes, text("error.type", r.Error[0]))
	}
	return s
}

func requestOf(spans []span) request {
	return request{[]resourceSpans{{
		Resource: map[string][]attribute{"attributes": {text("service.name", "kscope")}},
		Scopes:   []scopeSpans{{Scope: map[string]string{"name": "kscope"}, Spans: spans}},
	}}}
}
