package survey

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/contrast"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/record"
)

// How long the end of a round waits for a lookup of schemas, from the start of that lookup. A schema only adds to a finding, so
// a registry that has been late once gets little more than the time to read its cache.
const (
	schemaPatience = time.Second
	latePatience   = 20 * time.Millisecond
)

// Limits of the examples of one sample. The first example of each format is kept whatever its size.
const (
	mostExamples = 64
	exampleBytes = 64 << 10
	longestName  = 200
)

// example is a copy of a value that can have a schema.
type example struct {
	format  format.Format
	data    []byte
	headers []value.Header
}

// examples are the values of a sample from which its schemas are found.
type examples struct {
	all   []example
	bytes int
}

// add keeps a value unless it begins like an earlier one. One schema of Protobuf can have several messages, and the
// bytes after the prefix select among them.
func (x *examples) add(r *record.Record) {
	const selector = 2
	headers := value.AppendSchemaHeaders(nil, r.Headers)
	if len(x.all) == mostExamples || len(r.Value) == 0 {
		return
	}
	if format.BeginsAsText(r.Value) && headers == nil { // neither a prefix nor a header names a schema
		return
	}
	f := format.Of(r.Value)
	head := r.Value[:min(f.Start+selector, len(r.Value))]
	isFull := len(x.all) >= mostExamples/2 || x.bytes+len(r.Value) > exampleBytes // the remaining room is for examples of further formats
	if slices.ContainsFunc(x.all, func(e example) bool { return e.format == f && (isFull || bytes.HasPrefix(e.data, head)) }) {
		return
	}
	for i := range headers {
		headers[i].Value = bytes.Clone(headers[i].Value)
	}
	x.all = append(x.all, example{f, bytes.Clone(r.Value), headers})
	x.bytes = x.bytes + len(r.Value)
}

// schemaOf returns the type and name that the schemas of some values share. A value that does not fit its schema counts as
// having no schema, because its id can be from another registry.
func schemaOf(d *value.Decoder, topic string, all []example) (common format.Schema) {
	for i, e := range all {
		r := d.Value(topic, e.data, e.headers)
		hasSchema := r.Format == value.Avro || r.Format == value.Protobuf || r.Format == value.JSONSchema
		isDecoded := hasSchema && r.JSON != nil && r.Err == nil
		hasOtherType := i > 0 && common.Type != string(r.Format)
		if !isDecoded || hasOtherType {
			return format.Schema{}
		}
		name := value.Printable(prose.Cut(r.Type, longestName))
		isUnion := strings.HasPrefix(name, "(")
		hasOtherName := i > 0 && name != common.Name
		if isUnion || hasOtherName {
			name = ""
		}
		common = format.Schema{Type: string(r.Format), Name: name}
	}
	return common
}

// wanted is the place for the schema of some values.
type wanted struct {
	to       *format.Schema
	examples []example
}

// of returns the request for the schema of the examples with a matching format.
func (x *examples) of(to *format.Schema, matches func(format.Format) bool) wanted {
	return wanted{to, lists.Where(x.all, func(e example) bool { return matches(e.format) })}
}

// nameSample looks up the schemas in the sample of a backlog, and compares the fields that they show. If the schemas are late,
// a watch samples the backlog again.
func (s *survey) nameSample(topic string, b *backlog, x *examples, records *contrast.Records) {
	var all []wanted
	for i := range b.Sample.Formats {
		v := &b.Sample.Formats[i]
		all = append(all, x.of(&v.Schema, func(f format.Format) bool { return f == v.Format }))
	}
	sample := b.Sample
	formats := lists.Map(sample.Formats, func(v traffic.Sampled) format.Format { return v.Format })
	compare := func(d *value.Decoder, found []format.Schema) (store func()) {
		result := records.Compare(func(f format.Format, data []byte) []byte {
			i := slices.Index(formats, f)
			if i < 0 || found[i].Type == "" { // the registry would be asked again for each value
				return nil
			}
			return d.Value(topic, data, nil).JSON
		})
		return func() { sample.Contrast = result }
	}
	s.findSchemas(topic, &lookup{wanted: all, then: compare, onLate: func() { b.sampled = false }})
}

// nameTail looks up the schemas of the newest records of a topic. Tombstones are ordinary there.
func (s *survey) nameTail(t *traffic.Tail, x *examples) {
	var all []wanted
	for i := range t.Formats {
		if v := &t.Formats[i]; v.Format.Kind != format.Empty {
			all = append(all, x.of(&v.Schema, func(f format.Format) bool { return f.Kind == v.Format.Kind }))
		}
	}
	s.findSchemas(t.Topic, &lookup{wanted: all})
}

// lookup finds the schemas of one sample beside the requests to brokers.
type lookup struct {
	wanted []wanted
	began  time.Time
	done   chan struct{}
	found  []format.Schema // set when done is closed
	onLate func()          // may be nil
	// then does further work with the schemas, and returns the function that stores its result. It may be nil.
	then  func(*value.Decoder, []format.Schema) (store func())
	store func() // set when done is closed
}

// findSchemas begins a lookup if a sample has several formats. The results arrive with awaitSchemas.
func (s *survey) findSchemas(topic string, l *lookup) {
	all := l.wanted
	if s.Schemas == nil || len(all) < 2 || !slices.ContainsFunc(all, func(w wanted) bool { return w.examples != nil }) {
		return
	}
	l.began = time.Now()
	l.done = make(chan struct{})
	go func() {
		defer close(l.done)
		d := s.Schemas()
		if d == nil {
			return
		}
		l.found = lists.Map(all, func(w wanted) format.Schema { return schemaOf(d, topic, w.examples) })
		if l.then != nil {
			l.store = l.then(d, l.found)
		}
	}()
	s.lookups = append(s.lookups, l)
}

// awaitSchemas adds the schemas to the samples of a round. It drops the schemas that are late, because the sinks own the
// samples by the time that they arrive.
func (s *survey) awaitSchemas(ctx context.Context) {
	patience := max(schemaPatience, s.Config.ConnectTimeout) // a registry can be as far away as the brokers
	if s.hadLateSchema {
		patience = latePatience
	}
	for _, l := range s.lookups {
		wait, cancel := context.WithDeadline(ctx, l.began.Add(patience))
		if !l.await(wait) {
			s.hadLateSchema = true
		}
		cancel()
	}
	s.lookups = nil
}

// await reports whether the schemas have arrived before the end of a context.
func (l *lookup) await(ctx context.Context) bool {
	select {
	case <-l.done:
	case <-ctx.Done():
	}
	select {
	case <-l.done:
		for i, schema := range l.found {
			*l.wanted[i].to = schema
		}
		if l.store != nil {
			l.store()
		}
		return true
	default:
		if l.onLate != nil {
			l.onLate()
		}
		return false
	}
}
