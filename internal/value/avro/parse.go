package avro

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	library "github.com/twmb/avro"

	"github.com/kscope/kscope/internal/value/walk"
)

// maxNesting limits the containers of JSON in a schema. A record in a union takes four.
const maxNesting = 5 * walk.MaxDepth

// parse accepts the names and defaults that registries accept although the specification does not.
// Neither changes the encoding. With references, the result is a record with a field for each text,
// because the library's cache would parse all earlier ones again for each of them.
func parse(text string, references []string) (*library.Schema, error) {
	var fields []any
	var root any
	texts := append(slices.Clone(references), text)
	for i, one := range texts {
		if isRepeated := slices.Index(texts, one) < i || one == text; isRepeated && i < len(references) {
			continue
		}
		d := json.NewDecoder(strings.NewReader(one))
		d.UseNumber()
		root = nil
		if err := d.Decode(&root); err != nil {
			return nil, err
		}
		if err := simplify(root, 0); err != nil {
			return nil, err
		}
		fields = append(fields, map[string]any{"name": "schema" + strconv.Itoa(i), "type": root})
	}
	if len(references) > 0 {
		root = map[string]any{"type": "record", "name": "_references", "fields": fields}
	}
	plain, _ := json.Marshal(root) // it was JSON before
	return library.Parse(string(plain), library.WithLaxNames(nil))
}

// simplify removes the attributes that reading does not need, and checks the limits. The library's
// check of defaults can take exponential time.
func simplify(tree any, depth int) error {
	if depth > maxNesting {
		return fmt.Errorf("the schema is nested more than %d deep", maxNesting)
	}
	var inner []any
	switch v := tree.(type) {
	case []any:
		inner = v
	case map[string]any:
		for key, value := range v {
			switch key {
			case "type", "fields", "items", "values", "name", "namespace":
				inner = append(inner, value)
			case "symbols", "size", "logicalType", "precision", "scale", "doc":
			default:
				delete(v, key)
			}
		}
	case string:
		if len(v) > walk.MaxName {
			return fmt.Errorf("a name has more than %d bytes", walk.MaxName)
		}
	}
	for _, value := range inner {
		if err := simplify(value, depth+1); err != nil {
			return err
		}
	}
	return nil
}
