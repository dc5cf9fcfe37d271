package registry

import (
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

// define returns a schema with all those that it refers to, which find returns.
func define(s sr.Schema, find func(version) (sr.Schema, error)) (value.Definition, error) {
	d := value.Definition{Text: []byte(s.Schema), Format: map[sr.SchemaType]value.Format{sr.TypeAvro: value.Avro, sr.TypeProtobuf: value.Protobuf, sr.TypeJSON: value.JSONSchema}[s.Type]}
	seen, size := map[sr.SchemaReference]bool{}, len(d.Text)
	var add func(references []sr.SchemaReference) error
	add = func(references []sr.SchemaReference) error {
		for _, r := range references {
			if seen[r] {
				continue
			}
			if seen[r] = true; len(seen) > maxReferences || size > value.MaxSchema {
				return fmt.Errorf("it has more than %d references, or more than %d MiB with them", maxReferences, value.MaxSchema>>20)
			}
			inner, err := find(version{r.Subject, r.Version})
			if err != nil {
				return fmt.Errorf("its reference to version %d of %s: %w", r.Version, r.Subject, err)
			}
			size += len(inner.Schema)
			if err := add(inner.References); err != nil {
				return err
			}
			d.References = append(d.References, value.Reference{Name: r.Name, Text: []byte(inner.Schema)})
		}
		return nil
	}
	err := add(s.References)
	return d, err
}
