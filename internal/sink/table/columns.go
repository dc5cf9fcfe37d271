package table

// Origin has the columns that the tables of exchanges begin with. Its time, addresses, ports
// and correlation id identify an exchange.
type Origin struct {
	Time        int64  `parquet:"ts,timestamp(microsecond)" about:"first byte of the request"`
	Cluster     string `parquet:"cluster,dict" about:"name of the cluster, from --cluster"`
	BrokerIP    string `parquet:"broker_ip,dict" about:"address of the broker"`
	BrokerPort  int32  `parquet:"broker_port,dict" about:"port of the broker"`
	ClientIP    string `parquet:"client_ip,dict" about:"address of the client"`
	ClientPort  int32  `parquet:"client_port,dict" about:"port of the client"`
	Correlation int32  `parquet:"correlation_id" about:"correlation id of the request"`
	ClientID    string `parquet:"client_id,dict" about:"client id, or the address of a client without one"`
	Software    string `parquet:"software,dict" about:"library of the client and its version, from ApiVersions"`
	User        string `parquet:"principal,dict" about:"name that the client authenticated with"`
	API         string `parquet:"api,dict" about:"name of the API, such as Fetch"`
	Key         int32  `parquet:"api_key,dict" about:"key of the API; -1 for SASL tokens"`
	Version     int32  `parquet:"api_version,dict" about:"version of the request"`
	Group       string `parquet:"group_id,dict" about:"consumer group; the first one if there are several"`
	Weight      int64  `parquet:"weight,dict" about:"number of exchanges that the row represents; more than 1 if connections were sampled"`
}

// Exchange is a row of the table exchanges.
type Exchange struct {
	Origin
	Transaction string `parquet:"transactional_id,dict" about:"transactional id; the first one if there are several"`
	Sent        int64  `parquet:"request_bytes" about:"size of the request"`
	Received    int64  `parquet:"response_bytes" about:"size of the response"`
	Missing     int64  `parquet:"missing_bytes,dict" about:"bytes of both messages that were not captured"`
	Records     int64  `parquet:"record_count,dict" about:"number of records in both messages"`
	Batches     int64  `parquet:"batch_count,dict" about:"number of batches of these records"`
	RecordBytes int64  `parquet:"record_bytes" about:"size of these batches"`
	Codec       string `parquet:"compression,dict" about:"compression of the first batch of records"`
	Latency     int64  `parquet:"latency_us" about:"microseconds that the broker took, without the wait behind earlier requests or for a throttle; 0 without a response"`
	Throttle    int64  `parquet:"throttle_us,dict" about:"microseconds for which the broker delays the client because of a quota"`
	Wait        string `parquet:"wait_reason,dict" about:"why the broker delayed the response on purpose, as for a Fetch without new data"`
	Error       string `parquet:"error,dict" about:"name of the first error in the response"`
	Outcome     string `parquet:"outcome,dict" about:"answered, no response expected, lost or open"`
	Machine     string `parquet:"machine,dict" since:"2" about:"name of the machine that captured the exchange"`
	Duration    int64  `parquet:"duration_us" since:"2" about:"microseconds from the last byte of the request to the first byte of the response"`
	Failure     string `parquet:"failure,dict" since:"2" about:"name of the first error that is not a normal step of the protocol"`
	Rebalance   int32  `parquet:"rebalance,dict" since:"2" about:"1 if the response is the first one with a new generation or epoch of its group"`
	Number      int64  `parquet:"exchange_number" since:"2" about:"number of the exchange in its capture, as findings cite it"`
	Partitions  int64  `parquet:"partition_count,dict" since:"2" about:"number of rows that the exchange has in topic_partitions"`
	Undecoded   string `parquet:"undecoded,dict" since:"2" about:"why the contents are unknown: malformed request, malformed response, or unknown API or version"`
}

// Partition is a row of the table topic_partitions.
type Partition struct {
	Origin
	Topic       string `parquet:"topic,dict" about:"name of the topic, or its id if no captured message had the name"`
	Partition   int32  `parquet:"topic_partition,dict" about:"index of the partition; -1 if the exchange is about the whole topic"`
	Sent        int64  `parquet:"request_bytes" about:"records of the partition in the request, and an equal share of the other bytes"`
	Received    int64  `parquet:"response_bytes" about:"the same for the response"`
	Records     int64  `parquet:"record_count,dict" about:"number of records of the partition in both messages"`
	Batches     int64  `parquet:"batch_count,dict" about:"number of batches of these records"`
	RecordBytes int64  `parquet:"record_bytes" about:"size of these batches"`
	Error       string `parquet:"error,dict" about:"name of the error of the partition"`
	Machine     string `parquet:"machine,dict" since:"2" about:"name of the machine that captured the exchange"`
}

// Address is a row of the table addresses.
type Address struct {
	Time       int64  `parquet:"ts,timestamp(microsecond)" about:"first of the responses that the row counts"`
	Cluster    string `parquet:"cluster,dict" about:"name of the cluster, from --cluster"`
	BrokerIP   string `parquet:"broker_ip,dict" about:"address of the broker that responded"`
	BrokerPort int32  `parquet:"broker_port,dict" about:"port of the broker that responded"`
	Host       string `parquet:"learned_host,dict" about:"name or address that the response contains"`
	Port       int32  `parquet:"learned_port,dict" about:"port that the response contains"`
	Responses  int64  `parquet:"response_count" about:"number of responses with this address"`
}

// Finding is a row of the table findings.
type Finding struct {
	Time        int64  `parquet:"ts,timestamp(microsecond)" about:"last evidence when the row was written"`
	First       int64  `parquet:"first_ts,timestamp(microsecond)" about:"first evidence"`
	Cluster     string `parquet:"cluster,dict" about:"name of the cluster, from --cluster"`
	Machine     string `parquet:"machine,dict" about:"name of the machine that captured the evidence"`
	Rule        string `parquet:"rule,dict" about:"name of the rule, such as throttled"`
	Severity    string `parquet:"severity,dict" about:"error, warning or notice"`
	Cause       string `parquet:"cause,dict" about:"id of the cause in the web reference"`
	EffectOf    string `parquet:"effect_of,dict" about:"rule of the finding that caused this one"`
	ClientID    string `parquet:"client_id,dict" about:"client id, or the address of a client without one"`
	ClientIP    string `parquet:"client_ip,dict" about:"address of the client"`
	User        string `parquet:"principal,dict" about:"name that the client authenticated with"`
	Group       string `parquet:"group_id,dict" about:"consumer group"`
	Transaction string `parquet:"transactional_id,dict" about:"transactional id"`
	Topic       string `parquet:"topic,dict" about:"name of the topic"`
	Partition   int32  `parquet:"topic_partition,dict" about:"index of the partition, or -1"`
	Node        string `parquet:"node,dict" about:"address or id of the broker or controller"`
	Count       int64  `parquet:"evidence_count" about:"exchanges or connections that show the problem, from first_ts on"`
	Text        string `parquet:"problem" about:"what is wrong"`
	Evidence    string `parquet:"evidence" about:"the numbers that show it"`
	Remedy      string `parquet:"remedy" about:"what to do"`
}

// APIVersion is a row of the table api_versions.
type APIVersion struct {
	Release string `parquet:"kafka_release,dict" about:"release of Kafka, such as 4.0"`
	Key     int32  `parquet:"api_key" about:"key of the API"`
	API     string `parquet:"api,dict" about:"name of the API"`
	Min     int32  `parquet:"min_version" about:"oldest version that the release supports"`
	Max     int32  `parquet:"max_version" about:"newest version that the release supports"`
}
