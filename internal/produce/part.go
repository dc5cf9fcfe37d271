package produce

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/walk"
)

// part is the keys or the values of a topic: their format, and the schema for new ones.
type part struct {
	target      *Target
	decoder     *content.Decoder
	schemas     Schemas
	inputFormat Format
	notes       *notes
	values      *part // the values of the same topic; for the values, the part itself

	isKey bool
	name  string

	newest  []content.Record // of the topic, as far as they have bytes in this part
	decoded []value.Result   // see decodedNewest
	usual   []shape          // the format of the topic, the most frequent shape first
	counts  map[shape]int
	// numberSize is the size of all the newest ones if they are numbers, which resemble texts and prefixes by chance, or 0.
	numberSize int
	// takesText and takesJSON are set if that is the format of the topic, and no registry can contradict it.
	takesText, takesJSON bool

	gate *value.Gate // nil until it is needed

	isChosen   bool // the following fields are set
	encoder    *value.Editor
	hasSubject bool // the encoder is from that
	err        error
	siblings   []*value.Editor // for the other types of the newest records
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
		p.counts[p.shapeOf(&r)]++
	}
	// A few records with another format are poison pills. So are many, if they are what the consumers of the others reject.
	const rare = 5
	strictest := 0
	for _, r := range p.newest {
		if s := p.shapeOf(&r); p.counts[s]*rare > len(p.newest) && !slices.Contains(p.usual, s) {
			p.usual, strictest = append(p.usual, s), max(strictest, s.strictness())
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

// sizeOfNumbers returns the size of the newest keys or values if that is one of a number, and they have no format in common.
func (p *part) sizeOfNumbers() int {
	formats, sizes := map[format.Format]bool{}, map[int]bool{}
	for _, r := range p.newest {
		f := format.Prefix(p.of(&r))
		if f.Kind == format.Binary && wire.IsPrintable(p.of(&r)) {
			f.Kind = format.Text
		}
		formats[f], sizes[len(p.of(&r))] = true, true
	}
	isOfNumber := slices.ContainsFunc(format.Scalars(), func(s format.Scalar) bool { return sizes[s.Size()] })
	if hasFormat := len(formats) == 1 && !formats[format.Format{}]; len(sizes) > 1 || !isOfNumber || hasFormat {
		return 0
	}
	return len(p.of(&p.newest[0]))
}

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

// shape is as much of a format as each consumer depends on.
type shape struct {
	kind     format.Kind
	inHeader bool // the id of a schema
	isQuoted bool // text as a string of JSON
}

// shapeOf returns the shape of a part that is not null.
func (p *part) shapeOf(r *content.Record) shape {
	const longest = 64
	data := p.of(r)
	inHeader := slices.ContainsFunc(r.Headers, func(h value.Header) bool { return h.IsAboutSchemaOf(p.isKey) })
	switch {
	case isJSON(bytes.TrimPrefix(data, []byte("\ufeff"))):
		return shape{kind: format.JSON, inHeader: inHeader}
	case inHeader, format.IsShortDouble(data), len(data) == p.numberSize && len(data) > 0 && !wire.IsPrintable(data):
		return shape{kind: format.Binary, inHeader: inHeader}
	}
	isNumber := len(data) == 4 || len(data) == 8 // which can resemble a prefix
	if kind := format.Prefix(data).Kind; kind != format.Binary && !(isNumber && p.isKey && !p.hasIDs()) {
		return shape{kind: kind}
	}
	if start := data[:min(len(data), longest)]; wire.IsPrintable(start) || wire.IsText(bytes.TrimSpace(data)) {
		return shape{kind: format.Text, isQuoted: firstByte(data) == '"' && isValid(data)}
	}
	return shape{kind: format.Binary}
}

// isUsualText reports quickly whether a part of a line of text has no schema, and the format of the topic, as most have.
func (p *part) isUsualText(r *Record) bool {
	isPlain := r.origin == nil && r.Headers == nil && p.encoder == nil
	return isPlain && (p.takesText || p.takesJSON && p.infoOf(r).isJSON)
}

// isJSON reports whether some bytes are an object or an array.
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

// hasIDs reports whether the format of the topic has the ids of schemas.
func (p *part) hasIDs() bool { return len(p.usual) > 0 && p.usual[0].hasSchemaID() }

func (s shape) hasSchemaID() bool { return s.inHeader || format.Format{Kind: s.kind}.HasSchemaID() }

// strictness is higher for a shape whose consumers reject more. It is 0 for text, and for bytes without a sign of their format.
func (s shape) strictness() int {
	switch {
	case s.hasSchemaID():
		return 2
	case s.kind == format.Text && !s.isQuoted, s.kind == format.Binary, s.kind == format.Empty:
		return 0
	}
	return 1
}

// String returns a name for use after "is".
func (s shape) String() string {
	switch {
	case s.inHeader:
		return s.kind.String() + " with a schema id in the headers"
	case s.isQuoted:
		return "text in the quotes of JSON"
	case s.hasSchemaID(), s.kind == format.AvroSingle:
		return "in " + s.kind.String()
	}
	return s.kind.String()
}

// decodedNewest returns the newest keys or values of the topic.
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
