package logline

import (
	"os"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
)

// TestExplain has lines from public reports, with a part of the expected cause.
func TestExplain(t *testing.T) {
	c := catalog.Builtin()
	for _, test := range []struct{ line, want string }{
		{"Invalid receive (size = 369295617 larger than 104857600)", "TLS"},
		{"org.apache.kafka.common.network.InvalidReceiveException: Invalid receive (size = 1195725856 larger than 524288)", "HTTP request"},
		{"Invalid receive (size = 1213486160 larger than 104857600)", "HTTP response"},
		{"Invalid receive (size = 1634630004 larger than 104857600)", `text ("anyt")`},
		{"Invalid receive (size = 352518912 larger than 104857600)", "TLS"},
		{"Caused by: java.lang.IllegalArgumentException: minimumReadableBytes : -1291780095 (expected: >= 0)", "bytes 5 to 8 of a TLS ClientHello"},
		{"SchemaException: Error reading field 'topics': Error reading array of size 740943, only 210 bytes available", `the length 11 and the first letters "NO"`},
		{"Error reading string of length 25971, only 13 bytes available", "text \"es\""},
		{`["errCode"]=> int(768)`, "error 3"},
		{"invalid message size 100663755", "without its first byte it is 459"},
		{"InvalidRequestException: Unknown API key -10495", "bytes 5 and 6 of a TLS ClientHello"},
		{"kafka: error decoding packet: message of length 1213486160 too large or too small", "HTTP response"},
		{"InvalidRequestException: Error getting request for apiKey: 3 and apiVersion: 5", "since Kafka 1.0"},
		{"Received request for api with key 3 (Metadata) and unsupported version 20", "no known release"},
		{"Error getting request for apiKey: 1, apiVersion: 2, connectionId: x", "newer releases do not have it"},
		{"[Producer] Topic orders not present in metadata after 60000 ms.", "topic orders does not exist"},
		{"Connection to node 2 (/10.0.0.4:9092) could not be established.", "advertised.listeners"},
		{"Correlation id for response (12) does not match request (11)", "response to request 12"},
		{"Cannot allocate 1414541105 bytes", "text"},
		{"unexpected frame size: 83886080", "swapped"},
		{"consumed 12 records in 1734423333123 ms", ""},
		{"Invalid receive (size = 209715200 larger than 104857600)", "200 MiB"},
		{"started thread 1195725856", "HTTP"},
		{"the weather is fine", ""},
	} {
		var causes []string
		for _, f := range Explain(c, test.line) {
			causes = append(causes, f.Cause)
		}
		if got := strings.Join(causes, "\n"); !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s:\n\t%q\n\twant %q", test.line, got, test.want)
		}
	}
}

func TestErrors(t *testing.T) {
	c := catalog.Builtin()
	for line, want := range map[string]string{
		"KafkaError{code=_TRANSPORT,val=-195,str=\"FindCoordinator response error\"}":  "_TRANSPORT",
		"%5|1|REQTMOUT|rdkafka#producer-1| [thrd:b]: b/1: Timed out: Local: Timed out": "_TIMED_OUT",
		"error code: 25 in heartbeat": "UNKNOWN_MEMBER_ID",
		"org.apache.kafka.common.errors.CoordinatorNotAvailableException: not available": "COORDINATOR_NOT_AVAILABLE",
		"java.lang.IllegalStateException: closed":                                        "",
	} {
		codes, local := Errors(c, line)
		var names []string
		for _, e := range codes {
			names = append(names, e.Name)
		}
		for _, e := range local {
			names = append(names, e.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

// TestLogFacts checks that the data of the catalog is complete.
func TestLogFacts(t *testing.T) {
	c := catalog.Builtin()
	for _, p := range c.LogPhrases() {
		if _, ok := c.ErrorByName(p.Error); (p.Cause == "") != ok {
			t.Errorf("%s has cause %q and error %q", p.Pattern, p.Cause, p.Error)
		}
	}
	if e, ok := c.ClientError("RD_KAFKA_RESP_ERR__TRANSPORT"); !ok || e.Code != -195 {
		t.Errorf("_TRANSPORT is %+v", e)
	}
}

// TestLines explains whole lines of clients and brokers.
func TestLines(t *testing.T) {
	c := catalog.Builtin()
	data, err := os.ReadFile("testdata/lines.txt")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for row := range strings.Lines(string(data)) {
		want, line, ok := strings.Cut(strings.TrimSpace(row), "\t")
		if !ok {
			continue
		}
		n++
		var got []string
		for _, f := range Explain(c, line) {
			got = append(got, f.Cause)
		}
		codes, local := Errors(c, line)
		for _, e := range codes {
			got = append(got, e.Name)
		}
		for _, e := range local {
			got = append(got, e.Name)
		}
		if text := strings.Join(got, "\n"); !strings.Contains(text, want) {
			t.Errorf("%s:\n\t%q\n\twant %q", line, text, want)
		}
	}
	if n < 48 {
		t.Errorf("only %d lines", n)
	}
}
