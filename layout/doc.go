// Package layout describes the encoding of one version of a message as a flat
// program without version ranges or conditions.
//
// # Terminology
//
// A layout is a list of ops in wire order. An op reads or writes a primitive, a
// length-prefixed value, or the head of a container (struct, array, tagged fields),
// whose contents are the ops up to its End. Ops are small and numeric; the name,
// type, description, layer and default of an op are in its [Info].
//
//	struct         Struct  field...  [Tags  tagged...]  End
//	array          Array   element   Next               (no Next after a run)
//	tagged field   Tagged  value     TagEnd
//
// A run is an array whose elements have a fixed size. It has no Next op, because the
// elements are read as one block. A layer is the part of a message that an op
// belongs to, such as the header; views show each layer in its own color.
//
// # Where layouts come from
//
// [Compile] returns the layout of a (schema, version) pair. No other code evaluates
// version ranges. [Literal] returns layouts of formats that Kafka defines in code
// instead of schemas, such as frames and record batches.
//
// Package tape reads bytes with a layout; [Layout.Append] writes values with it.
//
// # Design
//
// Default values are compared as bytes. A tagged field is omitted if its bytes are those
// of the default value. This is a single rule for numbers, strings, arrays and structs.
//
// A nullable struct has two encodings. It begins with an int8, but in a tagged field
// Kafka's generator writes an unsigned varint. ConsumerGroupMemberMetadataValue is the
// only message in which the difference is visible.
package layout
