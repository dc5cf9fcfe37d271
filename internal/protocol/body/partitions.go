package body

import (
	"encoding/base64"
	"slices"

	"github.com/kscope/kscope/layout"
)

// partitionsKey is the field of a body that can have Partitions.
const partitionsKey = "topics"

// Partitions is the field "topics" of a request such as ListOffsets or Fetch, whose partitions have only integers. Append
// encodes it without maps and without JSON, which would take most of the memory for a request about all partitions of a broker.
type Partitions struct {
	// Keys name the values of a partition. Keys that a version lacks are left out of it.
	Keys []string
	Len  int
	// Topic returns the topic of the partition with an index below Len. The partitions of a topic must follow each other. The id has
	// Kafka's text form, or is "".
	Topic func(i int) (name, id string)
	// Values appends a value of that partition for each key.
	Values func(dst []int64, i int) []int64
}

// size returns about as many bytes as the encoding has.
func (p *Partitions) size() int {
	const topicBytes, valueBytes = 4, 6
	size, last := valueBytes*len(p.Keys)*p.Len, ""
	for i := range p.Len {
		if name, _ := p.Topic(i); name != last {
			size += topicBytes + len(name)
			last = name
		}
	}
	return size
}

// partitionSource is a layout.Source that takes one field from Partitions, and all other fields from another source.
type partitionSource struct {
	layout.Source
	list       *Partitions
	first, end int   // the ops of the field
	columns    []int // for each of these ops, the index of its key, or -1
	next       int   // the index of the next partition
	topic, id  string
	values     []int64 // of the current partition
	text       []byte
}

// over returns a source with the partitions, and with the other fields of a body.
func (p *Partitions) over(others layout.Source, l *layout.Layout) layout.Source {
	s := &partitionSource{Source: others, list: p}
	for op := range l.Fields(0) {
		if l.Info[op].Key == partitionsKey {
			s.first, s.end = op, int(l.Ops[op].End)
		}
	}
	for op := s.first; op < s.end; op++ {
		s.columns = append(s.columns, slices.Index(p.Keys, l.Info[op].Key))
	}
	return s
}

func (s *partitionSource) has(op int) bool { return s.first <= op && op < s.end }

// Value implements layout.Source.
func (s *partitionSource) Value(l *layout.Layout, op int, v *layout.Value) (err error) {
	if !s.has(op) {
		return s.Source.Value(l, op, v)
	}
	kind := l.Ops[op].Kind
	switch column := s.columns[op-s.first]; {
	case column >= 0:
		v.Int = s.values[column]
	case kind.IsArray(), kind.IsStruct(): // their contents follow
	case kind.IsString():
		s.text = append(s.text[:0], s.topic...)
		v.Bytes = s.text
	case l.Info[op].Key == "topicId":
		v.Bytes, err = base64.RawURLEncoding.DecodeString(s.id)
	default:
		return nil // the field gets its default
	}
	v.State = layout.Given
	return err
}

// More implements layout.Source.
func (s *partitionSource) More(l *layout.Layout, op int) (bool, error) {
	if !s.has(op) {
		return s.Source.More(l, op)
	}
	if s.next == s.list.Len {
		return false, nil
	}
	topic, id := s.list.Topic(s.next)
	if op == s.first {
		s.topic, s.id = topic, id
		return true, nil
	}
	if topic != s.topic {
		return false, nil
	}
	s.values = s.list.Values(s.values[:0], s.next)
	s.next++
	return true, nil
}

// Close implements layout.Source.
func (s *partitionSource) Close(l *layout.Layout, op int) error {
	if s.has(op) {
		return nil
	}
	return s.Source.Close(l, op)
}
