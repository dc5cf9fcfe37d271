package refusals

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

type object = map[string]any

// request is a line of requests.txt.
type request struct {
	api     string // with its version in a state
	states  []string
	awaited string // path of a field that the response must have; may be ""
	body    string
}

const (
	requestsFile  = "testdata/requests.txt"
	responsesFile = "testdata/responses.txt"
)

// readRequests returns the requests of a file, and those of each state.
func readRequests(t *testing.T, file string) (valid []request, states map[string][]request) {
	t.Helper()
	text, err := os.ReadFile(file)
	check(t, err)
	states = map[string][]request{}
	for line := range strings.Lines(string(text)) {
		head, rest, ok := strings.Cut(line, "{")
		switch words := strings.Fields(head); {
		case !ok:
		case words[0] == "state":
			states[words[1]] = append(states[words[1]], request{api: words[2], awaited: strings.Join(words[3:], ""), body: "{" + rest})
		default:
			valid = append(valid, request{api: words[0], states: words[1:], body: "{" + rest})
		}
	}
	return valid, states
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// patience limits the wait for a response or a state.
const patience = 30 * time.Second

// session is one case on one node.
type session struct {
	t     *testing.T
	codec *message.Codec
	conn  net.Conn
	in    *frame.Reader
	vars  object
	wait  time.Duration // for a response
}

func dial(t *testing.T, c *message.Codec, addr string, vars object) *session {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	check(t, err)
	return &session{t, c, conn, frame.NewReader(conn, message.MaxFrame), maps.Clone(vars), patience}
}

// prepare sends the requests of a state. It repeats each until it succeeds, because Kafka loads partitions and
// coordinators after it has responded.
func (s *session) prepare(state []request) {
	for _, r := range state {
		specs, err := s.codec.Resolve(strings.Replace(r.api, "@", "Request@", 1))
		check(s.t, err)
		for until := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
			response, outcome := s.send(specs[0], s.encode(specs[0], specs[0].Body, s.fields(r)))
			if outcome == accepted && has(response, r.awaited) {
				s.learn(response.Body())
				break
			}
			if time.Now().After(until) {
				s.t.Fatalf("%s at %s: %s", r.api, s.conn.RemoteAddr(), outcome)
			}
		}
	}
}

func has(response *tape.Tape, path string) bool {
	_, ok := response.Find(path)
	return ok || path == ""
}

// learn keeps the values that the node has chosen.
func (s *session) learn(response tape.Value) {
	for _, name := range []string{"producerId", "producerEpoch", "generationId", "memberEpoch", "nodeId", "brokerEpoch"} {
		if v := response.Get(name); v.Exists() {
			s.vars[name] = assigned(v.Int())
		}
	}
	if v := response.Get("memberId"); v.Exists() {
		s.vars["memberId"] = v.Text()
	}
	if topic := response.Get("topics").Index(0); topic.Get("numPartitions").Exists() {
		s.vars["topic"], s.vars["topicId"] = topic.Get("name").Text(), topic.Get("topicId").Text()
	}
}

// assigned is a number that a node has chosen, and that differs between nodes.
type assigned int64

// fields returns the body of a request with the values of its variables.
func (s *session) fields(r request) object {
	fields, err := body.Parse([]byte(r.body))
	check(s.t, err)
	s.substitute(fields)
	return fields
}

func (s *session) substitute(v any) any {
	switch v := v.(type) {
	case object:
		for key := range v {
			v[key] = s.substitute(v[key])
		}
	case []any:
		for i := range v {
			v[i] = s.substitute(v[i])
		}
	case string:
		name, isVariable := strings.CutPrefix(v, "$")
		switch {
		case !isVariable:
		case strings.HasPrefix(name, "name"):
			return s.vars["name"].(string) + strings.TrimPrefix(name, "name")
		case s.vars[name] != nil:
			return s.vars[name]
		default:
			return s.batch(name)
		}
	}
	return v
}

// encode returns a frame whose body has a layout, which may differ from that of the spec.
func (s *session) encode(spec *message.Spec, l *layout.Layout, fields object) []byte {
	head := message.Header{CorrelationID: 1, ClientID: new("app")}
	empty, err := spec.Encode(nil, []byte("{}"), message.Body, head)
	check(s.t, err)
	data, err := spec.Encode(nil, []byte("{}"), message.Frame, head)
	check(s.t, err)
	text, err := body.JSON(s.codec.Catalog, l, fields)
	check(s.t, err)
	if data, err = l.Append(data[:len(data)-len(empty)], jsonform.NewSource(text), s.codec.Records); err != nil {
		return nil // such as a tag that the version defines
	}
	binary.BigEndian.PutUint32(data, uint32(len(data)-frame.SizeLen))
	return data
}

// Outcomes other than a list of errors.
const (
	accepted = "NONE"
	closed   = "closed"
	silent   = "no response"
)

// send returns the response to a request, and its outcome: the error of the whole response if it has one, and else the
// different error codes of its parts.
func (s *session) send(spec *message.Spec, data []byte) (response *tape.Tape, outcome string) {
	sent := &tape.Tape{}
	spec.Read(sent, data, message.Frame, body.Opaque{})
	if sent.Err == nil && s.codec.Silent(sent, spec) { // the response to a further request shows an open connection
		specs, err := s.codec.Resolve("ApiVersionsRequest@0")
		check(s.t, err)
		spec = specs[0]
		data = slices.Concat(data, s.encode(spec, spec.Body, nil))
	}
	check(s.t, s.conn.SetDeadline(time.Now().Add(s.wait)))
	_, err := s.conn.Write(data)
	if err == nil {
		data, err = s.in.Next()
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, silent
	} else if err != nil {
		return nil, closed
	}
	spec, err = s.codec.APISpec(spec.APIKey, spec.Version, schema.Response)
	check(s.t, err)
	response = &tape.Tape{}
	spec.Read(response, data, message.Frame, body.Opaque{})
	if response.Err != nil {
		s.t.Fatalf("%s from %s: %v", spec, s.conn.RemoteAddr(), response.Err)
	}
	return response, errorsOf(s.codec.Catalog, response)
}

func errorsOf(c *catalog.Catalog, response *tape.Tape) string {
	if code := response.Body().Get("errorCode").Int(); code != 0 {
		return c.ErrorName(int16(code))
	}
	names := map[string]bool{}
	for r := range response.Walk(response.At(0)) {
		if name := response.Info(r).Name; strings.HasSuffix(name, "ErrorCode") {
			names[cmp.Or(c.ErrorName(int16(response.Int(r))), accepted)] = true
		}
	}
	if len(names) == 0 {
		return accepted
	}
	return strings.Join(slices.Sorted(maps.Keys(names)), "+")
}

// batch is the JSON form of a batch.
type batch struct {
	s      *session
	fields object
	damage func([]byte) []byte // changes the encoded batch; may be nil
}

// batch returns a batch with two records: plain, gzip, idempotent or transactional.
func (s *session) batch(kind string) *batch {
	now := time.Now().UnixMilli()
	fields := object{
		"baseOffset": 0, "partitionLeaderEpoch": -1, "attributes": map[string]int{"gzip": 1, "transactional": 16}[kind],
		"lastOffsetDelta": 1, "baseTimestamp": assigned(now), "maxTimestamp": assigned(now), "producerId": -1, "producerEpoch": -1,
		"baseSequence": -1, "records": []any{object{"offsetDelta": 0, "value": "YQ=="}, object{"offsetDelta": 1, "value": "Yg=="}},
	}
	if kind == "idempotent" || kind == "transactional" {
		fields["producerId"], fields["producerEpoch"], fields["baseSequence"] = s.vars["producerId"], s.vars["producerEpoch"], 0
	}
	return &batch{s: s, fields: fields}
}

// MarshalJSON returns the bytes of the batch in base64.
func (b *batch) MarshalJSON() ([]byte, error) {
	text, err := json.Marshal(b.fields)
	if err != nil {
		return nil, err
	}
	var w layout.Writer
	if err := b.s.codec.Records.AppendBatch(&w, jsonform.NewSource(text)); err != nil {
		return nil, err
	}
	if b.damage != nil {
		w.Buf = b.damage(w.Buf)
	}
	return json.Marshal(base64.StdEncoding.EncodeToString(w.Buf))
}
