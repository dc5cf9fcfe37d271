package produce

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/connect"
	"github.com/kscope/kscope/internal/value/format"
)

// checkFormat returns an error, or prints a note, if the consumers of the topic may be unable to read a key or value.
func (c *checker) checkFormat(p *part, r *Record) error {
	info := p.infoOf(r)
	data := p.of(&r.Record)
	hasNothingToCompare := len(p.usual) == 0 && c.Schemas.Source == nil && len(r.Headers) == 0
	isFromTopic := p.isKey && r.hasStoredKey
	if c.Verbatim || hasNothingToCompare || data == nil || isFromTopic {
		return nil
	}
	s := shape{kind: format.JSON}
	e := info.encoder
	if !info.isJSON || len(r.Headers) > 0 || connect.MayBeWrapped(data) {
		s = p.shapeOf(&r.Record)
	}
	if e != nil && e.HasPrefix() { // the encoder has written a prefix, even if the bytes resemble a number
		s.kind = format.Prefix(data).Kind
	}
	problem := c.compareShape(p, r, s)
	isCertain := false
	if problem != "" {
		isText := s.kind == format.Text || s.kind == format.Empty
		lacksID := p.hasIDs() && !s.hasSchemaID()
		topicHasJSON := p.usual[0].kind == format.JSON || p.usual[0].isQuoted
		lacksEnvelope := len(p.usual) == 1 && p.usual[0].isWrapped && !s.isWrapped
		isPlain := isText || s.kind == format.JSON
		lacksWrapping := isPlain && !slices.ContainsFunc(p.usual, func(u shape) bool { return u.unwrapped == "" })
		isCertain = lacksWrapping || lacksID || lacksEnvelope || isText && topicHasJSON
	}
	if !isCertain {
		proof := c.compareSchema(p, r, s)
		problem = cmp.Or(proof, problem)
		isCertain = proof != ""
	}
	isChosen := c.Schemas.replaces(p) || c.Schemas.HasFile(p.isKey, c.Target.Topic) || p.distrustsNewest()
	switch {
	case problem == "":
		return nil
	// The record is written if the problem is a guess, or if the user has chosen this schema or --input lines.
	case !isCertain, e != nil && isChosen, e == nil && c.Format == Lines:
		c.notes.once(r.Line, "the "+p.name+" has another format: %s", problem)
		return nil
	case s.kind == format.Empty && c.Separator != "" && !p.isKey:
		problem += "; --tombstones deletes the key"
	case !p.isKey && c.deleteHint(data) != "":
		return fmt.Errorf("the value could be a poison pill: %s%s", problem, c.deleteHint(data))
	case p.usual != nil && (p.usual[0].unwrapped == value.MessagePack || p.usual[0].unwrapped == value.Gzip) && s.kind == format.JSON:
		problem += "; --" + p.name + "-schema " + strings.ToLower(string(p.usual[0].unwrapped)) + " encodes it"
		// A schema would help, and the command has no registry.
	case p.hasIDs() && s.kind != format.Binary && !s.hasSchemaID() && c.Schemas.Source == nil:
		problem += "; --registry or --" + p.name + "-schema encodes it"
	}
	return fmt.Errorf("the %s could be a poison pill: %s; --verbatim writes it as it is", p.name, problem)
}

// compareShape describes how a shape differs from that of the newest records, or returns "".
func (c *checker) compareShape(p *part, r *Record, s shape) string {
	e := p.infoOf(r).encoder
	isCopy := p.infoOf(r).isCopy
	data := p.of(&r.Record)
	if len(p.usual) == 0 {
		return ""
	}
	isInteger := e != nil && e.Format == value.Integer
	if isInteger && p.numberSize > 0 && len(data) != p.numberSize {
		return fmt.Sprintf("it has %d bytes, but %s of the topic %s %d bytes long", len(data),
			someOf(len(p.newest), len(p.newest), p.name), verbFor(len(p.newest)), p.numberSize)
	}
	switch usual := p.usual[0]; {
	case slices.Contains(p.usual, s), usual.isQuoted && isValid(data):
	case s.isWrapped && slices.Contains(p.usual, shape{kind: format.JSON, inHeader: s.inHeader}): // an envelope is JSON too
	case usual == shape{kind: format.Text} && !s.hasSchemaID(): // JSON is text too
	case usual == shape{kind: format.Binary} && (isCopy || e != nil && e.ID.Kind == value.NoID): // binary data can resemble any format
	// Some of the newest records have this kind of id, or this very schema.
	case e != nil && s.hasSchemaID() && (p.counts[s] > 0 || p.hasNewest(e.ID)):
	case isCopy && c.Schemas.HasScalar(p.isKey, c.Target.Topic) && c.fitsFile(p, r):
	default:
		return fmt.Sprintf("it is %s, but %s of the topic %s %s", s, someOf(p.counts[usual], len(p.newest), p.name), verbFor(p.counts[usual]), usual)
	}
	return ""
}

// fitsFile reports whether a key or value has the schema or the type that the user has named.
func (c *checker) fitsFile(p *part, r *Record) bool {
	if !c.Schemas.HasFile(p.isKey, c.Target.Topic) {
		return false
	}
	here := p.decode(&r.Record)
	return here.Err == nil && here.Type != ""
}

// compareSchema describes why a key or value does not fit the schemas of the topic, or returns "".
func (c *checker) compareSchema(p *part, r *Record, s shape) string {
	subject, _ := p.editor(r.Line) // the error is ignored, because a copy can be written without the registry
	e := p.infoOf(r).encoder
	if s.inHeader && e == nil && !p.infoOf(r).isCopy {
		return "a header names its schema, but it is not encoded"
	}
	topicHasSchema := p.hasIDs() || subject != nil && subject.ID.Kind != value.NoID
	usesThatSchema := e != nil && e == subject
	if !topicHasSchema || usesThatSchema {
		return ""
	}
	here := p.decode(&r.Record)
	switch {
	case here.ID.Kind == value.NoID && subject != nil:
		return fmt.Sprintf("it is %s, but the topic has a schema (%s)", s, kindOf(subject))
	case here.Err != nil && c.Schemas.Source != nil, p.infoOf(r).isCorrupt && e == nil:
		return "it does not fit its schema"
	case c.Schemas.Source == nil, subject == nil, here.ID == subject.ID:
		return ""
	case here.JSON == nil && !p.hasNewest(here.ID):
		return fmt.Sprintf("its schema %s is unknown (%s)", here.ID, here.Problem())
	case here.JSON != nil && p.hasSubject && !c.isTypeOfTopic(p, subject, here):
		return fmt.Sprintf("it is %s, but the topic has %s", strings.TrimSpace(string(here.Format)+" "+here.Type), kindOf(subject))
	}
	return ""
}

// isTypeOfTopic reports whether the subject of the topic, or most of its newest records, have the type of a key or value.
func (c *checker) isTypeOfTopic(p *part, newest *value.Editor, here content.Field) bool {
	same := lists.Where(p.decodedNewest(), func(r value.Result) bool { return r.Format == here.Format && r.Type == here.Type })
	if 2*len(same) > len(p.newest) { // the newest version of the subject can have renamed the type
		return true
	}
	e, err := p.withType(newest, &value.Names{Type: here.Type})
	isUnion := strings.HasPrefix(newest.Type, "(")
	return err == nil && e.Format == here.Format && (isUnion || e.Type == here.Type)
}
