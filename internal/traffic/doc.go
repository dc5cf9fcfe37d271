// Package traffic connects a source of Kafka traffic to any number of outputs:
//
//	source → segments → exchanges → events → filter → sinks
//
// A [Source] passes TCP segments or stored rows to a [Feed]. [Run] turns them into events, and
// passes those that the filter selects to each [Sink]. The folders source and sink contain
// both, and package row the values of an event with the definitions that all sinks share.
//
// # Needs
//
// A sink declares what it reads. Run decodes no more than all sinks and the filter need
// together, and refuses a source that cannot provide it before it reads anything.
//
// A row needs no tape, because package subject reads its few fields from the bytes. A tape is only built for a damaged
// message, or when a sink asks for a body.
//
// # Agreement
//
// Package row has the only definition of each figure, such as latency, failure and rebalance. agreement_test.go compares
// the totals of all outputs, and transactions_test.go their committed offsets.
//
// # Order and concurrency
//
// Events arrive in the order in which their exchanges ended. The methods of sinks are never
// called concurrently, but not always by the same goroutine. An event contains everything about
// its exchange, and is valid until Add returns. For files, processors take turns: while one
// assembles the next batch of exchanges, another one decodes the batch that it has assembled and calls the sinks.
// It decodes several small exchanges in a row, which a [BulkSink] also gets together.
// The list writes whole messages on all processors. The results are the same as with one.
//
// # Panics
//
// A panic becomes an error that names the exchange, or those of AddAll, and the run continues. One in a sink ends that sink. One in the
// filter or in decoding leaves out the exchange, and one in the assembler the packet. Sinks recover in
// their own goroutines with package contain, and release their locks with defer.
package traffic
