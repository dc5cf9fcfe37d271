package produce

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/internal/wire"
)

// part is the keys or the values of an input.
type part struct {
	isKey bool
	name  string

	newest  []content.Record // of the topic, as far as they have bytes in this part
	decoded []value.Result   // see Input.decodedNewest
	usual   []shape          // the format of the topic, the most frequent shape first
	counts  map[shape]int

	isChosen bool // the following fields are set
	encoder  *value.Editor
	err      error
}

func newPart(isKey bool, t *Target) part {
	p := part{isKey: isKey, name: "value", counts: map[shape]int{}}
	if isKey {
		p.name = "key"
	}
	for _, r := range t.Newest {
		if len(p.of(&r)) > 0 {
			p.newest = append(p.newest, r)
			p.counts[p.shapeOf(&r)]++
		}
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
	return p
}

func (p *part) of(r *content.Record) []byte {
	if p.isKey {
		return r.Key
	}
	return r.Value
}

// index returns 0 for the keys, and 1 for the values.
func (p *part) index() int {
	if p.isKey {
		return 0
	}
	return 1
}

// shape is as much of a format as each consumer depends on.
type shape struct {
	kind     format.Kind
	inHeader bool // the id of a schema
}

// shapeOf returns the shape of a part that is not null.
func (p *part) shapeOf(r *content.Record) shape {
	const longest = 64
	data := p.of(r)
	if slices.ContainsFunc(r.Headers, func(h value.Header) bool { return h.IsAboutSchemaOf(p.isKey) }) {
		return shape{inHeader: true}
	}
	if isJSON(bytes.TrimPrefix(data, []byte("\ufeff"))) {
		return shape{kind: format.JSON}
	}
	isNumber := len(data) == 4 || len(data) == 8 // which can resemble a prefix
	if kind := format.Prefix(data).Kind; kind != format.Binary && !(isNumber && p.isKey && !p.hasIDs()) {
		return shape{kind: kind}
	}
	if start := data[:min(len(data), longest)]; wire.IsPrintable(start) || wire.IsText(bytes.TrimSpace(data)) {
		return shape{kind: format.Text}
	}
	return shape{kind: format.Binary}
}

// isJSON reports whether some bytes are an object or an array.
func isJSON(data []byte) bool {
	if c := firstByte(data); c != '{' && c != '[' {
		return false
	}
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
	case s.kind == format.Text, s.kind == format.Binary, s.kind == format.Empty:
		return 0
	}
	return 1
}

// String returns a name for use after "is".
func (s shape) String() string {
	switch {
	case s.inHeader:
		return "described by a schema id in the headers"
	case s.hasSchemaID(), s.kind == format.AvroSingle:
		return "in " + s.kind.String()
	}
	return s.kind.String()
}

// checkFormat returns an error for a key or value that the consumers of the topic may be unable to read.
func (in *Input) checkFormat(p *part, r *Record) error {
	if in.Verbatim || p.of(&r.Record) == nil || p.isKey && r.hasStoredKey || len(p.usual) == 0 && in.Schemas.Source == nil {
		return nil
	}
	s, e := p.shapeOf(&r.Record), r.encodings[p.index()]
	if e != nil && e.HasPrefix() { // also if a short key resembles a number
		s.kind = format.Prefix(p.of(&r.Record)).Kind
	}
	problem := in.compareShape(p, s, e)
	if problem == "" && e == nil {
		problem = in.compareSchema(p, r, s)
	}
	switch {
	case problem == "":
		return nil
	case e != nil && (in.Schemas.replaces(p) || in.Schemas.HasFile(p.isKey, in.Target.Topic)): // the user has chosen this format
		in.noteOnce("the "+p.name+" has another format: %s", problem)
		return nil
	case e != nil:
		return fmt.Errorf("the %s would get another format from the registry: %s; %s--verbatim writes it as it is", p.name, problem, p.idHint())
	case p.hasIDs() && !s.hasSchemaID() && s.kind != format.Binary && in.Schemas.Source == nil:
		problem += "; --registry or --" + p.name + "-schema encodes it"
	}
	return fmt.Errorf("the %s could be a poison pill: %s; --verbatim writes it as it is", p.name, problem)
}

// compareShape describes how a shape differs from that of the newest records, or returns "". The encoder may be nil.
func (in *Input) compareShape(p *part, s shape, e *value.Editor) string {
	if len(p.usual) == 0 || slices.Contains(p.usual, s) {
		return ""
	}
	usual := p.usual[0]
	switch {
	case s.kind == format.Empty && usual.strictness() == 0:
	case e != nil && e.ID.Kind == value.NoID && usual.kind == format.Binary && !usual.inHeader: // it can be text by chance
	case e != nil && s.hasSchemaID() && (p.counts[s] > 0 || in.hasNewest(p, e.ID)):
	default:
		return fmt.Sprintf("it is %s, but %s of the topic %s %s", s, someOf(p.counts[usual], len(p.newest), p.name), verbFor(p.counts[usual]), usual)
	}
	return ""
}

// compareSchema describes why a key or value that kscope has not encoded does not fit the schemas of the topic, or returns "".
func (in *Input) compareSchema(p *part, r *Record, s shape) string {
	subject, _ := in.encoder(p) // a copy does not depend on the registry
	if !p.hasIDs() && (subject == nil || subject.ID.Kind == value.NoID) {
		return ""
	}
	here := in.decode(p, &r.Record)
	isLike := func(other value.Result) bool { return other.Format == here.Format }
	switch {
	case here.ID.Kind == value.NoID && subject != nil:
		return fmt.Sprintf("it is %s, but the topic has a schema (%s)", s, kindOf(subject))
	case here.Err != nil && in.Schemas.Source != nil, r.isCorrupt[p.index()]:
		return "it does not fit its schema"
	case in.Schemas.Source == nil, in.hasNewest(p, here.ID), subject == nil:
		return ""
	case here.JSON == nil:
		return fmt.Sprintf("its schema %s is unknown (%s)", here.ID, here.Problem())
	case !isLike(subject.Result) && !slices.ContainsFunc(in.decodedNewest(p), isLike):
		return fmt.Sprintf("it is %s, but the topic has %s", here.Format, subject.Format)
	}
	return ""
}

// decodedNewest returns the newest keys or values of the topic.
func (in *Input) decodedNewest(p *part) []value.Result {
	for i := len(p.decoded); i < len(p.newest); i++ {
		p.decoded = append(p.decoded, in.decode(p, &p.newest[i]).Result)
	}
	return p.decoded
}

func (in *Input) hasNewest(p *part, id value.ID) bool {
	return slices.ContainsFunc(in.decodedNewest(p), func(r value.Result) bool { return r.ID == id })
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
