package site

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/sample"
)

// oneRecord is the name of the page that the search links to for fields of records.
const oneRecord = "one"

// batchTable returns the pages with examples of batches, including one for each
// internal topic.
func (s *Site) batchTable() []batchPage {
	one := func() batchRecord {
		return batchRecord{Key: []byte("key"), Value: []byte("value"), Headers: []batchHeader{{"header", []byte("text")}}}
	}
	three := func() []batchRecord {
		return []batchRecord{one(), {Key: []byte("key"), Headers: []batchHeader{}}, {Value: []byte("no key"), Headers: []batchHeader{}}}
	}
	inTransaction := batchOf(transactional, one())
	inTransaction.ProducerID, inTransaction.ProducerEpoch, inTransaction.BaseSequence = 7, 0, 0
	part := func(b recordBatch) func() []batchPart {
		return oneBatch(batchPart{summary: "RecordBatch v2", entries: []any{b}})
	}
	pages := []batchPage{
		{"empty", "An empty batch", "A 61-byte header and no records. Compaction keeps such batches to preserve sequence numbers and offsets.",
			part(batchOf(0))},
		{oneRecord, "A batch with one record", "A record starts with its size, followed by its attributes, its timestamp and offset relative to those of the batch, key, value and headers. Most numbers are varints.",
			part(batchOf(0, one()))},
		{"many", "A batch with three records", "Timestamps and offsets are relative to those of the batch. The second record is a tombstone: its value is null. The third has no key.",
			part(batchOf(0, three()...))},
		{"compressed", "Compressed batches", "Bits 0 to 2 of the attributes identify the codec. Everything after the record count is compressed as a whole. " +
			"The CRC covers the compressed bytes. The grid at the end of each section shows the decompressed bytes.", func() []batchPart { return s.compressed(one()) }},
		{"transactional", "A transaction: records and marker", "In a transactional batch, bit 4 of the attributes is set and there is a producer id. " +
			"The transaction ends with a marker: a batch with one control record, written by the broker.", func() []batchPart { return s.transaction(inTransaction) }},
		{"control", "Control records", "If bit 5 of the attributes is set, the record is for brokers and clients, not for applications. The key contains the type, the value is a message.",
			s.controls},
		{"message-sets", "Message sets v0 and v1", "The format before 0.11, which old clients still send: a sequence of messages, each with its own CRC and without headers or a producer. " +
			"A compressed message set is the value of a single message.", messageSets},
		{"cut", "A truncated batch", "A broker may end a Fetch response in the middle of a batch to stay within the requested size. Clients ignore the incomplete batch and fetch it again.",
			oneBatch(batchPart{summary: "the first 75 bytes of a RecordBatch v2", entries: []any{batchOf(0, one())}, modify: func(b []byte) []byte { return b[:75] }})},
		{"damaged", "A batch with an invalid CRC", "One bit of the value is flipped. The CRC covers everything from the attributes on, so brokers can set the offset and the leader epoch without recomputing it.",
			oneBatch(batchPart{summary: "RecordBatch v2, one bit changed", entries: []any{batchOf(0, one())},
				modify: func(b []byte) []byte { b[bytes.Index(b, []byte("value"))] ^= 1; return b }})},
	}
	return append(pages, s.topicPages()...)
}

func (s *Site) compressed(r batchRecord) (parts []batchPart) {
	r.Value = bytes.Repeat(r.Value, 24)
	for c := record.Gzip; c.Known(); c++ {
		parts = append(parts, batchPart{title: c.String(), summary: "RecordBatch v2, " + c.String(), entries: []any{batchOf(int16(c), r)}})
	}
	return parts
}

// transaction returns a transactional batch and the marker that commits it.
func (s *Site) transaction(b recordBatch) []batchPart {
	entries := []any{b}
	for _, c := range s.markers() {
		if c.Type != record.AbortMarker {
			marker := s.controlBatch(c)
			marker.BaseOffset = b.BaseOffset + int64(b.LastOffsetDelta) + 1
			entries = append(entries, marker)
		}
	}
	return []batchPart{{title: "Batches", summary: "two RecordBatches v2", entries: entries}}
}

// markers returns the control records that end transactions: those with the same
// value type as the abort marker.
func (s *Site) markers() (all []catalog.ControlRecord) {
	types := s.controlRecords()
	abort := slices.IndexFunc(types, func(c catalog.ControlRecord) bool { return c.Type == record.AbortMarker })
	for _, c := range types {
		if abort >= 0 && c.Message == types[abort].Message {
			all = append(all, c)
		}
	}
	return all
}

func (s *Site) controls() (parts []batchPart) {
	for _, c := range s.controlRecords() {
		parts = append(parts, batchPart{title: c.Name, summary: "control type " + strconv.Itoa(int(c.Type)) + ", value " + c.Message, entries: []any{s.controlBatch(c)}})
	}
	return parts
}

// controlRecords returns the control records whose message is in the site's
// release.
func (s *Site) controlRecords() []catalog.ControlRecord {
	return slices.DeleteFunc(slices.Clone(s.codec.Catalog.ControlRecords()), func(c catalog.ControlRecord) bool {
		_, err := s.codec.Resolve(c.Message)
		return err != nil
	})
}

// controlBatch returns a batch with one control record. Transaction markers have a
// producer.
func (s *Site) controlBatch(c catalog.ControlRecord) recordBatch {
	key := binary.BigEndian.AppendUint16(make([]byte, 2), uint16(c.Type))
	b := batchOf(control, batchRecord{Key: key, Value: s.payload(c.Message), Headers: []batchHeader{}})
	if slices.Contains(s.markers(), c) {
		b.Attributes |= transactional
		b.ProducerID, b.ProducerEpoch = 7, 0
	}
	return b
}

// payload returns the smallest sample of a message's newest version, with the
// prefix that it has in records. It returns nil for an empty name.
func (s *Site) payload(name string) []byte {
	if name == "" {
		return nil
	}
	specs, err := s.codec.Resolve(name)
	if err != nil {
		return nil
	}
	b, err := specs[0].Append(nil, sample.Source(sample.Smallest), message.Payload, message.Header{})
	if err != nil {
		return nil
	}
	return b
}

func messageSets() (parts []batchPart) {
	for magic := range int8(2) {
		version := "v" + strconv.Itoa(int(magic))
		var at *int64
		if magic > 0 {
			time := int64(sampleTime)
			at = &time
		}
		message := oldMessage{Offset: 5, Magic: magic, Timestamp: at, Key: []byte("key"), Value: []byte("value")}
		inner := []oldMessage{message, message}
		inner[1].Offset++
		if magic > 0 { // offsets in a wrapper are relative
			inner[0].Offset, inner[1].Offset = 0, 1
		}
		wrapper := oldMessage{Offset: 6, Magic: magic, Attributes: int8(record.Gzip), Timestamp: at, Messages: inner}
		parts = append(parts,
			batchPart{title: version, summary: "a message of magic " + strconv.Itoa(int(magic)), entries: []any{message}},
			batchPart{title: version + "-gzip", summary: "two messages of magic " + strconv.Itoa(int(magic)) + ", compressed with gzip", entries: []any{wrapper}})
	}
	return parts
}

// topicPages returns a page for each internal topic.
func (s *Site) topicPages() (pages []batchPage) {
	for _, t := range s.codec.Catalog.Topics() {
		pages = append(pages, batchPage{topicID(t.Topic), t.Topic,
			"A batch with the smallest sample of each kind of record in the topic.",
			func() []batchPart { return s.topicBatch(t.Topic) }})
	}
	return pages
}

func (s *Site) topicBatch(name string) []batchPart {
	var records []batchRecord
	for _, t := range s.topics() {
		if t.Topic != name {
			continue
		}
		for _, r := range t.Records {
			records = append(records, batchRecord{Key: s.payload(r.Key), Value: s.payload(r.Value), Headers: []batchHeader{}})
		}
	}
	return oneBatch(batchPart{summary: "RecordBatch v2", entries: []any{batchOf(0, records...)}, topic: name})()
}

// oneBatch returns a function for batchPage.parts with a single part.
func oneBatch(p batchPart) func() []batchPart {
	p.title = "Batch"
	return func() []batchPart { return []batchPart{p} }
}
