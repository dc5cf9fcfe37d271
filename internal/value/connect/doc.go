// Package connect interprets the JSON that Kafka Connect and Debezium write.
//
//	envelope   {"schema": …, "payload": …}, which JsonConverter writes by default
//	types      decimals in base64, and dates and times as numbers, whose schema has a name or a scale
//	change     {"before": …, "after": …, "op": "u"}, which Debezium writes with each converter
//
// Filters, searches and lists all use this reading. All functions expect valid JSON unless they say otherwise, and take
// linear time. A scalar that does not fit its type stays as it is stored.
package connect
