package table

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/traffic"
)

// sources returns, for each field of a row, the columns of exchanges that its value depends on, and after a
// semicolon those of topic_partitions.
func sources() map[string]string {
	return map[string]string{
		"number": "exchange_number", "time": "ts", "client": "client_id client_ip client_port", "broker": "broker_ip broker_port",
		"api": "api", "apiKey": "api api_key", "version": "api api_key api_version", "correlationId": "api api_key correlation_id",
		"clientId": "client_id", "host": "client_ip", "user": "principal", "software": "software",
		"requestBytes": "request_bytes", "responseBytes": "response_bytes", "missingBytes": "missing_bytes",
		"durationMs": "duration_us latency_us", "serviceMs": "latency_us", "waitedMs": "latency_us wait_reason", "wait": "wait_reason",
		"throttleMs": "throttle_us", "errors": "error failure; error", "failures": "api error failure; error", "outcome": "outcome", "undecoded": "undecoded",
		"topics": "; topic", "partitions": "; topic_partition", "groups": "group_id", "rebalance": "rebalance", "transactions": "transactional_id",
		"records": "record_count", "batches": "batch_count", "batchBytes": "record_bytes", "compression": "compression",
		traffic.PartsField: "api compression; topic topic_partition error record_count batch_count record_bytes",
		// The tables lack these.
		"connection": "", "transferMs": "", "details": "", "node": "", "closed": "", "comment": "", "inferred": "",
	}
}

// selection has names of the columns of both tables.
type selection struct{ exchanges, partitions []string }

// columnsOf returns the columns that some fields depend on. These are all columns if fields is nil.
func columnsOf(fields []string) (s selection) {
	all, known := selection{namesOf(&exchanges{}), namesOf(&partitions{})}, sources()
	if fields == nil {
		return all
	}
	for _, name := range fields {
		columns, ok := known[name]
		if !ok {
			return all
		}
		x, p, _ := strings.Cut(columns, ";")
		s.exchanges, s.partitions = append(s.exchanges, strings.Fields(x)...), append(s.partitions, strings.Fields(p)...)
	}
	return s
}

// and returns the columns of both selections.
func (s selection) and(o selection) selection {
	return selection{slices.Concat(s.exchanges, o.exchanges), slices.Concat(s.partitions, o.partitions)}
}

// joined adds the columns that assign partitions to their exchanges in a version of the format.
func (s selection) joined(version int) selection {
	if version > 1 {
		return s.and(selection{exchanges: []string{"partition_count"}})
	}
	return s.and(selection{namesOf(&identities{}), namesOf(&identities{})})
}
