package broker

import "math"

// Bits of Kafka's AclOperation in the fields with authorized operations.
const (
	mayRead = 1 << (3 + iota)
	mayWrite
	mayCreate
	mayDelete
	mayAlter
	mayDescribe
	mayClusterAction
	mayDescribeConfigs
	mayAlterConfigs
	mayIdempotentWrite
)

// The operations of each kind of resource. A broker without an authorizer allows all of them.
const (
	groupOperations   = mayRead | mayDelete | mayDescribe | mayDescribeConfigs | mayAlterConfigs
	topicOperations   = groupOperations | mayWrite | mayCreate | mayAlter
	clusterOperations = mayCreate | mayAlter | mayDescribe | mayClusterAction | mayDescribeConfigs | mayAlterConfigs | mayIdempotentWrite
)

// operations returns the value of a field with authorized operations. DescribeTopicPartitions has no flag that asks for
// them, and always gets them.
func (r *request) operations(flag string, allowed int) int {
	if asked := r.Body.Get(flag); asked.Exists() && !asked.Bool() {
		return math.MinInt32
	}
	return allowed
}
