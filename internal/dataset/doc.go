// Package dataset defines the format of a folder of tables, which package table writes and package
// stored reads: Parquet files for DuckDB, Spark, ClickHouse and other engines.
//
//	exchanges         one row for each exchange
//	topic_partitions  one row for each exchange and partition
//	addresses         addresses of brokers that clients learned from responses
//	findings          the problems that kscope report finds
//	api_versions      the versions of each API that releases of Kafka support
//
// # Columns
//
// [ExchangeColumns] and [PartitionColumns] declare each column of the first two tables once, and bind it
// to a variable, as package flag does. Writers take a value from that variable, and readers set it. The tests of
// package table generate the documentation, the views of all engines and the tables of ClickHouse from the
// same declarations.
//
// A new column needs no new [Version]. Earlier releases ignore it, and in earlier files it is unknown.
//
// # Files
//
//	DIR/exchanges/dt=2026-12-16/hh=08/broker-1-20261216T081500.123456Z.parquet
//
// A file has the exchanges that ended in an interval. The folders dt and hh are the day and hour in UTC in
// which that began. The file of topic_partitions with the same name has their partitions, in the same order.
//
// # Types
//
// The types and encodings are those that all engines support. Numbers that queries add up
// have 64 bits, since some engines add in the type of the column. Missing text is empty
// instead of null. No column has a name that is reserved in SQL.
//
// # Design
//
// Partitions have a table of their own. A list inside a row would be smaller, but DuckDB,
// Spark and ClickHouse have different syntax for it. An idle Fetch with thousands of
// partitions has no row there, because nothing happened to them.
//
// Numbers are not delta encoded, because some readers do not support it.
package dataset
