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

// defaultProperty has the JSON of a default, so that the library does not check it.
const defaultProperty = "defaultAsJSON"

// unitProperty has Kafka Connect's name for what a number means, such as io.debezium.time.MicroTimestamp.
const unitProperty = "connect.name"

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
		dropInvalid(v)
		if size, ok := v["size"]; ok && !isInteger(size) {
			return fmt.Errorf(`invalid schema: "size" must be an integer, not %v`, size)
		}
		fallback, hasDefault := v["default"]
		unit := unitOf(v)
		for key, value := range v {
			switch key {
			case "type", "items", "values":
				v[key] = withoutAnnotations(value)
				inner = append(inner, v[key])
			case "fields", "name", "namespace":
				inner = append(inner, value)
			case "symbols", "size", "logicalType", "precision", "scale", "doc":
			default:
				delete(v, key)
			}
		}
		if text, err := json.Marshal(fallback); hasDefault && err == nil {
			v[defaultProperty] = string(text)
		}
		if unit != "" && len(unit) <= walk.MaxName {
			v[unitProperty] = unit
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

// unitOf returns what Kafka Connect's properties say about a number, which for a decimal is in bytes, or "".
func unitOf(object map[string]any) string {
	name, _ := object[unitProperty].(string)
	parameters, _ := object["connect.parameters"].(map[string]any)
	switch scale, hasScale := parameters["scale"]; {
	case object["type"] == "int" || object["type"] == "long":
		return name
	case object["type"] == "bytes" && hasScale:
		return fmt.Sprint(scaledBytes, scale)
	}
	return ""
}

func isInteger(v any) bool {
	_, err := strconv.Atoi(fmt.Sprint(v))
	return err == nil
}

// dropInvalid removes the annotations of a type or field that are invalid. The specification
// requires that for logical types, and Java does it for all, but the library refuses the schema.
func dropInvalid(object map[string]any) {
	for _, key := range []string{"doc", "logicalType", "namespace"} {
		if _, isText := object[key].(string); !isText {
			delete(object, key)
		}
	}
	if !isDecimal(object) {
		delete(object, "precision")
		delete(object, "scale")
		if object["logicalType"] == "decimal" {
			delete(object, "logicalType")
		}
	}
	if object["type"] != "fixed" {
		delete(object, "size")
	}
}

// isDecimal reports whether a type is a valid decimal.
func isDecimal(object map[string]any) bool {
	valid := object["logicalType"] == "decimal"
	number := func(key string) int {
		text, isNumber := object[key].(json.Number)
		n, err := strconv.Atoi(string(text))
		valid = valid && (object[key] == nil || isNumber && err == nil)
		return n
	}
	n := library.SchemaNode{LogicalType: "decimal", Precision: number("precision"), Scale: number("scale")}
	n.Type, n.Size = annotated(object)
	return valid && n.OkLogicalType()
}

// annotated returns the name and the size of the type that annotations apply to. The library
// applies those of a field to its type, or to the first branch of its union that is not null.
func annotated(tree any) (name string, size int) {
	switch v := tree.(type) {
	case string:
		return v, 0
	case []any:
		if i := slices.IndexFunc(v, func(branch any) bool { return branch != "null" }); i >= 0 {
			return annotated(v[i])
		}
	case map[string]any:
		if v["type"] != "fixed" {
			return annotated(v["type"])
		}
		size, _ = strconv.Atoi(fmt.Sprint(v["size"]))
		return "fixed", size
	}
	return "", 0
}

// withoutAnnotations returns a type in which each reference that is written as an object, such as {"name":"to","type":"shop.Place"},
// is only its name. Java ignores the other attributes, but the library takes them for a definition.
func withoutAnnotations(typ any) any {
	switch v := typ.(type) {
	case []any:
		for i, branch := range v {
			if _, isObject := branch.(map[string]any); isObject {
				v[i] = withoutAnnotations(branch)
			}
		}
	case map[string]any:
		const builtin = " null boolean int long float double bytes string record error enum fixed array map "
		name, isName := v["type"].(string)
		isDefinition := v["fields"] != nil || v["symbols"] != nil || v["size"] != nil || v["items"] != nil || v["values"] != nil
		if isName && !isDefinition && !strings.Contains(builtin, " "+name+" ") {
			return name
		}
	}
	return typ
}
