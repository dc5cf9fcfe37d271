// Package body builds message bodies from Go values.
//
// A body is the map that encoding/json makes of Kafka's JSON form (see package
// jsonform): structs are map[string]any, arrays []any, numbers json.Number. Code
// that builds one may also use Go's integers, []byte instead of base64, and [Partitions].
//
// The same map works for all versions of a message. Fields that a version lacks
// are left out, missing fields have their default, and so does null where the
// version does not allow it. A missing errorMessage is null where that is allowed,
// as in responses of real brokers, because clients print an empty message instead
// of their own description of the error.
//
// This is the only value model of the project. It exists for code that invents
// messages, such as the fake broker, faults and conformance checks. Code that only
// reads messages uses the tape.
package body
