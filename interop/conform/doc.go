// Package conform runs the conformance checks against real brokers and other
// implementations.
//
// The newest Kafka is the reference. It must pass every check at every level, with and
// without --write, and a run must leave no topics on it. Three brokers of 3.9.1 and of
// the newest release with other defaults must fail no check either. TestKfake records in testdata/kfake.txt what the checks
// find in kfake, the fake cluster of franz-go.
//
// TestReleases expects no failure from the first patch of each release since 3.3, and TestProductionCluster none
// from three brokers with quotas and a long rebalance delay.
//
// TestLibrdkafka and TestMokapi compare two other brokers with their baselines.
//
// TestConversations records the expected responses (make conversations), or with -added only those to new checks.
// TestRecord records those of 4.4.0 to the checks that are code (go test -run TestRecord -update), so
// that the tests of the checks themselves need no Kafka. TestReadOnly verifies
// effects.txt: requests that read leave the data directory of a broker unchanged.
package conform
