package registry

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/kscope/kscope/internal/value"
)

// maxReferences limits the schemas that one refers to, directly or not.
const maxReferences = 256

// version identifies a schema in references.
type version struct {
	subject string
	number  int
}

// define returns a schema with all those that it refers to, which find returns. A reference is in
// the context of the schema that has it. Only Avro cannot be read if one is missing.
func define(s candidate, notes []string, find func(version) (entry, error)) (value.Definition, error) {
	d := value.Definition{Text: []byte(s.Schema.Schema), Notes: notes,
		Format: map[sr.SchemaType]value.Format{sr.TypeAvro: value.Avro, sr.TypeProtobuf: value.Protobuf, sr.TypeJSON: value.JSONSchema}[s.Type]}
	seen, size, rules := map[sr.SchemaReference]bool{}, len(d.Text), s.Rules
	var unknown error // why the rules of a reference are
	var add func(context string, references []sr.SchemaReference) error
	add = func(context string, references []sr.SchemaReference) error {
		for _, r := range references {
			r.Subject = qualify(context, r.Subject)
			if seen[r] {
				continue
			}
			seen[r] = true
			if len(seen) > maxReferences || size > value.MaxSchema {
				return fmt.Errorf("it has more than %d references, or more than %d MiB with them", maxReferences, value.MaxSchema>>20)
			}
			inner, err := find(version{r.Subject, r.Version})
			if err != nil {
				isAbsent := errors.Is(err, value.ErrMissing)
				if isAbsent { // but the schema itself is not
					err = errors.New(err.Error())
				}
				err = fmt.Errorf("its reference to version %d of %s: %w", r.Version, r.Subject, err)
				if _, isDown := errors.AsType[*value.SourceError](err); isDown || d.Format == value.Avro {
					return err
				}
				if !isAbsent {
					unknown = err
				}
				d.Notes = append(d.Notes, err.Error())
				continue
			}
			size, rules = size+len(inner.Schema.Schema), rules.with(inner.Rules.of(r.Subject))
			own, _ := splitSubject(r.Subject)
			if err := add(own, inner.References); err != nil {
				return err
			}
			d.References = append(d.References, value.Reference{Name: r.Name, Text: []byte(inner.Schema.Schema)})
		}
		return nil
	}
	err := add(s.context, s.References)
	d.Rules = func() ([]value.Rule, error) { return rules, unknown }
	return d, err
}
