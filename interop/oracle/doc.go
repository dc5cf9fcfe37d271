// Package oracle runs Kafka's Java classes, to compare their results with kscope's.
//
// It starts a small Java program (java/*.java, embedded here) with the jars of a
// release. The program responds to JSON lines. It finds Kafka's generated classes
// and JSON converters in the jars, so that new releases need no change.
//
//	o, err := oracle.Start(ctx, lab.Newest)
//	o.List      all messages with their versions
//	o.Decode    bytes -> Kafka's JSON
//	o.Random    random instances as bytes and JSON
//	o.Errors    error codes         } also for releases
//	o.APIKeys   APIs and versions   } before 2.8
//	o.Records   batches and records of a file
//	o.MemoryRecords  batches and records in memory
//	o.Images    images of the cluster's metadata
//	o.Workload  lets Kafka's clients write to a broker
//	o.Segment   writes a segment of any size
//	o.Bench     measures Kafka's classes
//	o.Batch     any number of requests, such as EncodeRequest, without waiting in between
//
// # The JSON form
//
// Kafka's converters write the JSON, with two exceptions. They write fields of type
// records as empty values, so the oracle adds the bytes in base64 and lists the paths
// in Value.Records. They leave out unknown tagged fields, which are in Value.Unknown.
// Paths look like
// "topics[0].partitions[3].records"; "" is the message itself.
//
// Integers have up to 64 bits, so they must not be decoded to float64.
//
// # Random instances
//
// Random instances use the fields in the SCHEMA of a class. They prefer edge
// values: smallest, largest, 0, -1, null, empty, arrays and strings of about 127
// elements, UTF-8 characters of all lengths, unknown tags. Kafka accepts them and
// reads them back unchanged. Equal arguments result in equal instances. Floats are
// finite, because Kafka's JSON cannot represent others.
package oracle
