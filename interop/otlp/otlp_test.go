package otlp

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/pdata/ptrace/ptraceotlp"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic/spans"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

const (
	trace    = "4bf92f3577b34da6a3ce929d0e0e4736"
	producer = "00f067aa0ba902b7"
	traced   = `{"value":"YQ==","headers":[{"key":"traceparent","valueText":"00-` + trace + "-" + producer + `-01"},{"key":"tracestate","valueText":"a=b"}]}`
	one      = `"records":[{"records":[` + traced + `]}]`
	two      = `"records":[{"records":[` + traced + `,{"value":"Yg=="}]}]`
)

// collector keeps a line for each span, and reports one span of each request as rejected.
type collector struct {
	t     *testing.T
	lines []string
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request, response := ptraceotlp.NewExportRequest(), ptraceotlp.NewExportResponse()
	response.PartialSuccess().SetRejectedSpans(1)
	response.PartialSuccess().SetErrorMessage("too old")
	read, write := request.UnmarshalJSON, response.MarshalJSON
	if r.Header.Get("Content-Type") == "application/x-protobuf" {
		read, write = request.UnmarshalProto, response.MarshalProto
	}
	in := io.Reader(r.Body)
	if r.Header.Get("Content-Encoding") == "gzip" {
		in, _ = gzip.NewReader(in)
	}
	body, _ := io.ReadAll(in)
	if err := read(body); err != nil {
		c.t.Errorf("%v in %q", err, body)
		return
	}
	resource := request.Traces().ResourceSpans().At(0)
	service, _ := resource.Resource().Attributes().Get("service.name")
	for _, s := range resource.ScopeSpans().At(0).Spans().All() {
		c.lines = append(c.lines, service.AsString()+": "+c.describe(s))
	}
	text, _ := write()
	w.Header().Set("Content-Type", r.Header.Get("Content-Type"))
	w.Write(text)
}

func (c *collector) describe(s ptrace.Span) string {
	if s.TraceID().String() != trace || s.ParentSpanID().String() != producer || s.SpanID().IsEmpty() || s.TraceState().AsRaw() != "a=b" ||
		s.Links().Len() != 1 || s.Links().At(0).SpanID().String() != producer || s.Kind() != ptrace.SpanKindClient {
		c.t.Errorf("%s has the wrong context", s.Name())
	}
	if s.StartTimestamp().AsTime().Year() < 2000 || s.EndTimestamp() < s.StartTimestamp() || s.EndTimestamp()-s.StartTimestamp() > 1e9 {
		c.t.Errorf("%s lasts from %v to %v", s.Name(), s.StartTimestamp(), s.EndTimestamp())
	}
	a := s.Attributes().AsRaw()
	return fmt.Sprintf("%s/%v %v %#v at %v %#v, %v %v", s.Name(), a["messaging.destination.partition.id"], a["messaging.operation.type"],
		a["messaging.batch.message_count"], a["server.address"], a["server.port"], s.Status().Code(), a["error.type"])
}

func TestCollectorReadsSpans(t *testing.T) {
	codec, r := message.New(catalog.Builtin(), ""), &synth.Recorder{}
	app := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	app.Call("Produce", 9, `{"acks":1,"topicData":[{"name":"orders","partitionData":[{"index":0,`+one+`},{"index":1,`+two+`}]}]}`,
		`{"responses":[{"name":"orders","partitionResponses":[{"index":0},{"index":1,"errorCode":6}]}]}`)
	app.Call("Fetch", 12, `{"topics":[{"topic":"orders","partitions":[{"partition":1}]}]}`,
		`{"responses":[{"topic":"orders","partitions":[{"partitionIndex":1,`+two+`}]}]}`)
	app.Request("Produce", 9, `{"acks":0,"topicData":[{"name":"clicks","partitionData":[{"index":7,`+one+`}]}]}`)
	want := []string{
		"tap: send orders/0 send 1 at 10.0.0.9 9092, Unset <nil>",
		"tap: send orders/1 send 2 at 10.0.0.9 9092, Error NOT_LEADER_OR_FOLLOWER",
		"tap: poll orders/1 receive 2 at 10.0.0.9 9092, Unset <nil>",
		"tap: send clicks/7 send 1 at 10.0.0.9 9092, Unset <nil>",
	}
	for _, variables := range []string{"", "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf", "OTEL_EXPORTER_OTLP_COMPRESSION=gzip"} {
		c, last := &collector{t: t}, ""
		server := httptest.NewServer(c)
		e, err := spans.New(spans.Options{Collector: server.URL, Codecs: &record.Codecs{}, Wait: true, Warn: func(text string) { last += text + "\n" },
			Environment: []string{variables, "OTEL_SERVICE_NAME=tap", "OTEL_BSP_SCHEDULE_DELAY=600000"}})
		if err != nil {
			t.Fatal(err)
		}
		feed.Packets(t, codec, r.Packets, e)
		server.Close()
		if !slices.Equal(c.lines, want) || !strings.HasSuffix(last, "too old\n1 of 4 spans were not delivered\n") {
			t.Errorf("%s:\n%s\n%s", variables, strings.Join(c.lines, "\n"), last)
		}
	}
}
