// Package diff compares versions of messages and releases of Kafka, for people
// who read them: as text and as HTML.
//
// A [Message] shows two versions of a message side by side, in wire order, with
// the bytes that each field takes in the smallest sample. The sign + marks what
// is new, − what is gone and ~ what differs. A [Release] lists what changed
// between two releases of Kafka. [Breaks] finds the released versions whose bytes a
// loaded schema changes, and [Layouts] and [Incompatible] compare two schemas of a message.
//
// The differences themselves come from [schema.Compare] and
// [catalog.Catalog.DiffReleases].
package diff
