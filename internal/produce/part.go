package produce

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/connect"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/msgpack"
	"github.com/kscope/kscope/internal/value/walk"
)

// part describes the keys or the values of a topic: their usual format, and the schema that encodes new keys or values.
type part struct {
	target      *Target
	decoder     *content.Decoder
	schemas     Schemas
	inputFormat Format
	notes       *notes
	values      *part // the values of the same topic; for the values, the part itself

	isKey bool
	name  string

	newest  []content.Record // the newest records of the topic whose key or value is not empty
	decoded []value.Result   // see decodedNewest
	usual   []shape          // the format of the topic, the most frequent shape first
	counts  map[shape]int
	// numberSize is the common size in bytes of the newest keys or values if they look like binary numbers, or else 0. A number can
	// resemble text or the prefix of a schema by chance.
	numberSize int
	// takesText and takesJSON report that the topic has plain text or plain JSON. Both are false if there is a registry, which could
	// demand a schema.
	takesText, takesJSON bool

	gate *value.Gate // checks the rules of the registry; nil until it is needed

	isChosen   bool // the method editor has set the following fields
	encoder    *value.Editor
	hasSubject bool // the encoder has the newest schema of the topic's subject
	err        error
	siblings   []*value.Editor // encoders for the other types that the newest records have
}

// parts are the keys and the values of the target.
type parts struct{ keys, values *part }

// newParts infers the formats of the keys and the values of the target from its newest records.
func newParts(o InputOptions, notes *notes) parts {
	keys := newPart(o, notes, true)
	values := newPart(o, notes, false)
	keys.values = values
	values.values = values
	return parts{keys, values}
}

func newPart(o InputOptions, notes *notes, isKey bool) *part {
	p := &part{
		target: o.Target, decoder: o.Decoder, schemas: o.Schemas, inputFormat: o.Format, notes: notes,
		isKey: isKey, name: "value", counts: map[shape]int{},
	}
	if isKey {
		p.name = "key"
	}
	for _, r := range o.Target.Newest {
		if len(p.of(&r)) > 0 {
			p.newest = append(p.newest, r)
		}
	}
	p.numberSize = p.sizeOfNumbers()
	for _, r := range p.newest {
		p.shapeOf(&r) // a record that is MessagePack for sure decides for the others
	}
	for _, r := range p.newest {
		p.counts[p.shapeOf(&r)]++
	}
	// Records with a rare shape are poison pills. Of the frequent shapes, only the strictest count,
	// because their consumers reject the rest.
	const rare = 5
	strictest := 0
	for _, r := range p.newest {
		if s := p.shapeOf(&r); p.counts[s]*rare > len(p.newest) && !slices.Contains(p.usual, s) {
			p.usual = append(p.usual, s)
			strictest = max(strictest, s.strictness())
		}
	}
	p.usual = slices.DeleteFunc(p.usual, func(s shape) bool { return s.strictness() < strictest })
	slices.SortStableFunc(p.usual, func(a, b shape) int { return p.counts[b] - p.counts[a] })
	if o.Schemas.Source == nil {
		p.takesText = len(p.usual) == 0 || p.usual[0] == shape{kind: format.Text}
		p.takesJSON = !p.takesText && p.usual[0] == shape{kind: format.JSON}
	}
	return p
}

// sizeOfNumbers returns the size of the newest keys or values if they look like binary numbers, or else 0. They do if all have
// the size of one numeric type, and no format such as text explains all of them.
func (p *part) sizeOfNumbers() int {
	formats := map[format.Format]bool{}
	sizes := map[int]bool{}
	for _, r := range p.newest {
		f := format.Prefix(p.of(&r))
		if f.Kind == format.Binary && msgpack.MayBe(p.of(&r)) && p.decode(&r).Format == value.MessagePack {
			return 0
		}
		if f.Kind == format.Binary && wire.IsPrintable(p.of(&r)) {
			f.Kind = format.Text
		}
		formats[f] = true
		sizes[len(p.of(&r))] = true
	}
	isOfNumber := slices.ContainsFunc(format.Scalars(), func(s format.Scalar) bool { return sizes[s.Size()] })
	hasFormat := len(formats) == 1 && !formats[format.Format{}]
	if len(sizes) > 1 || !isOfNumber || hasFormat {
		return 0
	}
	return len(p.of(&p.newest[0]))
}

// of returns the key of a record if the part is the keys, and otherwise its value.
func (p *part) of(r *content.Record) []byte {
	if p.isKey {
		return r.Key
	}
	return r.Value
}

// infoOf returns the description of a record's key, or of its value.
func (p *part) infoOf(r *Record) *partInfo {
	if p.isKey {
		return &r.keyInfo
	}
	return &r.valueInfo
}

// shape is the coarse format of a key or value. A consumer that expects one shape usually fails on another.
type shape struct {
	kind      format.Kind
	inHeader  bool         // a header has the id of the schema
	isQuoted  bool         // the text is a string of JSON, with quotes
	isWrapped bool         // the JSON has the envelope of Kafka Connect
	unwrapped value.Format // MessagePack or a compression, as kscope records finds it; "" for all others
}

// shapeOf returns the shape of a record's key or value, which must not be null.
func (p *part) shapeOf(r *content.Record) shape {
	const longest = 64
	data := p.of(r)
	inHeader := slices.ContainsFunc(r.Headers, func(h value.Header) bool { return h.IsAboutSchemaOf(p.isKey) })
	switch {
	case isJSON(bytes.TrimPrefix(data, []byte("\ufeff"))):
		_, _, isWrapped := connect.Split(data)
		return shape{kind: format.JSON, inHeader: inHeader, isWrapped: isWrapped}
	case inHeader, format.IsShortDouble(data), len(data) == p.numberSize && len(data) > 0 && !wire.IsPrintable(data):
		return shape{kind: format.Binary, inHeader: inHeader}
	}
	if msgpack.MayBe(data) || value.CompressionOf(data) != "" || p.schemas.NamedFormat(p.isKey, p.target.Topic) == value.MessagePack {
		if f := p.decode(r); f.IsUnwrapped() {
			return shape{kind: format.Binary, unwrapped: f.Format}
		}
	}
	isNumber := len(data) == 4 || len(data) == 8 // a small int or long begins with a zero byte, like the prefix of a schema
	// A key with the size of a number only counts as prefixed if the keys of the topic have schema ids.
	if kind := format.Prefix(data).Kind; kind != format.Binary && !(isNumber && p.isKey && !p.hasIDs()) {
		return shape{kind: kind}
	}
	if start := data[:min(len(data), longest)]; wire.IsPrintable(start) || wire.IsText(bytes.TrimSpace(data)) {
		return shape{kind: format.Text, isQuoted: firstByte(data) == '"' && isValid(data)}
	}
	return shape{kind: format.Binary}
}

// isUsualText is a shortcut for the most common input. It reports whether a key or value comes from a line of text, needs no
// schema, and has the format of the topic.
func (p *part) isUsualText(r *Record) bool {
	isPlain := r.origin == nil && r.Headers == nil && p.encoder == nil
	return isPlain && (p.takesText || p.takesJSON && p.infoOf(r).isJSON)
}

// isJSON reports whether data is a valid object or array of JSON.
func isJSON(data []byte) bool {
	if c := firstByte(data); c != '{' && c != '[' {
		return false
	}
	return isValid(data)
}

// isValid reports whether some bytes are JSON of any kind.
func isValid(data []byte) bool {
	ok, _ := walk.Valid(data)
	return ok
}

// hasIDs reports whether the keys or values of the topic usually have the id of a schema.
func (p *part) hasIDs() bool { return len(p.usual) > 0 && p.usual[0].hasSchemaID() }

func (s shape) hasSchemaID() bool { return s.inHeader || format.Format{Kind: s.kind}.HasSchemaID() }

// strictness is higher for a shape whose consumers reject more. It is 0 for text, and for bytes without a sign of their format.
func (s shape) strictness() int {
	switch {
	case s.hasSchemaID():
		return 2
	case s.unwrapped != "":
		return 1
	case s.kind == format.Text && !s.isQuoted, s.kind == format.Binary, s.kind == format.Empty:
		return 0
	}
	return 1
}

// String returns the name of the shape, for a sentence such as "it is JSON".
func (s shape) String() string {
	switch {
	case s.unwrapped != "":
		return "in " + string(s.unwrapped)
	case s.inHeader:
		return s.kind.String() + " with a schema id in the headers"
	case s.isWrapped:
		return "JSON with the envelope of Kafka Connect (schema and payload)"
	case s.isQuoted:
		return "text in the quotes of JSON"
	case s.hasSchemaID(), s.kind == format.AvroSingle:
		return "in " + s.kind.String()
	}
	return s.kind.String()
}

// decodedNewest returns the newest keys or values of the topic, which it decodes in the first call.
func (p *part) decodedNewest() []value.Result {
	for i := len(p.decoded); i < len(p.newest); i++ {
		p.decoded = append(p.decoded, p.decode(&p.newest[i]).Result)
	}
	return p.decoded
}

func (p *part) hasNewest(id value.ID) bool {
	return slices.ContainsFunc(p.decodedNewest(), func(r value.Result) bool { return r.ID == id })
}

// someOf returns a text such as "3 of the newest 20 keys".
func someOf(some, all int, noun string) string {
	switch {
	case all == 1:
		return "the newest " + noun
	case some == all:
		return "the newest " + prose.Count(all, noun)
	}
	return fmt.Sprintf("%d of the newest %s", some, prose.Count(all, noun))
}

func verbFor(count int) string {
	if count == 1 {
		return "is"
	}
	return "are"
}
