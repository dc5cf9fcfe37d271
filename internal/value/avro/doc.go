// Package avro indexes values in Avro's binary encoding on a tape, and writes them as JSON.
//
// The JSON is plain, unlike that of Avro's specification: a union is the value of its branch,
// bytes are base64, and decimals, times and UUIDs are text. A value is read with the schema
// of its writer; there is no resolution against another one.
package avro
