package produce

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
)

// checkFormat returns an error for a key or value that the consumers of the topic may be unable to read.
func (in *Input) checkFormat(p *part, r *Record) error {
	isUnknown := len(p.usual) == 0 && in.Schemas.Source == nil && len(r.Headers) == 0
	if in.Verbatim || isUnknown || p.of(&r.Record) == nil || p.isKey && r.hasStoredKey {
		return nil
	}
	s, e := p.shapeOf(&r.Record), r.encodings[p.index()]
	if e != nil && e.HasPrefix() { // also if it resembles a number
		s.kind = format.Prefix(p.of(&r.Record)).Kind
	}
	problem := in.compareShape(p, r, s)
	if problem == "" {
		problem = in.compareSchema(p, r, s)
	}
	isChosen := in.Schemas.replaces(p) || in.Schemas.HasFile(p.isKey, in.Target.Topic) || in.distrustsNewest()
	switch {
	case problem == "":
		return nil
	case e != nil && isChosen:
		in.noteOnce("the "+p.name+" has another format: %s", problem)
		return nil
	case e != nil:
		return fmt.Errorf("the %s would be encoded in another format than the topic has: %s; %s--verbatim writes it as it is",
			p.name, problem, p.idHint())
	case p.hasIDs() && s.kind != format.Binary && !(s.hasSchemaID() && r.isCopy[p.index()]) && in.Schemas.Source == nil:
		problem += "; --registry or --" + p.name + "-schema encodes it"
	}
	return fmt.Errorf("the %s could be a poison pill: %s; --verbatim writes it as it is", p.name, problem)
}

// compareShape describes how a shape differs from that of the newest records, or returns "".
func (in *Input) compareShape(p *part, r *Record, s shape) string {
	e, isCopy := r.encodings[p.index()], r.isCopy[p.index()]
	if s.inHeader && e == nil && !isCopy {
		return "a header names its schema, but it is not encoded"
	}
	if size := len(p.of(&r.Record)); e != nil && e.Format == value.Integer && p.numberSize > 0 && size != p.numberSize {
		return fmt.Sprintf("it has %d bytes, but %s of the topic %s %d bytes long", size,
			someOf(len(p.newest), len(p.newest), p.name), verbFor(len(p.newest)), p.numberSize)
	}
	if len(p.usual) == 0 || slices.Contains(p.usual, s) {
		return ""
	}
	usual, data := p.usual[0], p.of(&r.Record)
	isLoose, isBinary := usual.strictness() == 0, slices.Contains(p.usual, shape{kind: format.Binary})
	switch {
	case isLoose && s.kind == format.Empty:
	case s.isQuoted && slices.Contains(p.usual, shape{kind: format.Text}), usual.isQuoted && isValid(data):
	case isLoose && s.kind == format.Binary && e == nil && !isCopy: // text with colours, or in another character set
	case isBinary && e != nil && e.ID.Kind == value.NoID:
	case isBinary && isCopy && (len(data) == p.numberSize || in.fitsFile(p, r)):
	case isBinary && isCopy && s.kind == format.Text && !wire.IsPrintable(data) && format.IsProtobuf(data):
	case e != nil && s.hasSchemaID() && (p.counts[s] > 0 || in.hasNewest(p, e.ID)):
	case isCopy && in.Schemas.HasScalar(p.isKey, in.Target.Topic) && in.fitsFile(p, r):
	default:
		return fmt.Sprintf("it is %s, but %s of the topic %s %s", s, someOf(p.counts[usual], len(p.newest), p.name), verbFor(p.counts[usual]), usual)
	}
	return ""
}

// fitsFile reports whether a key or value has the schema or the type that the user has named.
func (in *Input) fitsFile(p *part, r *Record) bool {
	if !in.Schemas.HasFile(p.isKey, in.Target.Topic) {
		return false
	}
	here := in.decode(p, &r.Record)
	return here.Err == nil && here.Type != ""
}

// compareSchema describes why a key or value does not fit the schemas of the topic, or returns "".
func (in *Input) compareSchema(p *part, r *Record, s shape) string {
	subject, _ := in.encoder(p) // a copy does not depend on the registry
	e := r.encodings[p.index()]
	if !p.hasIDs() && (subject == nil || subject.ID.Kind == value.NoID) || e != nil && e == subject {
		return ""
	}
	here := in.decode(p, &r.Record)
	switch {
	case here.ID.Kind == value.NoID && subject != nil:
		return fmt.Sprintf("it is %s, but the topic has a schema (%s)", s, kindOf(subject))
	case here.Err != nil && in.Schemas.Source != nil, r.isCorrupt[p.index()] && e == nil:
		return "it does not fit its schema"
	case in.Schemas.Source == nil, subject == nil, here.ID == subject.ID:
		return ""
	case here.JSON == nil && !in.hasNewest(p, here.ID):
		return fmt.Sprintf("its schema %s is unknown (%s)", here.ID, here.Problem())
	case here.JSON != nil && !in.isTypeOfTopic(p, subject, here):
		return fmt.Sprintf("it is %s, but the topic has %s", strings.TrimSpace(string(here.Format)+" "+here.Type), kindOf(subject))
	}
	return ""
}

// isTypeOfTopic reports whether the newest schema of the topic has the type of a key or value. Without a subject, the topic can
// have any types in the formats of its newest records.
func (in *Input) isTypeOfTopic(p *part, newest *value.Editor, here content.Field) bool {
	if !p.hasSubject {
		return slices.ContainsFunc(in.decodedNewest(p), func(r value.Result) bool { return r.Format == here.Format })
	}
	same := lists.Where(in.decodedNewest(p), func(r value.Result) bool { return r.Format == here.Format && r.Type == here.Type })
	if 2*len(same) > len(p.newest) { // the newest version can have another name
		return true
	}
	e, err := in.withType(p, newest, &value.Names{Type: here.Type})
	isUnion := strings.HasPrefix(newest.Type, "(")
	return err == nil && e.Format == here.Format && (isUnion || e.Type == here.Type)
}
