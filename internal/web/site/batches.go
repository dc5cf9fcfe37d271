package site

import (
	"encoding/json"
	"fmt"
	"io"
	"path"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
	"github.com/kscope/kscope/view"
)

// batchPage is a page with examples of record batches. They are encoded from JSON
// with the layouts of package record and then decoded, as messages are.
type batchPage struct {
	Name  string // of the folder below records/
	Title string
	Intro string
	parts func() []batchPart
}

// batchPart is a section of a batchPage.
type batchPart struct {
	title   string // one word
	summary string
	entries []any                 // recordBatch or oldMessage
	topic   string                // the internal topic of the records, "" for none
	modify  func(b []byte) []byte // changes the encoded bytes; may be nil
}

// Dir returns the page's folder.
func (b batchPage) Dir() string { return path.Join("records", b.Name) }

// recordBatch is a batch with magic 2 in the JSON form of package jsonform.
type recordBatch struct {
	BaseOffset           int64         `json:"baseOffset"`
	PartitionLeaderEpoch int32         `json:"partitionLeaderEpoch"`
	Attributes           int16         `json:"attributes"`
	LastOffsetDelta      int           `json:"lastOffsetDelta"`
	BaseTimestamp        int64         `json:"baseTimestamp"`
	MaxTimestamp         int64         `json:"maxTimestamp"`
	ProducerID           int64         `json:"producerId"`
	ProducerEpoch        int16         `json:"producerEpoch"`
	BaseSequence         int32         `json:"baseSequence"`
	Records              []batchRecord `json:"records"`
}

// batchRecord is a record; a nil key or value is null.
type batchRecord struct {
	TimestampDelta int64         `json:"timestampDelta"`
	OffsetDelta    int           `json:"offsetDelta"`
	Key            []byte        `json:"key"`
	Value          []byte        `json:"value"`
	Headers        []batchHeader `json:"headers"`
}

type batchHeader struct {
	Key   string `json:"key"`
	Value []byte `json:"value"`
}

// batchOf returns a batch without a producer. The offsets and timestamps of its
// records are consecutive.
func batchOf(attributes int16, records ...batchRecord) recordBatch {
	b := recordBatch{Attributes: attributes, BaseTimestamp: sampleTime, MaxTimestamp: sampleTime, ProducerID: -1, ProducerEpoch: -1, BaseSequence: -1, Records: append([]batchRecord{}, records...)}
	for i := range b.Records {
		b.Records[i].OffsetDelta, b.Records[i].TimestampDelta = i, int64(i)
		b.LastOffsetDelta, b.MaxTimestamp = i, sampleTime+int64(i)
	}
	return b
}

// sampleTime is 2023-11-14 in milliseconds since 1970.
const sampleTime = 1_700_000_000_000

// Bits of a batch's attributes.
const (
	transactional = 1 << 4
	control       = 1 << 5
)

// oldMessage is a message with magic 0 or 1. If it has Messages, it is the wrapper
// of a compressed message set.
type oldMessage struct {
	Offset     int64        `json:"offset"`
	Magic      int8         `json:"magic"`
	Attributes int8         `json:"attributes"`
	Timestamp  *int64       `json:"timestamp,omitempty"` // only with magic 1
	Key        []byte       `json:"key"`
	Value      []byte       `json:"value,omitempty"`
	Messages   []oldMessage `json:"messages,omitempty"`
}

// write encodes a part.
func (p batchPart) write(c *record.Layouts) ([]byte, error) {
	text, err := json.Marshal(map[string]any{"records": p.entries})
	if err != nil {
		return nil, err
	}
	l := layout.Literal("Field", "struct", "", layout.Batch, layout.Part{Name: "records", Type: "records", Kind: layout.Records})
	b, err := jsonform.Encode(nil, l, text, c)
	if err != nil {
		return nil, err
	}
	b = b[layout.Records.Prefix().Width():]
	if p.modify != nil {
		b = p.modify(b)
	}
	return b, nil
}

// section encodes a part and decodes it.
func (s *Site) section(p batchPart) (view.Section, error) {
	b, err := p.write(s.codec.Records)
	if err != nil {
		return view.Section{}, fmt.Errorf("%s: %w", p.title, err)
	}
	t := &tape.Tape{}
	t.Read(b, nested.New(s.codec, nested.Options{Topic: p.topic}), func(b tape.Builder) { b.Nest(tape.RecordsField) })
	d := &view.Doc{Tape: t, Names: message.NewNames(s.codec.Catalog)}
	return view.Section{Title: p.title, Summary: p.summary + ", " + prose.Count(len(b), "byte"), Doc: d}, nil
}

func (s *Site) batchPages() (pages []*page) {
	for _, b := range s.batchTable() {
		p := &page{dir: b.Dir(), title: b.Title, about: b.Intro, nav: "records", body: func(w io.Writer, _ *page) error {
			g := &view.Page{Title: b.Title, Intro: b.Intro}
			var docs []*view.Doc
			for _, part := range b.parts() {
				section, err := s.section(part)
				if err != nil {
					return err
				}
				g.Sections, docs = append(g.Sections, section), append(docs, section.Doc)
			}
			g.Legend = view.Layers(docs...)
			return g.HTML(w, view.Options{})
		}}
		pages = append(pages, p)
	}
	return pages
}
