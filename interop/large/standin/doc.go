// Command standin responds like a large Kafka cluster. It stores nothing, because it computes each response from the clock.
//
//	standin [-brokers N] [-topics N] [-stuck N] [-outage DURATION]
//
// Each topic has 20 partitions, and one group. Each partition gets a batch of five JSON records every five seconds, and has
// those of an hour at the start. The groups commit as often, and are one batch behind. Those of -stuck have stopped at a poison
// pill ten minutes before the start. After the time of -outage, the brokers 1 to 3 are down, so that some partitions are offline.
//
// It prints the address of a broker, and runs until its input ends.
package main
