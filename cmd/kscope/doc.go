// Command kscope shows how the messages of the Apache Kafka protocol are encoded. It
// decodes and encodes them, reads log directories, and sends requests to brokers.
//
//	kscope show BeginQuorumEpoch
//	kscope decode 00000010001200000000000100066b73636f7065
//	kscope encode MetadataRequest@12 '{"topics":null}' --unit frame
//
// Results go to standard output and everything else to standard error. Exit codes: 0
// success, 1 damaged input or a failed check, 2 any other error. The commands are in
// internal/cli; the scripts in testdata specify them.
package main
