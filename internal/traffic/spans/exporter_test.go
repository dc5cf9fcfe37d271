package spans_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic/spans"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

const trace = "4bf92f3577b34da6a3ce929d0e0e4736"

// send sends the spans of a Produce request whose records have the given headers, and returns
// the request that the collector receives.
func send(t *testing.T, status int, headers ...string) (body string, err error) {
	codec := message.New(catalog.Builtin(), "")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		body += r.URL.Path + " " + string(text)
		w.WriteHeader(status)
	}))
	defer server.Close()
	e, err := spans.New(server.URL, &record.Codecs{})
	if err != nil {
		t.Fatal(err)
	}
	var records []string
	for _, h := range headers {
		records = append(records, fmt.Sprintf(`{"value":"YQ==","headers":[{"key":"traceparent","valueText":%q}]}`, h))
	}
	r := &synth.Recorder{}
	app := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	app.Call("Produce", 9, `{"acks":1,"topicData":[{"name":"orders","partitionData":[{"index":0,"records":[{"records":[`+strings.Join(records, ",")+`]}]}]}]}`,
		`{"responses":[{"name":"orders","partitionResponses":[{"index":0,"errorCode":6}]}]}`)
	r.Run(t, codec, e)
	return body, e.Err()
}

func TestExporter(t *testing.T) {
	const sampled = "00-" + trace + "-00f067aa0ba902b7-01"
	body, err := send(t, http.StatusOK, sampled, sampled, "00-"+strings.Repeat("1", 32)+"-00f067aa0ba902b7-00", "invalid")
	if err != nil {
		t.Fatal(err)
	}
	if strings.Count(body, `"traceId"`) != 1 {
		t.Errorf("not a single span: %s", body)
	}
	for _, want := range []string{
		`/v1/traces {"resourceSpans":[{`, `"traceId":"` + trace + `"`, `"parentSpanId":"00f067aa0ba902b7"`, `"name":"send orders"`,
		`{"key":"messaging.client.id","value":{"stringValue":"shop"}}`, `"status":{"code":2,"message":"NOT_LEADER_OR_FOLLOWER"}`,
	} {
		if !strings.Contains(body, want) {
			t.Errorf("no %s in %s", want, body)
		}
	}
	if _, err := send(t, http.StatusServiceUnavailable, sampled); err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("error %v", err)
	}
	if body, err := send(t, http.StatusOK, "invalid"); body != "" || err != nil {
		t.Errorf("%q, %v", body, err)
	}
}
