// Command record writes the configs and features of real Kafka nodes to the file of package defaults.
//
//	record FILE [RELEASE...]
//
// It starts a node of each named release, and keeps what is recorded of the other releases.
// Without a release, it records all releases of the catalog from 2.8 on. "make defaults" runs it.
package main
