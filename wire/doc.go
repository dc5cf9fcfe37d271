// Package wire reads and writes Kafka's varints and UUIDs.
//
// Deprecated: The package keeps existing programs working and gets no new features. Use
// encoding/binary for varints.
package wire
