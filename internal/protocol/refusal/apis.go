package refusal

import "github.com/kscope/kscope/internal/base/lazy"

// checks has the APIs for which Kafka checks more than the schema.
var checks = map[string]func(*request){
	"ApiVersions":             apiVersions,
	"DescribeCluster":         describeCluster,
	"Metadata":                metadata,
	"DescribeTopicPartitions": describeTopicPartitions,
	"CreateTopics":            createTopics,
	"CreatePartitions":        createPartitions,
	"DeleteTopics":            deleteTopics,
	"DeleteRecords":           deleteRecords,

	"DescribeConfigs":              describeConfigs,
	"AlterConfigs":                 alterConfigs,
	"IncrementalAlterConfigs":      incrementalAlterConfigs,
	"CreateAcls":                   createACLs,
	"DescribeAcls":                 describeACLs,
	"DeleteAcls":                   deleteACLs,
	"AlterClientQuotas":            alterClientQuotas,
	"DescribeClientQuotas":         describeClientQuotas,
	"AlterUserScramCredentials":    alterUsers,
	"DescribeUserScramCredentials": describeUsers,

	"Produce":     produce,
	"Fetch":       fetch,
	"ListOffsets": listOffsets,

	"FindCoordinator":           findCoordinator,
	"JoinGroup":                 joinGroup,
	"SyncGroup":                 syncGroup,
	"Heartbeat":                 groupMember,
	"LeaveGroup":                groupID,
	"OffsetCommit":              offsetCommit,
	"OffsetDelete":              groupID,
	"ConsumerGroupHeartbeat":    consumerGroupHeartbeat,
	"ConsumerGroupDescribe":     groupIDs,
	"StreamsGroupHeartbeat":     streamsGroupHeartbeat,
	"StreamsGroupDescribe":      groupIDs,
	"ShareGroupHeartbeat":       shareGroupHeartbeat,
	"ShareGroupDescribe":        groupIDs,
	"ShareFetch":                shareFetch,
	"ShareAcknowledge":          shareAcknowledge,
	"AlterShareGroupOffsets":    alterShareGroupOffsets,
	"DescribeShareGroupOffsets": describeShareGroupOffsets,
	"DeleteShareGroupOffsets":   groupID,

	"InitProducerId":       initProducerID,
	"AddPartitionsToTxn":   addPartitionsToTxn,
	"AddOffsetsToTxn":      transaction,
	"TxnOffsetCommit":      txnOffsetCommit,
	"EndTxn":               transaction,
	"ListTransactions":     listTransactions,
	"DescribeTransactions": describeTransactions,
	"DescribeProducers":    describeProducers,
}

// Checks reports whether [Of] checks more than the schema of an API.
func Checks(api string) bool { return checks[api] != nil }

// software matches valid names and versions of clients (KIP-511).
var software = lazy.Compile(`^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?$`)

func apiVersions(r *request) {
	for _, name := range []string{"clientSoftwareName", "clientSoftwareVersion"} {
		if f := r.get(name); f.Exists() && !software().Match(f.Bytes()) {
			r.whole(invalidRequest).refuse(f, "is %s, but must be letters and digits, with only . and - between them", f.quoted())
		}
	}
	if id := r.get("nodeId"); id.Exists() && id.is(-1) != r.get("clusterId").IsNull() {
		r.whole(invalidRequest).refuse(id, "and clusterId must both be set, or neither")
	}
}

func describeCluster(r *request) {
	r.whole("UNSUPPORTED_ENDPOINT_TYPE").ifUnknown(r.get("endpointType"))
}
