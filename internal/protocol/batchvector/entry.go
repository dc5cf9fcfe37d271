package batchvector

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"

	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/record"
)

// Entry is a Batch or a message, in the form of package jsonform.
type Entry any

// Batch is a batch of magic 2.
type Batch struct {
	BaseOffset      int64    `json:"baseOffset"`
	Attributes      int16    `json:"attributes"`
	LastOffsetDelta int      `json:"lastOffsetDelta"`
	BaseTimestamp   int64    `json:"baseTimestamp"`
	MaxTimestamp    int64    `json:"maxTimestamp"`
	ProducerID      int64    `json:"producerId"`
	ProducerEpoch   int16    `json:"producerEpoch"`
	BaseSequence    int32    `json:"baseSequence"`
	Compressed      []byte   `json:"compressedRecords,omitempty"`
	Records         []Record `json:"records"`
}

// Record is a record of a Batch. A nil key or value is null.
type Record struct {
	TimestampDelta int64    `json:"timestampDelta"`
	OffsetDelta    int      `json:"offsetDelta"`
	Key            []byte   `json:"key"`
	Value          []byte   `json:"value"`
	Headers        []Header `json:"headers,omitempty"`
}

// Header is a header of a record. A nil value is null.
type Header struct {
	Key   string `json:"key"`
	Value []byte `json:"value"`
}

// The bits of the attributes above those of the codec.
const (
	appendTime = 1 << (iota + 3)
	transactional
	control
	deleteHorizon
)

// sampleTime is 2023-11-14 in milliseconds since 1970.
const sampleTime = 1_700_000_000_000

// BatchOf returns a batch without a producer. The offsets and timestamps of its records are consecutive.
func BatchOf(records ...Record) Batch {
	b := Batch{BaseTimestamp: sampleTime, MaxTimestamp: sampleTime, ProducerID: -1, ProducerEpoch: -1, BaseSequence: -1}
	b.Records = append([]Record{}, records...)
	for i := range b.Records {
		b.Records[i].OffsetDelta, b.Records[i].TimestampDelta = i, int64(i)
		b.LastOffsetDelta, b.MaxTimestamp = i, sampleTime+int64(i)
	}
	return b
}

// ControlBatch returns a batch with one control record.
func ControlBatch(controlType int16, value []byte) Batch {
	b := BatchOf(Record{Key: binary.BigEndian.AppendUint16(make([]byte, 2), uint16(controlType)), Value: value})
	b.Attributes = control
	return b
}

// Marker returns the batch that ends the transaction of a producer.
func Marker(controlType int16, producer int64) Batch {
	b := ControlBatch(controlType, make([]byte, 6)) // version 0, and the epoch of the coordinator
	b.Attributes, b.ProducerID, b.ProducerEpoch = control|transactional, producer, 0
	return b
}

// at returns the batch at another offset.
func (b Batch) at(offset int64) Batch {
	b.BaseOffset = offset
	return b
}

// of returns the batch as one in a transaction of a producer.
func (b Batch) of(producer int64, sequence int32) Batch {
	b.Attributes |= transactional
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = producer, 0, sequence
	return b
}

// packed returns the batch with the compressed data that has a name in packed.txt.
func (b Batch) packed(codec record.Codec, name string) Batch {
	b.Attributes |= int16(codec)
	b.Compressed = packedData()[name]
	return b
}

// timed returns the batch with other timestamps, given as deltas.
func (b Batch) timed(deltas ...int64) Batch {
	b.MaxTimestamp = b.BaseTimestamp + deltas[0]
	for i, delta := range deltas {
		b.Records[i].TimestampDelta, b.MaxTimestamp = delta, max(b.MaxTimestamp, b.BaseTimestamp+delta)
	}
	return b
}

// message is a message of magic 0 or 1. If it has Messages, it is their wrapper.
type message struct {
	Offset     int64     `json:"offset"`
	Magic      int8      `json:"magic"`
	Attributes int8      `json:"attributes"`
	Timestamp  *int64    `json:"timestamp,omitempty"`
	Key        []byte    `json:"key"`
	Value      []byte    `json:"value"`
	Messages   []message `json:"messages,omitempty"`
}

// messagesOf returns records as messages with consecutive offsets.
func messagesOf(magic int8, offset int64, records []Record) (all []message) {
	for i, r := range records {
		m := message{Offset: offset + int64(i), Magic: magic, Key: r.Key, Value: r.Value}
		if magic > 0 {
			m.Timestamp = new(sampleTime + int64(i))
		}
		all = append(all, m)
	}
	return all
}

// wrap returns the wrapper of messages, with the compressed data that has a name in packed.txt.
func wrap(inner []message, codec record.Codec, name string) message {
	first, last := inner[0], inner[len(inner)-1]
	w := message{Offset: last.Offset, Magic: last.Magic, Attributes: int8(codec), Timestamp: last.Timestamp, Value: packedData()[name]}
	for _, m := range inner {
		if m.Magic > 0 {
			m.Offset -= first.Offset
		}
		w.Messages = append(w.Messages, m)
	}
	return w
}

// Encode returns the bytes of entries.
func Encode(layouts *record.Layouts, entries ...Entry) ([]byte, error) {
	list, err := json.Marshal(append([]Entry{}, entries...))
	if err != nil {
		return nil, err
	}
	return EncodeJSON(layouts, list)
}

// EncodeJSON returns the bytes of one entry in the form of package jsonform, or of an array of entries.
func EncodeJSON(layouts *record.Layouts, text []byte) ([]byte, error) {
	if err := json.Unmarshal(text, new(json.RawMessage)); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) {
		text = fmt.Appendf(nil, "[%s]", text)
	}
	text = fmt.Appendf(nil, `{"batches":%s}`, text)
	field := layout.Literal("Field", "struct", "", layout.Batch, layout.Part{Name: "batches", Type: "records", Kind: layout.Records})
	data, err := jsonform.Encode(nil, field, text, layouts)
	if err != nil {
		return nil, err
	}
	return data[layout.Records.Prefix().Width():], nil
}
