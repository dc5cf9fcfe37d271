// Package jsonform converts messages to JSON and back, in the form of Kafka's
// generated JSON converters.
//
// # The form
//
// An object contains the fields of the version, by their lowerCamel names.
// Tagged fields with their default value are left out. Integers are JSON
// numbers, also those of 64 bits; bytes are base64; UUIDs are Kafka's text of 22
// characters; null is null. There are three additions to Kafka's form:
//
//   - Fields of type records are arrays of batches and messages, with the names
//     of Kafka's record formats. Bytes that are neither are base64, as an element
//     or instead of the array. Compressed records are there twice: packed in
//     compressedRecords, and unpacked in records.
//     Records and headers can have keyText and valueText, the text of their bytes,
//     beside key and value or instead of them.
//   - _taggedFields contains the tagged fields that the schema does not define,
//     as {"tag": 7, "data": "base64"}.
//   - _raw contains the whole input in base64 if it is not canonical, so that
//     encoding the fields would result in other bytes.
//
// On a redacted tape (see tape.Tape.Redact), secrets are {"_hidden":true}, which Encode
// rejects.
//
// # Guarantees
//
// For every input that can be read without an error, Encode returns the input
// again when it gets the output of AppendLossless.
//
// Encode accepts the members of an object in any order, and uses the default for
// missing ones. It rejects what Kafka rejects: null for fields that cannot be
// null, numbers that are out of range, and fields that the version does not have,
// unless they are ignorable or have their default value. It also rejects words, such as
// "test", that are valid base64 by accident, in records without timestampDelta or
// offsetDelta, which only people write. Errors contain the path, the line and the column.
//
// # Design
//
// JSON cannot express that a varint was over-long. _raw avoids a notation for each such
// case. Encoding returns it unless a field was changed.
//
// Compressed records are in JSON twice. Libraries do not compress to the same bytes, so
// decompressed records alone would not restore the input. JSON contains the compressed
// bytes as well, and encoding uses them if they still match the records.
package jsonform
