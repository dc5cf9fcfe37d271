// Package guarantees is the account of records. For each partition, it follows ranges of offsets through their stages:
//
//	sent → acknowledged → stored → visible → delivered to a group → committed
//
// Whatever does not add up is a [Damage] with its count and offsets, whatever the cause. A [Log] has the
// damage of a partition, and a [Reading] that of one group. The package has no texts: rules ask it.
//
// # Identity
//
// A batch is its offsets and timestamps, which a broker keeps when it compresses the batch again. A record is
// its key and value. Reading all records would take longer than everything else, so a [Book] reads the first
// 50,000, then 500 in each second, and all of a topic in which a write has failed. Contents that recur,
// as those of heartbeats do, have no identity and are not judged. A topic with a new id has new logs.
//
// # Relays
//
// The account goes on through a program that reads one topic and writes another. Each record that a host sends is traced
// to the earlier delivery with which it shares the most rare marks: its key, its value, or words with digits. A [Reader] with one
// output for each delivery is a [Relay], whose records can be dropped, repeated or reordered. Nothing in the traffic says what
// a program should write, so it is compared with its own past and its other partitions; see [Drop].
// An output that only fits a record which the library had to drop is a [Leak].
//
// # What a capture can prove
//
// A response only counts against a request that was sent after it. The first position of a group is its
// baseline. Nothing is concluded from absence while the capture has holes in the traffic of a client, or if
// another member or broker can have done what is missing. Delivered does not mean processed.
// A failed write waits [Patience] for its retry, but no longer than until its producer has ended.
//
// # Memory
//
// Counts are exact. A log keeps its last batches and ranges, and judges only those. Above [Book.Memory], the
// entries that were unused for longest are evicted, which [Book.Evicted] reports.
package guarantees
