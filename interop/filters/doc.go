// Package filters compares the records that filters select with the rows that DuckDB selects for the same conditions.
//
// A script draws rows with all types, and writes them with other libraries as JSON, as the JSON of Kafka Connect, as Avro and as
// Protobuf. It then draws conditions, each as a filter and in SQL. That SQL has the differences that the manual lists.
// As many further conditions are only drawn in SQL, and both get the same text.
//
//	go -C interop test ./filters -seed 7 -filters 2000
package filters
