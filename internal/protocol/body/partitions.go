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
	keys   []string
	topics []topicRun
	values []int64 // one for each key, partition after partition
}

// topicRun is a topic with its part of Partitions.values.
type topicRun struct {
	name, id string
	end      int
}

// NewPartitions returns an empty list with room for some partitions. Keys that a version lacks are left out of it.
func NewPartitions(keys []string, room int) *Partitions {
	return &Partitions{keys: keys, topics: make([]topicRun, 0, room), values: make([]int64, 0, room*len(keys))}
}

// Add adds a partition with a value for each key. The partitions of a topic must be added in a row. The id of the topic
// has Kafka's text form, or is "".
func (p *Partitions) Add(topic, id string, values ...int64) {
	if len(p.topics) == 0 || p.topics[len(p.topics)-1].name != topic {
		p.topics = append(p.topics, topicRun{name: topic, id: id})
	}
	p.values = append(p.values, values...)
	p.topics[len(p.topics)-1].end = len(p.values)
}

// size returns about as many bytes as the encoding has.
func (p *Partitions) size() int {
	const topicBytes, valueBytes = 8, 9
	size := valueBytes * len(p.values)
	for _, t := range p.topics {
		size += topicBytes + len(t.name)
	}
	return size
}

// partitionSource is a layout.Source that takes one field from Partitions, and all other fields from another source.
type partitionSource struct {
	layout.Source
	list       *Partitions
	first, end int   // the ops of the field
	columns    []int // for each of these ops, the index of its key, or -1
	topic      int   // the index of the current topic
	row        int   // the index of the first value of the current partition
	text       []byte
}

// over returns a source with the partitions, and with the other fields of a body.
func (p *Partitions) over(others layout.Source, l *layout.Layout) layout.Source {
	s := &partitionSource{Source: others, list: p, topic: -1, row: -len(p.keys)}
	for op := range l.Fields(0) {
		if l.Info[op].Key == partitionsKey {
			s.first, s.end = op, int(l.Ops[op].End)
		}
	}
	for op := s.first; op < s.end; op++ {
		s.columns = append(s.columns, slices.Index(p.keys, l.Info[op].Key))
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
		v.Int = s.list.values[s.row+column]
	case kind.IsArray(), kind.IsStruct(): // their contents follow
	case kind.IsString():
		s.text = append(s.text[:0], s.list.topics[s.topic].name...)
		v.Bytes = s.text
	case l.Info[op].Key == "topicId":
		v.Bytes, err = base64.RawURLEncoding.DecodeString(s.list.topics[s.topic].id)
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
	if op == s.first {
		s.topic++
		return s.topic < len(s.list.topics), nil
	}
	next := s.row + len(s.list.keys)
	if next == s.list.topics[s.topic].end {
		return false, nil
	}
	s.row = next
	return true, nil
}

// Close implements layout.Source.
func (s *partitionSource) Close(l *layout.Layout, op int) error {
	if s.has(op) {
		return nil
	}
	return s.Source.Close(l, op)
}
