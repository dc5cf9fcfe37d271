package walk

import (
	"strconv"
	"strings"
)

// Meaning is the type that a schema gives a value, such as a time or a decimal, which the JSON of the value does not show.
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
	Struct                          // an object whose schema names another type than a decimal
)

// StructNamed returns the meanings of an object whose type has a name. Only an object with the fields of Debezium's
// VariableScaleDecimal has a meaning, because filters treat such an object as a number unless its schema names another type.
func StructNamed(name string, hasScale bool) []Meaning {
	if !hasScale || name[strings.LastIndex(name, ".")+1:] == "VariableScaleDecimal" {
		return nil
	}
	return []Meaning{{Kind: Struct}}
}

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

// Type is a part of a schema, for a walk through a whole value.
type Type interface {
	// Inner returns the type of a field, or of the elements of an array or a map. It returns nil if there is none.
	Inner(name string) Type
	// Meanings returns the meanings of a scalar, of which a union has several.
	Meanings() []Meaning
	// IsNamed reports whether the type, or a branch of its union, has a full name.
	IsNamed(name string) bool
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

// BytesWithScale returns the meaning of bytes that can have the parameter scale of Kafka Connect.
func BytesWithScale(scale string) Meaning {
	n, err := strconv.ParseInt(scale, 10, 32)
	if err != nil {
		return Meaning{Kind: Base64}
	}
	return Meaning{Kind: Unscaled, Scale: int(n)}
}
