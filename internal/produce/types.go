package produce

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/walk"
)

// siblingsOf returns an encoder for each other type of the newest records, if only these records have chosen the encoder.
// A topic has several types if its subjects are named after them.
func (in *Input) siblingsOf(p *part) (all []*value.Editor) {
	if p.hasSubject || in.Schemas.replaces(p) || in.Schemas.HasFile(p.isKey, in.Target.Topic) {
		return nil
	}
	seen := map[string]bool{"": true, p.encoder.Type: true}
	for i, found := range in.decodedNewest(p) {
		if seen[found.Type] || found.ID.Kind == value.NoID {
			continue
		}
		if e, _ := in.encoderLike(p, &p.newest[i], found); e != nil { // an older record of the type can have one
			all, seen[found.Type] = append(all, e), true
		}
	}
	return all
}

// otherTypes returns the types besides that of an encoder which some JSON can mean, because it fits them and names none.
func (in *Input) otherTypes(p *part, e *value.Editor, text []byte, names value.Names) (others []string) {
	if names.Type != "" {
		return nil
	}
	if e.Format == value.Protobuf {
		others = e.OtherMessages(text, lists.Each(in.decodedNewest(p), func(r value.Result) string { return r.Type }))
	}
	if e != p.encoder {
		return others
	}
	for _, sibling := range p.siblings {
		_, err := sibling.EncodeAs(text, names)
		misfit, _ := errors.AsType[*walk.Misfit](err)
		fits := err == nil || misfit != nil && misfit.Fits != nil || sibling.CheckRules() != nil // rules hide whether it does
		if fits && !slices.Contains(others, sibling.Type) {
			others = append(others, sibling.Type)
		}
	}
	return others
}

// errOtherTypes returns the error for JSON that fits other types. The result is that of the encoder.
func (p *part) errOtherTypes(e *value.Editor, others []string, result error) error {
	noun, hint := "types of the topic", ""
	if e.Format == value.Protobuf {
		noun, hint = "messages", fmt.Sprintf(", or with --%s-schema FILE#NAME", p.name)
	}
	misfit := &walk.Misfit{Text: fmt.Sprintf("%v; it fits %s", withoutPlace(result), others[0]), Fits: others}
	if result == nil {
		misfit.Fits = append([]string{e.Type}, others...)
		misfit.Text = fmt.Sprintf("it fits several %s: %s", noun, prose.Cut(prose.List(misfit.Fits), walk.MaxName))
	}
	return fmt.Errorf(`the %s cannot be encoded as %s: %w; name it with --input json and "%[1]sType":%[4]q%s`,
		p.name, kindOf(e), misfit, misfit.Fits[0], hint)
}

// checkFile examines data that a file has encoded with the schema id of other records. Only a registry can show that the file is
// that schema. Avro stores symbols and branches as indexes, so one that none of these records has may not exist in it.
// The original bytes of the line, which may be nil, count like such a record.
func (in *Input) checkFile(p *part, e *value.Editor, data, original []byte, isEdit bool) error {
	if in.Schemas.Source != nil || in.Schemas.replaces(p) || e.ID.Kind == value.NoID {
		return nil
	}
	if !isEdit {
		in.noteOnce("the "+p.name+" gets the schema id %s of other records; if the file is another version of that schema, "+
			"consumers can read other data; --registry checks that", e.ID)
	}
	if p.isKey || e.ID.Kind != value.Number || !e.HasPrefix() { // --schema-id could not confirm it
		return nil
	}
	if p.indexes[e.ID] == nil {
		p.indexes[e.ID] = map[value.Index]bool{}
		for i, found := range in.decodedNewest(p) {
			if found.ID != e.ID {
				continue
			}
			for _, index := range e.Indexes(p.of(&p.newest[i])) {
				p.indexes[e.ID][index] = true
			}
		}
	}
	own := e.Indexes(original)
	for _, index := range e.Indexes(data) {
		if !p.indexes[e.ID][index] && !slices.Contains(own, index) {
			return fmt.Errorf("the value has %s, but none of the newest records with schema %s has, so the file can be another "+
				"version; --registry checks that, and --schema-id %[2]s confirms that the file is this schema", index.Text, e.ID)
		}
	}
	return nil
}
