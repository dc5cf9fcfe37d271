package fault_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/tape"
)

const (
	version  = 6
	request  = `{"topics":[{"name":"t","partitions":[{"partitionIndex":5},{"partitionIndex":6}]}]}`
	response = `{"topics":[{"name":"t","partitions":[{"partitionIndex":5,"offset":50},{"partitionIndex":6,"offset":60}]}]}`
	// bodyAt is where the body of the response begins: after size, correlation id and
	// an empty list of tagged fields.
	bodyAt = 9
)

func newCodec() *message.Codec { return message.New(catalog.Builtin(), "4.4") }

func compile(codec *message.Codec, rules ...fault.Rule) (*fault.Rules, error) {
	return fault.Compile(codec, mock.NewOffer(codec, ""), rules)
}

func encode(t testing.TB, name, json string) []byte {
	t.Helper()
	spec, err := newCodec().Spec(name, version)
	if err != nil {
		t.Fatal(err)
	}
	client := "tester"
	frame, err := spec.Encode(nil, []byte(json), message.Frame, message.Header{CorrelationID: 7, ClientID: &client})
	if err != nil {
		t.Fatal(err)
	}
	return frame
}

// exchange sends ListOffsets requests through rules.
type exchange struct {
	t        *testing.T
	rules    *fault.Rules
	request  []byte
	response []byte
}

func parse(t *testing.T, lines string) *exchange {
	t.Helper()
	parsed, err := fault.ParseRules("rules.jsonl", []byte(lines))
	if err != nil {
		t.Fatal(err)
	}
	rules, err := compile(newCodec(), parsed...)
	if err != nil {
		t.Fatal(err)
	}
	return &exchange{t, rules, encode(t, "ListOffsetsRequest", request), encode(t, "ListOffsetsResponse", response)}
}

// next returns what is sent in response to the next request.
func (x *exchange) next() fault.Delivery {
	x.t.Helper()
	f := x.rules.Match(x.request, map[string]any{"id": 1})
	if f == nil {
		return fault.Delivery{Bytes: x.response}
	}
	from := x.response
	if !f.NeedsResponse() {
		from = nil
	}
	d, err := f.Apply(from)
	if err != nil {
		x.t.Fatal(err)
	}
	return d
}

// read returns the body of a response as JSON.
func read(t *testing.T, frame []byte) string {
	t.Helper()
	spec, err := newCodec().Spec("ListOffsetsResponse", version)
	if err != nil {
		t.Fatal(err)
	}
	var tp tape.Tape
	spec.Read(&tp, frame, message.Frame, nil)
	if tp.Err != nil {
		t.Fatalf("%v\n%x", tp.Err, frame)
	}
	return string(spec.AppendJSON(nil, &tp, message.Frame, jsonform.Options{}))
}

// resize sets the size field of a frame to its length.
func resize(frame []byte) []byte {
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

// TestBytes compares the bytes of each fault with the valid response.
func TestBytes(t *testing.T) {
	for _, c := range []struct {
		rule string
		want func(valid []byte) []byte
	}{
		{`{"versions":"9"}`, func(b []byte) []byte { return b }},
		{`{"correlationId":-2}`, func(b []byte) []byte {
			return slices.Concat(b[:4], []byte{0xff, 0xff, 0xff, 0xfe}, b[8:])
		}},
		{`{"size":-1}`, func(b []byte) []byte { return slices.Concat([]byte{0xff, 0xff, 0xff, 0xff}, b[4:]) }},
		{`{"sizeDelta":256}`, func(b []byte) []byte { b[2]++; return b }},
		{`{"sizeDelta":-1}`, func(b []byte) []byte { b[3]--; return b }},
		{`{"truncate":3}`, func(b []byte) []byte { return resize(b[:len(b)-3]) }},
		{`{"truncate":9999}`, func([]byte) []byte { return make([]byte, 4) }},
		{`{"truncate":1,"sizeDelta":1}`, func(b []byte) []byte { return b[:len(b)-1] }},
		{`{"trailing":"01 02"}`, func(b []byte) []byte { return resize(append(b, 1, 2)) }},
		{`{"raw":"dead"}`, func([]byte) []byte { return []byte{0xde, 0xad} }},
		{`{"headerVersion":0}`, func(b []byte) []byte { return resize(slices.Delete(b, 8, 9)) }},
		{`{"headerTags":[{"tag":3,"data":"AQI="}]}`, func(b []byte) []byte {
			return resize(slices.Concat(b[:8], []byte{1, 3, 2, 1, 2}, b[bodyAt:]))
		}},
		{`{"repeat":2}`, func(b []byte) []byte { return slices.Concat(b, b, b) }},
		{`{"silence":true}`, func([]byte) []byte { return nil }},
		{`{"disconnect":"after"}`, func(b []byte) []byte { return b }},
		{`{"disconnect":"before"}`, func([]byte) []byte { return nil }},
		{`{"disconnect":11}`, func(b []byte) []byte { return b[:11] }},
		{`{"disconnect":"11","repeat":1}`, func(b []byte) []byte { return slices.Concat(b[:11], b[:11]) }},
	} {
		x := parse(t, `{"api":"ListOffsets",`+c.rule[1:])
		valid := slices.Clone(x.response)
		d := x.next()
		if want := c.want(slices.Clone(valid)); !bytes.Equal(d.Bytes, want) {
			t.Errorf("%s: %x\nnot %x", c.rule, d.Bytes, want)
		}
		if d.Close != strings.Contains(c.rule, "disconnect") {
			t.Errorf("%s: connection closed: %t", c.rule, d.Close)
		}
		if !bytes.Equal(x.response, valid) {
			t.Errorf("%s changes the original frame", c.rule)
		}
	}
}

func TestFlip(t *testing.T) {
	x := parse(t, `{"flip":3,"seed":7}`)
	first, second := x.next().Bytes, x.next().Bytes
	inverted := 0
	for i := range first {
		inverted += bits.OnesCount8(first[i] ^ x.response[i])
	}
	if inverted != 3 || !bytes.Equal(first[:4], x.response[:4]) || !bytes.Equal(first, second) {
		t.Errorf("%d inverted bits, and with the same seed %x and %x", inverted, first, second)
	}
}

func TestVersionOfBody(t *testing.T) {
	got := parse(t, `{"api":"ListOffsets","version":1}`).next().Bytes
	spec, err := newCodec().Spec("ListOffsetsResponse", 1)
	if err != nil {
		t.Fatal(err)
	}
	var tp tape.Tape
	spec.Read(&tp, got[bodyAt:], message.Body, nil)
	if tp.Err != nil || got[8] != 0 {
		t.Errorf("%v: %x", tp.Err, got)
	}
}

func TestMangle(t *testing.T) {
	rules, err := compile(newCodec(), fault.Rule{Mangle: func(h message.RequestHead, frame []byte) []byte {
		return append([]byte{byte(h.APIKey), byte(h.Version)}, frame...)
	}})
	if err != nil {
		t.Fatal(err)
	}
	x := &exchange{t, rules, encode(t, "ListOffsetsRequest", request), encode(t, "ListOffsetsResponse", response)}
	if got := x.next().Bytes; !bytes.Equal(got, append([]byte{2, version}, x.response...)) {
		t.Errorf("%x", got)
	}
}

// TestContent covers the content of responses and the conditions of rules.
func TestContent(t *testing.T) {
	const refused = `{"topics":[{"name":"t","partitions":[{"partitionIndex":5,"errorCode":6,"timestamp":0,"offset":-1,"leaderEpoch":-1},{"partitionIndex":6,"errorCode":6,"timestamp":0,"offset":-1,"leaderEpoch":-1}]}]}`
	for _, c := range []struct{ rule, want string }{
		{`{"error":"NOT_LEADER_OR_FOLLOWER"}`, refused},
		{`{"error":"6","answer":"node"}`, `"errorCode":6,"timestamp":-1,"offset":50`},
		{`{"error":"6","answer":"defaults"}`, `{"throttleTimeMs":0,"topics":[]}`},
		{`{"body":{"throttleTimeMs":7}}`, `"throttleTimeMs":7,"topics":[]`},
		{`{"set":{"throttleTimeMs":8,"topics[*].partitions[1].offset":44}}`, `"throttleTimeMs":8,`},
		{`{"set":{"topics[*].partitions[1].offset":44}}`, `"partitionIndex":6,"errorCode":0,"timestamp":-1,"offset":44`},
		{`{"set":{"topics[0].partitions[*].errorCode":"NOT_LEADER_OR_FOLLOWER"}}`, `"partitionIndex":6,"errorCode":6`},
		{`{"set":{"topics[*].partitions":"${request.topics[0].partitions}","topics[0].partitions[0].partitionIndex":9}}`, `"partitions":[{"partitionIndex":9,"errorCode":0,`},
		{`{"set":{"topics[0]._taggedFields":[{"tag":9,"data":"AQI="}]}}`, `"_taggedFields":[{"tag":9,"data":"AQI="}]`},
		{`{"set":{"topics[0]._taggedFields":[{"tag":9,"data":""},{"tag":8,"data":""}]}}`, `"_taggedFields":[{"tag":9,"data":""},{"tag":8,"data":""}]`},
		{`{"body":{"topics":[{"$each":"request.topics","name":"x-${item.name}-${header.clientId}-${node.id}","partitions":[{"$each":"item.partitions","partitionIndex":"${item.partitionIndex}"}]}]}}`,
			`{"name":"x-t-tester-1","partitions":[{"partitionIndex":5,"errorCode":0,"timestamp":-1,"offset":-1,"leaderEpoch":-1},{"partitionIndex":6,`},
		{`{"answer":"smallest"}`, `"topics":[{"name":"","partitions":[{"partitionIndex":0,`},
		{`{"answer":"random:3"}`, `"topics":`},
		{`{"answer":"mirror"}`, `{"name":"t","partitions":[{"partitionIndex":5,"errorCode":0,`},
		{`{"request":{"topics":[{"partitions":[{"partitionIndex":6}]}]},"body":{"throttleTimeMs":9}}`, `"throttleTimeMs":9`},
		{`{"request":{"topics":[{"partitions":[{"partitionIndex":7}]}]},"body":{"throttleTimeMs":9}}`, `"throttleTimeMs":0`},
		{`{"clientId":"tester","body":{"throttleTimeMs":9}}`, `"throttleTimeMs":9`},
		{`{"clientId":"other","body":{"throttleTimeMs":9}}`, `"throttleTimeMs":0`},
		{`{"versions":"0-5","body":{"throttleTimeMs":9}}`, `"throttleTimeMs":0`},
		{`{"versions":"6+","body":{"throttleTimeMs":9}}`, `"throttleTimeMs":9`},
	} {
		if got := read(t, parse(t, `{"api":"2",`+c.rule[1:]).next().Bytes); !strings.Contains(got, strings.Trim(c.want, "{}")) {
			t.Errorf("%s\n%s\nnot\n%s", c.rule, got, c.want)
		}
	}
}

func TestErrorHasEmptyRecords(t *testing.T) {
	codec := newCodec()
	rules, err := compile(codec, fault.Rule{API: "Fetch", Error: "NOT_LEADER_OR_FOLLOWER"})
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := codec.Spec("FetchRequest", 4)
	request, err := spec.Encode(nil, []byte(`{"topics":[{"topic":"t","partitions":[{}]}]}`), message.Frame, message.Header{})
	if err != nil {
		t.Fatal(err)
	}
	// The records are the last field of this version.
	if d, err := rules.Match(request, nil).Apply(nil); err != nil || !bytes.HasSuffix(d.Bytes, []byte{0, 0, 0, 0}) {
		t.Errorf("expected the length 0, found %x, %v", d.Bytes, err)
	}
}

// TestCounts checks which of eight requests nth, times and every select.
func TestCounts(t *testing.T) {
	for rule, want := range map[string]string{
		`{"every":1}`:                   "11111111",
		`{"nth":3}`:                     "00100000",
		`{"times":2}`:                   "11000000",
		`{"every":3}`:                   "00100100",
		`{"nth":2,"times":3}`:           "01110000",
		`{"nth":2,"every":3}`:           "01001001",
		`{"nth":2,"every":3,"times":2}`: "01001000",
		`{"every":2,"times":2}`:         "01010000",
	} {
		x := parse(t, `{"raw":"31",`+rule[1:])
		x.response = []byte("0")
		got := ""
		for range len(want) {
			got += string(x.next().Bytes)
		}
		if got != want {
			t.Errorf("%s: %s, not %s", rule, got, want)
		}
	}
}

// writes records the bytes of each write.
type writes []string

func (w *writes) Write(b []byte) (int, error) {
	*w = append(*w, string(b))
	return len(b), nil
}

func TestSender(t *testing.T) {
	var got writes
	s := fault.Sender{W: &got}
	for _, d := range []fault.Delivery{
		{Bytes: []byte("held"), Hold: true},
		{},
		{Bytes: []byte("split up"), Split: 5, Pause: time.Nanosecond, Delay: time.Nanosecond},
		{Bytes: []byte("last")},
	} {
		if err := s.Send(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"split", " up", "held", "last"}; !slices.Equal(got, want) {
		t.Errorf("%q, not %q", got, want)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.Send(ctx, fault.Delivery{Bytes: []byte("late"), Delay: time.Hour}); err == nil {
		t.Error("Send succeeds after its context has ended")
	}
}

func TestChance(t *testing.T) {
	for rule, want := range map[string]func(n int) bool{
		`{"chance":0.5,"delay":"1s"}`:            func(n int) bool { return n > 300 && n < 700 },
		`{"chance":0.5,"times":10,"delay":"1s"}`: func(n int) bool { return n == 10 },
		`{"chance":1,"delay":"1s"}`:              func(n int) bool { return n == 1000 },
	} {
		x, n := parse(t, rule), 0
		for range 1000 {
			if x.next().Delay > 0 {
				n++
			}
		}
		if !want(n) {
			t.Errorf("%s applies to %d of 1000 requests", rule, n)
		}
	}
}
