// Package table writes exchanges as tables that DuckDB, Spark, ClickHouse and other engines
// read: Parquet files in folders.
//
//	exchanges         one row for each exchange
//	topic_partitions  one row for each exchange and partition
//	addresses         addresses of brokers that clients learned from responses
//	findings          the problems that kscope report finds
//	api_versions      the versions of each API that releases of Kafka support
//
// A [LogWriter] writes the tables batches and records, with the contents of log directories.
//
// The structs [Exchange], [Partition], [Address], [Finding] and [APIVersion] define the columns. Their
// tags have the names, encodings and descriptions. The tests of the package generate the
// documentation, the views of all engines, the tables of ClickHouse and a dashboard from them.
//
// # Files
//
//	DIR/exchanges/dt=2026-12-16/hh=08/broker-1-20261216T081500.123456Z.parquet
//
// A [Writer] collects the exchanges that end in an interval, such as five minutes. Its files
// appear in the folder when the interval is over, completely or not at all. If the process
// is killed, the exchanges of the current interval are lost, and the next Writer reports it.
// The folders dt and hh are the day and hour in UTC in which the interval began.
//
// Groups of 16,384 rows are sorted by API and client id, because similar rows compress better.
// Within both, they are in the order in which the exchanges ended.
//
// # Reading
//
// A [Folder] reads only the columns that the filter and the sinks need. Each of the two large tables
// is decoded ahead by goroutines, a column each, while the sinks receive earlier rows in their order.
// Results therefore do not depend on the number of processors. A filter runs again only if its columns
// differ from the row before, and a traffic.RunSink receives similar rows at once.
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
//
// Package columnar writes the two large tables, and reads all. The others have few rows, or are not
// written by a service, and use the library's writer. Its option that omits the bounds of pages is not
// used: it writes empty text as the bounds, and readers then skip pages that match.
package table
