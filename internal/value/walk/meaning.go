package walk

import (
	"strconv"
	"strings"
)

// Meaning is what a schema says about a scalar, and its JSON does not show.
type Meaning struct {
	Kind    MeaningKind
	Symbols []Symbol // of an Enum
	Scale   int      // of Unscaled
	Name    string   // of Counted, such as io.debezium.time.MicroTimestamp
}

// MeaningKind is a type whose JSON looks like that of another one.
type MeaningKind uint8

// The kinds.
const (
	Enum     MeaningKind = iota + 1 // the name of a symbol
	Decimal                         // a number as a string
	Base64                          // bytes
	Unscaled                        // the digits of a decimal of Kafka Connect, as bytes
	Counted                         // a number that Kafka Connect has a name for
)

// Symbol is a value of an enum.
type Symbol struct {
	Name   string
	Number int
}

// Meanings is a schema.
type Meanings interface {
	// MeaningsAt returns the meanings of the scalars at a path, of which a union has several. The steps are names, indexes and *.
	// An array stands for its elements, so the steps into it are optional.
	MeaningsAt(steps []string) []Meaning
}

// AfterIndex returns the steps of a path within an element of an array.
func AfterIndex(steps []string) []string {
	if len(steps) == 0 {
		return nil
	}
	if _, err := strconv.Atoi(steps[0]); err == nil || steps[0] == "*" {
		return steps[1:]
	}
	return steps
}

// ConnectSchema is the JSON of a schema that Kafka Connect's JsonConverter writes beside the payload.
type ConnectSchema string

// MeaningsAt implements Meanings.
func (s ConnectSchema) MeaningsAt(steps []string) []Meaning {
	schema := []byte(s)
	for range MaxDepth {
		switch typ := textAt(schema, "type"); {
		case typ == "array":
			schema, steps = MemberOf(schema, "items"), AfterIndex(steps)
		case len(steps) == 0:
			return connectMeanings(schema, typ)
		case typ == "map":
			schema, steps = MemberOf(schema, "values"), steps[1:]
		case typ == "struct":
			schema, steps = connectField(schema, steps[0]), steps[1:]
		default:
			return nil
		}
	}
	return nil
}

// textAt returns the string in a member of valid JSON, or "" if that is no object with one.
func textAt(object []byte, name string) string {
	if len(object) == 0 || object[0] != '{' {
		return ""
	}
	member := Node{Text: MemberOf(object, name)}
	if len(member.Text) == 0 || member.Kind() != "string" {
		return ""
	}
	return member.Unquote()
}

func connectField(schema []byte, name string) []byte {
	fields := Node{Text: MemberOf(schema, "fields")}
	if len(fields.Text) == 0 || fields.Kind() != "array" {
		return nil
	}
	for _, field := range fields.Items() {
		if textAt(field.Text, "field") == name {
			return field.Text
		}
	}
	return nil
}

func connectMeanings(schema []byte, typ string) []Meaning {
	scale := textAt(MemberOf(schema, "parameters"), "scale")
	switch {
	case typ == "bytes" && scale != "": // other bytes stay text, so that a search need not decode each record
		return []Meaning{BytesWithScale(scale)}
	case strings.HasPrefix(typ, "int"):
		return []Meaning{{Kind: Counted, Name: textAt(schema, "name")}}
	}
	return nil
}

// BytesWithScale returns the meaning of bytes that can have the parameter scale of Kafka Connect.
func BytesWithScale(scale string) Meaning {
	n, err := strconv.ParseInt(scale, 10, 32)
	if err != nil {
		return Meaning{Kind: Base64}
	}
	return Meaning{Kind: Unscaled, Scale: int(n)}
}
