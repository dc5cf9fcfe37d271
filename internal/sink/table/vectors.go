package table

import (
	"slices"

	"github.com/kscope/kscope/internal/dataset/columnar"
)

// vectors are successive rows of a table, with a slice for each column.
type vectors interface {
	// targets returns the slices with the names of their columns.
	targets() []columnar.Target
}

func numbers(name string, to *[]int64) columnar.Target {
	return columnar.Target{Name: name, Numbers: to}
}

func texts(name string, to *[]string) columnar.Target { return columnar.Target{Name: name, Texts: to} }

// identities have the columns that identify an exchange.
type identities struct {
	time, brokerPort, clientPort, correlation, key []int64
	brokerIP, clientIP                             []string
}

func (v *identities) targets() []columnar.Target {
	return []columnar.Target{
		numbers("ts", &v.time), texts("broker_ip", &v.brokerIP), numbers("broker_port", &v.brokerPort), texts("client_ip", &v.clientIP),
		numbers("client_port", &v.clientPort), numbers("correlation_id", &v.correlation), numbers("api_key", &v.key),
	}
}

// same reports whether the rows i of v and j of o belong to the same exchange.
func (v *identities) same(i int, o *identities, j int) bool {
	return v.time[i] == o.time[j] && v.correlation[i] == o.correlation[j] && v.clientPort[i] == o.clientPort[j] && v.key[i] == o.key[j] &&
		v.brokerPort[i] == o.brokerPort[j] && v.clientIP[i] == o.clientIP[j] && v.brokerIP[i] == o.brokerIP[j]
}

// sightings have the columns that show whether another machine has captured the same exchange.
type sightings struct {
	identities
	cluster, machine []string
	weight           []int64
}

func (v *sightings) targets() []columnar.Target {
	return append(v.identities.targets(), texts("cluster", &v.cluster), texts("machine", &v.machine), numbers("weight", &v.weight))
}

// exchanges are rows of the table with that name.
type exchanges struct {
	sightings
	clientID, software, user, api, group, transaction, codec, wait, error, failure, outcome, undecoded []string

	version, sent, received, missing, records, batches, recordBytes []int64
	latency, duration, throttle, rebalance, number, partitions      []int64
}

func (v *exchanges) targets() []columnar.Target {
	return append(v.sightings.targets(),
		texts("client_id", &v.clientID), texts("software", &v.software), texts("principal", &v.user), texts("api", &v.api),
		texts("group_id", &v.group), texts("transactional_id", &v.transaction), texts("compression", &v.codec), texts("wait_reason", &v.wait),
		texts("error", &v.error), texts("failure", &v.failure), texts("outcome", &v.outcome), texts("undecoded", &v.undecoded),
		numbers("api_version", &v.version), numbers("request_bytes", &v.sent), numbers("response_bytes", &v.received),
		numbers("missing_bytes", &v.missing), numbers("record_count", &v.records), numbers("batch_count", &v.batches),
		numbers("record_bytes", &v.recordBytes), numbers("latency_us", &v.latency), numbers("duration_us", &v.duration),
		numbers("throttle_us", &v.throttle), numbers("rebalance", &v.rebalance), numbers("exchange_number", &v.number),
		numbers("partition_count", &v.partitions))
}

// partitions are rows of the table topic_partitions.
type partitions struct {
	identities
	topic, error                         []string
	index, records, batches, recordBytes []int64
}

func (v *partitions) targets() []columnar.Target {
	return append(v.identities.targets(), texts("topic", &v.topic), texts("error", &v.error), numbers("topic_partition", &v.index),
		numbers("record_count", &v.records), numbers("batch_count", &v.batches), numbers("record_bytes", &v.recordBytes))
}

// namesOf returns the names of all columns of some vectors.
func namesOf(v vectors) (all []string) {
	for _, t := range v.targets() {
		all = append(all, t.Name)
	}
	return all
}

// only returns the targets with some names.
func only(v vectors, names []string) []columnar.Target {
	return slices.DeleteFunc(v.targets(), func(t columnar.Target) bool { return !slices.Contains(names, t.Name) })
}
