package spans_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/spans"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

const (
	trace   = "4bf92f3577b34da6a3ce929d0e0e4736"
	sampled = "00-" + trace + "-00f067aa0ba902b7-01"
)

// run is a Produce request whose spans go to a collector.
type run struct {
	options  spans.Options // URL in Collector and Environment stands for host:port
	headers  []string      // of the records
	respond  func(n int, w http.ResponseWriter)
	produced func() // is called before the exporter is closed

	mu       sync.Mutex
	requests []string // path, Authorization and body
	warnings []string
}

func (r *run) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	text, _ := io.ReadAll(request.Body)
	r.mu.Lock()
	r.requests = append(r.requests, fmt.Sprintf("%s %s %s", request.URL.Path, request.Header.Get("Authorization"), text))
	n := len(r.requests)
	r.mu.Unlock()
	if r.respond != nil {
		r.respond(n, w)
	}
}

// send returns all requests and all warnings.
func (r *run) send(t *testing.T) (requests, warnings string) {
	t.Helper()
	server := httptest.NewServer(r)
	defer server.Close()
	local := strings.NewReplacer("URL", server.Listener.Addr().String()).Replace
	o := r.options
	o.Collector, o.Environment = local(o.Collector), strings.Split(local(strings.Join(o.Environment, "\n")), "\n")
	o.Codecs, o.Warn = &record.Codecs{}, func(text string) { r.warnings = append(r.warnings, text) }
	e, err := spans.New(o)
	if err != nil {
		return "", err.Error()
	}
	var records []string
	for _, h := range r.headers {
		records = append(records, fmt.Sprintf(`{"value":"YQ==","headers":[{"key":"traceparent","valueText":%q}]}`, h))
	}
	codec, recorder := message.New(catalog.Builtin(), ""), &synth.Recorder{}
	app := recorder.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	app.Call("Produce", 9, `{"acks":1,"topicData":[{"name":"orders","partitionData":[{"index":0,"records":[{"records":[`+strings.Join(records, ",")+`]}]}]}]}`,
		`{"responses":[{"name":"orders","partitionResponses":[{"index":0,"errorCode":6}]}]}`)
	feed.Packets(t, codec, recorder.Packets, e, traffic.Func{Do: func(*traffic.Event) {
		if r.produced != nil {
			r.produced()
		}
	}})
	return strings.Join(r.requests, "\n"), strings.Join(r.warnings, "\n")
}

func contexts(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprintf("00-%s-%016x-01", trace, i+1))
	}
	return all
}

func TestOneSpanForEachSampledContext(t *testing.T) {
	r := &run{options: spans.Options{Collector: "http://URL"},
		headers: []string{sampled, sampled, "00-" + trace + "-1111111111111111-00", "00-" + trace + "-0000000000000000-01", "invalid"}}
	body, warnings := r.send(t)
	if strings.Count(body, `"parentSpanId"`) != 1 || warnings != "" {
		t.Errorf("not a single span: %s\n%s", body, warnings)
	}
	for _, want := range []string{
		`/v1/traces  {"resourceSpans":[{`, `"traceId":"` + trace + `"`, `"parentSpanId":"00f067aa0ba902b7"`, `"name":"send orders"`,
		`{"key":"messaging.client.id","value":{"stringValue":"shop"}}`, `"status":{"code":2,"message":"NOT_LEADER_OR_FOLLOWER"}`,
	} {
		if !strings.Contains(body, want) {
			t.Errorf("no %s in %s", want, body)
		}
	}
}

func TestSettings(t *testing.T) {
	for _, test := range []struct{ collector, variables, want string }{
		{"http://URL/v1/traces", "", "/v1/traces  {"},
		{"http://URL/base/", "OTEL_EXPORTER_OTLP_HEADERS=Authorization=Bearer%20a+b==", "/base/v1/traces Bearer a+b== {"},
		{"http://a:b@URL", "", "/v1/traces Basic YTpi {"},
		{"env", "OTEL_EXPORTER_OTLP_ENDPOINT=http://URL", "/v1/traces  {"},
		{"env", "OTEL_EXPORTER_OTLP_ENDPOINT=none OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://URL/in", "/in  {"},
		{"env", "", "OTEL_EXPORTER_OTLP_ENDPOINT is not set"},
		{"env", "OTEL_EXPORTER_OTLP_ENDPOINT=http://URL OTEL_EXPORTER_OTLP_PROTOCOL=grpc", "expected http/protobuf or http/json"},
		{"http://URL", "OTEL_SERVICE_NAME=tap OTEL_RESOURCE_ATTRIBUTES=service.name=x,a=b", `[{"key":"a","value":{"stringValue":"b"}},{"key":"service.name","value":{"stringValue":"tap"}}]`},
		{"http://URL", "OTEL_TRACES_SAMPLER=always_on OTEL_LOGS_EXPORTER=none", "variables without an effect on spans: OTEL_TRACES_SAMPLER\n"},
		{"http://URL", "OTEL_EXPORTER_OTLP_HEADERS=hush", "OTEL_EXPORTER_OTLP_HEADERS: expected key=value"},
		{"a:hush@URL", "", "is not the URL of a collector"},
		{"http://a:1/hush@URL", "", "is not the URL of a collector"},
	} {
		r := &run{options: spans.Options{Collector: test.collector, Environment: strings.Fields(test.variables)}, headers: contexts(1)}
		if body, warnings := r.send(t); !strings.Contains(warnings+"\n"+body, test.want) || strings.Contains(warnings, "hush") {
			t.Errorf("%s %s: %s\n%s", test.collector, test.variables, warnings, body)
		}
	}
}

func TestResponsesOfTheCollector(t *testing.T) {
	for _, test := range []struct {
		status           int
		retryAfter, body string
		requests         int
		want             string
	}{
		{429, "", "", 2, ""},
		{502, "", "", 2, ""},
		{503, "0", "", 2, ""},
		{504, "", "", 2, ""},
		{503, "3600", "", 1, "503 Service Unavailable\n3 of 3 spans were not delivered"},
		{500, "", "", 1, "3 of 3 spans"},
		{302, "", "", 1, "302 Found"},
		{401, "", "wrong password hush", 1, "401 Unauthorized: wrong password (secret)"},
		{200, "", `{"partialSuccess":{"rejectedSpans":"2","errorMessage":"too old"}}`, 1, "rejected in part: too old\n2 of 3 spans"},
		{200, "", `{"partialSuccess":{"errorMessage":"deprecated"}}`, 1, "deprecated"},
		{200, "", `{"partialSuccess":{}}`, 1, ""},
		{200, "", `<html>`, 1, "the response is a web page"},
	} {
		r := &run{options: spans.Options{Collector: "http://a:hush@URL", Wait: true}, headers: contexts(3), respond: func(n int, w http.ResponseWriter) {
			if n == 1 {
				w.Header().Set("Retry-After", test.retryAfter)
				w.Header().Set("Location", "/login")
				w.WriteHeader(test.status)
				io.WriteString(w, test.body)
			}
		}}
		_, warnings := r.send(t)
		if len(r.requests) != test.requests || !strings.Contains(warnings, test.want) || test.want == "" && warnings != "" || strings.Contains(warnings, "hush") {
			t.Errorf("%d %s: %d requests, %s", test.status, test.body, len(r.requests), warnings)
		}
	}
}

func TestFullQueue(t *testing.T) {
	const n = 200
	small := []string{"OTEL_BSP_MAX_QUEUE_SIZE=2", "OTEL_BSP_MAX_EXPORT_BATCH_SIZE=10"}
	file := &run{options: spans.Options{Collector: "http://URL", Environment: small, Wait: true}, headers: contexts(n)}
	if body, warnings := file.send(t); strings.Count(body, `"parentSpanId"`) != n || warnings != "" {
		t.Errorf("a file has delivered %d spans: %s", strings.Count(body, `"parentSpanId"`), warnings)
	}
	release := make(chan struct{})
	live := &run{options: spans.Options{Collector: "http://URL", Environment: small}, headers: contexts(n),
		respond: func(int, http.ResponseWriter) { <-release }, produced: func() { close(release) }}
	body, warnings := live.send(t)
	want := fmt.Sprintf("OTEL_BSP_MAX_QUEUE_SIZE raises its size\n%d of %d spans were not delivered", n-strings.Count(body, `"parentSpanId"`), n)
	if !strings.HasSuffix(warnings, want) {
		t.Errorf("got %s, want %s", warnings, want)
	}
}
