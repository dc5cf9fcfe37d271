// Package requestlog converts the lines of Kafka's request log to messages.
//
// Brokers write them with the logger kafka.request.logger at the level DEBUG or TRACE. A
// line has the header and body of a request, and often of its response: as JSON since Kafka
// 2.8 (KIP-673), and before that as the text of Java objects. The log contains only the
// size of records, so records are null.
package requestlog
