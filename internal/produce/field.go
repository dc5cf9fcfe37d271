package produce

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/jsonform"
)

// field is what an object has about a key or a value.
type field struct {
	o        object
	name     string
	shown    []byte // its JSON; nil if the member is missing
	member   string // with the original bytes, or ""
	original []byte
	format   value.Format
	sum      content.Checksum // "" if it is missing

	isEdited bool   // as far as that is known
	newKey   []byte // of the record of a value, if it was edited
}

func isNull(text []byte) bool { return text == nil || string(text) == "null" }

// encoded returns the name of the member with the bytes of a key or value, or "".
func (o object) encoded(name string) string {
	for _, member := range []string{name + "Base64", name + "Raw"} {
		if !isNull(o[member]) {
			return member
		}
	}
	return ""
}

func (o object) field(name string, sum content.Checksum) (f *field, err error) {
	f = &field{o: o, name: name, shown: o[name], member: o.encoded(name), sum: sum}
	f.format = cmp.Or(value.Format(o.text(name+"Format")), value.Text)
	switch {
	case !isNull(o[name+"Hidden"]), f.member == "" && bytes.Contains(f.shown, []byte(jsonform.Hidden)):
		return nil, fmt.Errorf("the %s has hidden secrets; read it with kscope records --reveal", name)
	case walk.Count(f.shown) > walk.MaxTree && f.member != "":
		return nil, fmt.Errorf("%s has more than %s, too many to compare; remove it to write the bytes of %s",
			name, prose.Count(walk.MaxTree, "value"), f.member)
	case f.member == "":
		return f, nil
	}
	if f.original, err = base64.StdEncoding.DecodeString(o.text(f.member)); err != nil || o[f.member][0] != '"' {
		return nil, fmt.Errorf("%s: expected a string in base64", f.member)
	}
	return f, nil
}

// isPlain reports whether the JSON of the field needs no schema.
func (f *field) isPlain() bool {
	return (f.format == value.Text || f.format == value.JSON) && f.o.text(f.name+"SchemaId") == ""
}

// wasShown reports whether the checksum is that of a text or of JSON.
func (f *field) wasShown() bool {
	return f.sum != "" && f.sum != content.WasNull && f.sum != content.WasBytes
}

// isOnlyBytes reports whether the field has bytes, and no JSON that could differ from them.
func (f *field) isOnlyBytes() bool {
	return f.member != "" && (f.shown == nil || isNull(f.shown) && strings.HasSuffix(f.member, "Base64") && !f.wasShown())
}

// literal returns the text of a string, nil for null, and other JSON without spaces.
func literal(text []byte) []byte {
	switch {
	case isNull(text):
		return nil
	case text[0] == '"':
		return []byte(new(walk.Scan(text, 0)).Unquote())
	}
	return walk.AppendCompact(nil, text)
}

func (f *field) errDiffers() error {
	return fmt.Errorf("%s differs from its bytes in %s; to write the bytes, remove the field %[1]s; "+
		"to write the new %[1]s, remove the other fields that begin with %[1]s", f.name, f.member)
}

func (f *field) errLost() error {
	return fmt.Errorf("%s is null because it has bytes that were not decoded, but %[1]sBase64 with these is missing", f.name)
}

// compareWith returns the JSON of a field with the exact numbers of the original, or nil if it is unchanged.
func (in *Input) compareWith(f *field, original []byte) (edited []byte, err error) {
	r, before, after := newRestorer(original, f.shown), walk.Scan(original, 0), walk.Scan(f.shown, 0)
	if !r.same(&before, &after) {
		r.restored, f.isEdited = nil, true
		edited = r.append(nil, &before, &after)
		in.noteSuspect(edited, original)
	}
	if r.restored != nil {
		in.noteOnce("a tool has rounded long numbers, so they are restored from %s: %s becomes %s; remove %[1]s if that is an edit",
			f.member, plainly(r.restored), r.restored)
	}
	return edited, cmp.Or(r.err, r.checkStrings(edited, original), r.checkStrings(f.newKey, original))
}

func (in *Input) noteRestored(f *field) {
	in.noteOnce("a tool has rounded long numbers, so they are restored from %s", f.member)
}

func (in *Input) noteSuspect(text, original []byte) {
	if number := suspectIn(text, original); number != nil {
		in.noteOnce("%s may have been rounded, as jq 1.6 and JavaScript do; the numbers of a record are only restored from valueRaw", number)
	}
}

// bytesOf returns the bytes for the key or the value of a record that has its headers.
func (in *Input) bytesOf(p *part, r *Record, f *field) ([]byte, error) {
	switch {
	case f.member == "" && isNull(f.shown):
		return nil, in.checkNull(p, f)
	case f.member == "":
		return in.fromJSON(p, r, f)
	case f.isOnlyBytes() && in.Schemas.replaces(p):
		return nil, fmt.Errorf("--schema-id needs JSON, but the line has only %s; read it with --registry or --value-schema", f.member)
	case f.isOnlyBytes():
		return f.original, cmp.Or(in.checkRewrite(p, r, f), in.checkSchema(p, r, f))
	case f.sum == content.WasBytes:
		return nil, f.errDiffers()
	case f.isPlain():
		return in.fromPlain(p, r, f)
	}
	return in.fromDecoded(p, r, f)
}

// checkNull returns an error if null may stand for bytes that a selection has left out.
func (in *Input) checkNull(p *part, f *field) error {
	isDecodedNull, _ := f.sum.IsOfDecoded([]byte("null"))
	_, hasMember := f.o[f.name+"Base64"]
	switch f.isEdited = f.wasShown(); {
	case in.Tombstones && !p.isKey:
	case f.sum == content.WasBytes, isDecodedNull, f.sum == "" && !f.isPlain():
		if p.isKey {
			return f.errLost()
		}
		return fmt.Errorf(`%w; add "tombstone":true to write a tombstone`, f.errLost())
	case f.sum != "", hasMember, !f.o.isSelection():
	case p.isKey:
		in.noteOnce("the key is null, as a binary one is too without keyBase64; select checksum as well to detect that")
	default:
		return fmt.Errorf(`value is null in a part of the JSON of a record, so it can be a tombstone or binary; ` +
			`select checksum and valueBase64 too, or confirm it with "tombstone":true or --tombstones`)
	}
	return nil
}

// checkRewrite reports that a null value has bytes, where the user may have set it to null to delete the key.
func (in *Input) checkRewrite(p *part, r *Record, f *field) error {
	const hint = `"tombstone":true deletes the key`
	switch isCompacted := in.Target.isCompacted; {
	case p.isKey, f.shown == nil, in.Verbatim:
	case isCompacted && in.isOwn(r):
		return fmt.Errorf("value is null, but the bytes of %s would return to their compacted topic; --verbatim writes them, and %s", f.member, hint)
	case isCompacted, in.isOwn(r):
		in.noteOnce("value is null, but the bytes of %s are written; %s", f.member, hint)
	}
	return nil
}

// checkSchema returns an error if the id in the original bytes means another schema in the registry of the target.
func (in *Input) checkSchema(p *part, r *Record, f *field) error {
	if in.Schemas.Source == nil || f.o[f.name+"Error"] != nil { // a copy of a corrupt record cannot fit
		return nil
	}
	here := in.decodeOriginal(p, r, f, in.Target.Topic)
	isOther := here.Err != nil
	if typ := f.o.text(f.name + "Type"); here.JSON != nil && f.wasShown() && !f.isPlain() {
		isSame, _ := f.sum.IsOfDecoded(here.JSON)
		isOther = isOther || !isSame || typ != "" && typ != here.Type
	}
	if !isOther || here.ID.Kind == value.NoID {
		return nil
	}
	hint := ""
	if !p.isKey {
		hint = "--schema-id latest encodes decoded JSON again, and "
	}
	return fmt.Errorf("the %s does not fit schema %s of this registry (%s); %s--verbatim writes its bytes", f.name, here.ID,
		cmp.Or(here.Problem(), "it decodes to another "+f.name), hint)
}

func (in *Input) decodeOriginal(p *part, r *Record, f *field, topic string) content.Field {
	again := content.Record{Topic: topic, Key: r.Key, Value: f.original, Headers: r.Headers}
	if p.isKey {
		again.Key = f.original
	}
	return in.decode(p, &again)
}

// fromJSON returns the bytes for a field that has no original ones.
func (in *Input) fromJSON(p *part, r *Record, f *field) ([]byte, error) {
	text := literal(f.shown)
	if f.shown[0] != '"' {
		if normal, _ := walk.Normal(text); f.sum.IsOfBytes(normal) { // a tool has only changed escapes
			text = normal
		}
	}
	if f.sum.IsOfBytes(text) && f.isPlain() {
		return in.copyPlain(p, r, f, text)
	}
	isSame, isRounded := f.sum.IsOfDecoded(f.shown)
	if f.isEdited = f.sum != "" && !isSame; isRounded {
		return nil, fmt.Errorf("a tool has rounded a number in %s, and %[1]sRaw with the exact one is missing", f.name)
	}
	if number := suspectIn(f.shown, nil); number != nil && f.isEdited && !in.Verbatim {
		return nil, fmt.Errorf("the %s has changed, and a tool may have rounded %s; keep %[1]sRaw, which has the exact numbers, "+
			"or confirm it with --verbatim", f.name, number)
	}
	in.noteSuspect(f.shown, nil)
	if number, err := strconv.ParseInt(f.o.text(f.name+"SchemaId"), 10, 32); err == nil && in.Schemas.Source != nil && !in.Schemas.replaces(p) {
		e, err := in.Schemas.Encoder(p.isKey, in.Target.Topic, value.ID{Kind: value.Number, Number: number}, f.o.text(f.name+"Type"))
		if err != nil {
			return nil, err
		}
		return in.encode(p, r, e, f.shown)
	}
	if e, err := in.encoder(p); e == nil && err == nil && !f.isPlain() && !in.Verbatim {
		return nil, fmt.Errorf("expected %sRaw with the bytes, found only decoded %s; --registry or --%[1]s-schema encodes it, "+
			"and --verbatim writes the JSON", f.name, f.format)
	}
	return in.fromNew(p, r, f.shown)
}

// fromNew returns the bytes for JSON that has no schema of its own.
func (in *Input) fromNew(p *part, r *Record, text []byte) ([]byte, error) {
	e, err := in.encoder(p)
	if e == nil || err != nil {
		return literal(text), err
	}
	return in.encode(p, r, e, walk.AppendCompact(nil, text))
}

// copyPlain returns the bytes for text or JSON that is not edited. Only a flag turns such a copy into a conversion.
func (in *Input) copyPlain(p *part, r *Record, f *field, original []byte) ([]byte, error) {
	if f.format != value.JSON || !in.isAsked(p) {
		return original, nil
	}
	e, err := in.encoder(p)
	if e == nil || err != nil {
		return original, err
	}
	return in.encode(p, r, e, in.plain.Value("", original, nil).JSON)
}

// fromPlain returns the bytes for text or JSON with original bytes.
func (in *Input) fromPlain(p *part, r *Record, f *field) ([]byte, error) {
	before := in.plain.Value("", f.original, nil) // whatever schemas this side has
	if before.JSON == nil || walk.Count(before.JSON) > walk.MaxTree {
		return nil, f.errDiffers()
	}
	switch edited, err := in.compareWith(f, before.JSON); {
	case err != nil:
		return nil, err
	case edited == nil:
		return in.copyPlain(p, r, f, f.original)
	case f.sum == "" && f.format != value.JSON, f.sum != "" && !f.sum.IsOfBytes(f.original): // either can be the new one
		return nil, f.errDiffers()
	case isNull(edited):
		return nil, nil
	default:
		return in.fromNew(p, r, edited)
	}
}

// fromDecoded returns the bytes for a field that was decoded with a schema, and has its original bytes.
func (in *Input) fromDecoded(p *part, r *Record, f *field) (_ []byte, err error) {
	topic := r.origin.topic
	if s := &in.Schemas; topic == "" || !s.HasFile(p.isKey, topic) && s.HasFile(p.isKey, in.Target.Topic) {
		topic = in.Target.Topic
	}
	isSame, isRounded := f.sum.IsOfDecoded(f.shown)
	if isSame && !in.Schemas.replaces(p) {
		if isRounded {
			in.noteRestored(f)
		}
		return f.original, in.checkSchema(p, r, f)
	}
	before, edited := in.decodeOriginal(p, r, f, topic), f.shown
	isKnown := f.isDecodedAs(before)
	if f.isEdited = f.sum != "" && !isSame; isKnown {
		if edited, err = in.compareWith(f, before.JSON); err != nil {
			return nil, err
		}
		f.isEdited = edited != nil
	}
	switch {
	case f.isEdited && isNull(f.shown):
		return nil, nil
	case in.Schemas.replaces(p) && isKnown && edited == nil:
		return in.fromNew(p, r, before.JSON)
	case in.Schemas.replaces(p) && isKnown:
		return in.fromNew(p, r, edited)
	case in.Schemas.replaces(p):
		return in.fromJSON(p, r, f)
	case edited == nil:
		return f.original, in.checkSchema(p, r, f)
	case !isKnown && f.sum == "" && in.Verbatim:
		return f.original, nil
	case !isKnown:
		return nil, cmp.Or(in.checkSchema(p, r, f), f.errNoSchema(before))
	}
	e := in.Schemas.EditAny(p.isKey, topic, f.original, r.Headers)
	if e == nil {
		return nil, fmt.Errorf("the %s was edited, but its schema is missing, or its JSON lacks a part of its bytes, such as unknown fields; "+
			"remove %s to encode only the JSON, with --registry or --%[1]s-schema", f.name, f.member)
	}
	return in.encode(p, r, e, edited)
}

// isDecodedAs reports whether the schemas of this side decode the original bytes as those of kscope records did.
func (f *field) isDecodedAs(here content.Field) bool {
	isJSON := func(format value.Format) bool { return format == value.JSON || format == value.JSONSchema }
	if here.JSON == nil || walk.Count(here.JSON) > walk.MaxTree || here.Format != f.format && !(isJSON(here.Format) && isJSON(f.format)) {
		return false
	}
	isSame, _ := f.sum.IsOfDecoded(here.JSON)
	return isSame || f.sum == ""
}

func (f *field) errNoSchema(here content.Field) error {
	hint := fmt.Sprintf("--registry or --%s-schema", f.name)
	if problem := here.Problem(); here.Err != nil {
		hint += " with the schema of the record (" + problem + ")"
	}
	if f.sum == "" {
		return fmt.Errorf("without checksum, an edit of the decoded %s cannot be detected; %s encodes it, and --verbatim writes the bytes of %s",
			f.name, hint, f.member)
	}
	return fmt.Errorf("the decoded %s was edited; %s encodes it as %s, or remove %[1]s to write the bytes of %[4]s", f.name, hint, f.format, f.member)
}

// headerPart returns the bytes for the name or the value of a header.
func (in *Input) headerPart(o object, name string, decode func([]byte) content.Field) ([]byte, error) {
	f, err := o.field(name, "")
	switch {
	case err != nil:
		return nil, err
	case f.member == "" && !f.isPlain():
		return nil, fmt.Errorf("expected %sRaw or %[1]sBase64 with the bytes, found only decoded %s", name, f.format)
	case f.member == "":
		in.noteSuspect(f.shown, nil)
		return literal(f.shown), nil
	case f.isOnlyBytes():
		return f.original, nil
	}
	before := decode(f.original)
	if before.JSON == nil || walk.Count(before.JSON) > walk.MaxTree {
		return nil, f.errDiffers()
	}
	switch edited, err := in.compareWith(f, before.JSON); {
	case err != nil, edited == nil:
		return f.original, err
	case f.format == value.JSON && f.isPlain():
		return literal(edited), nil
	}
	return nil, f.errDiffers()
}
