package logs_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/interop/agreement"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/logs"
	"github.com/kscope/kscope/interop/oracle"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
	"github.com/kscope/kscope/tape"
)

// reader compares records of internal topics as read by kscope and by Kafka.
type reader struct {
	t      *testing.T
	oracle *oracle.Oracle
	nester *nested.Nester

	classes map[string]bool // names of the release's message classes
	seen    map[string]int  // number of records by message and version
}

func newReader(t *testing.T, release string) *reader {
	t.Helper()
	o, err := oracle.Start(t.Context(), release)
	tool.Require(t, err)
	t.Cleanup(func() { _ = o.Close() })
	all := catalog.Builtin()
	r, err := all.ParseRelease(release)
	if err != nil {
		t.Fatal(err)
	}
	list, err := o.List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	in := &reader{t, o, nested.New(message.New(all, r), nested.Options{}), map[string]bool{}, map[string]int{}}
	for _, m := range list {
		in.classes[m.Name] = true
	}
	return in
}

func internalTopics() []string {
	return []string{"__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata", "__remote_log_metadata"}
}

// TestInternalTopics decodes every record of internal topics and compares the fields
// with those that Kafka's own classes read.
func TestInternalTopics(t *testing.T) {
	for _, r := range logs.Recipes() {
		t.Run(r.Name, func(t *testing.T) {
			m := logs.ForTest(t, r.Name)
			in := newReader(t, r.Release)
			for _, topic := range internalTopics() {
				for _, file := range batchFiles(t, m.Dir) {
					if filepath.Base(filepath.Dir(file)) == topic+"-0" {
						in.file(topic, file)
					}
				}
			}
			names := slices.Sorted(maps.Keys(in.seen))
			t.Logf("%d messages: %v", len(names), names)
			if least := map[string]int{"modern": 70, "killed": 15, "tiered": 20, "formats": 6}[r.Name]; len(names) < least {
				t.Errorf("%d messages in the recipe, want %d", len(names), least)
			}
		})
	}
}

func (in *reader) file(topic, file string) {
	p, ok := in.nester.Topic(topic)
	if !ok {
		in.t.Fatalf("unknown topic %s", topic)
	}
	for _, b := range allBatches(in.t, in.oracle, file) {
		for _, r := range b.Records {
			where := fmt.Sprintf("%s offset %d", file, r.Offset)
			if b.Control {
				in.control(where, r)
			} else {
				in.record(where, p, r)
			}
		}
	}
}

// allBatches returns the batches of a file. The oracle cannot be used for anything
// else while it lists them.
func allBatches(t *testing.T, o *oracle.Oracle, file string) (all []*oracle.Batch) {
	t.Helper()
	for b, err := range o.Records(t.Context(), file) {
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		all = append(all, b)
	}
	return all
}

func (in *reader) control(where string, r oracle.Record) {
	s, err := in.nester.Control(r.Key, r.Value)
	if err != nil {
		in.t.Errorf("%s: %v", where, err)
		return
	}
	prefix := 2
	if first := s.Schema.Fields[0]; first.Name == "Version" {
		prefix = 0 // the version is a field of the schema
	}
	in.same(where, s, r.Value, prefix)
}

func (in *reader) record(where string, p *nested.Topic, r oracle.Record) {
	prefix := 2 // int16 version
	key, err := p.Key(r.Key)
	if err != nil {
		in.t.Errorf("%s: key: %v", where, err)
	}
	if key != nil {
		in.same(where+" key", key, r.Key, prefix)
	} else {
		prefix = 0
		for range 3 {
			_, n := wire.ReadUvarint(r.Value, prefix)
			prefix += n
		}
	}
	if r.Value == nil {
		return
	}
	value, err := p.Value(r.Key, r.Value)
	if err != nil || value == nil {
		in.t.Errorf("%s: value %x: %v", where, r.Value, err)
		return
	}
	in.same(where+" value", value, r.Value, prefix)
}

// same compares a payload with what Kafka reads after its prefix.
func (in *reader) same(where string, s *message.Spec, payload []byte, prefix int) {
	in.t.Helper()
	in.seen[s.String()]++
	var t tape.Tape
	s.Read(&t, payload, message.Payload, nil)
	if t.Err != nil || len(t.Findings)+len(t.NotCanonical()) > 0 {
		in.t.Errorf("%s: %s: %v %v %v", where, s, t.Err, t.Findings, t.NotCanonical())
		return
	}
	if !in.classes[s.Name] { // the release has no class for it
		return
	}
	want, err := in.oracle.Decode(in.t.Context(), s.Name, int(s.Version), payload[prefix:])
	if err != nil || want.Remaining > 0 {
		in.t.Errorf("%s: Kafka reads no %s from %x: %v", where, s, payload, err)
		return
	}
	text, err := agreement.Join(want.Value)
	if err != nil {
		in.t.Fatal(err)
	}
	body, _ := s.BodyOn(&t)
	got := jsonform.Append(nil, &t, body.Node(), jsonform.Options{})
	if diff, err := agreement.Compare(got, text); diff != "" || err != nil {
		in.t.Errorf("%s: %s: %s %v\nours    %s\nKafka's %s", where, s, diff, err, got, text)
	}
}

// TestEveryTypeOfRecord compares random instances of every version of every record,
// because brokers only write some of them. Kafka's classes generate the instances.
func TestEveryTypeOfRecord(t *testing.T) {
	in := newReader(t, lab.Newest)
	list, err := in.oracle.List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	types := 0
	for _, m := range list {
		if !slices.Contains([]string{"metadata", "coordinator-key", "coordinator-value"}, m.Type) {
			continue
		}
		types++
		for v := m.Lowest; v <= m.Highest; v++ {
			samples, err := in.oracle.Random(t.Context(), m.Name, v, 1, 5)
			if err != nil {
				t.Fatalf("%s %d: %v", m.Name, v, err)
			}
			for _, s := range samples {
				in.random(m, v, s.Bytes)
			}
		}
	}
	if types < 80 {
		t.Errorf("%d types of records", types)
	}
	t.Logf("%d types, %d versions", types, len(in.seen))
}

// random adds the prefix of its type to a body and compares it as a record of the
// topic that has the type.
func (in *reader) random(m oracle.Message, version int, body []byte) {
	in.t.Helper()
	number := binary.BigEndian.AppendUint16(nil, uint16(m.APIKey)) // of a key, which coordinators have
	prefix := binary.BigEndian.AppendUint16(nil, uint16(version))
	switch m.Type {
	case "coordinator-key":
		prefix = number
	case "metadata":
		prefix = nil
		for _, n := range []uint64{1, uint64(m.APIKey), uint64(version)} { // frame version, type, version
			prefix = binary.AppendUvarint(prefix, n)
		}
	}
	payload := slices.Concat(prefix, body)
	for _, name := range internalTopics() {
		p, _ := in.nester.Topic(name)
		s, err := p.Value(number, payload)
		if m.Type == "coordinator-key" {
			s, err = p.Key(payload)
		}
		if err == nil && s != nil && s.Name == m.Name && int(s.Version) == version {
			in.same(m.Name, s, payload, len(prefix))
			return
		}
	}
	in.t.Errorf("no topic has %s %d: %x", m.Name, version, payload)
}
