// Package broker is a fake Kafka broker with enough state for real clients to produce
// and consume. It responds to the requests of a mock.Server:
//
//	b := broker.New(broker.Options{Topics: map[string]int{"orders": 3}})
//	s, err := mock.New(codec, mock.Options{Handler: b})
//
// It is the only node of its cluster, leads every partition at leader epoch 0 and
// coordinates every group. It supports all versions of these APIs:
//
//	topics        Metadata, DescribeCluster, DescribeTopicPartitions, CreateTopics,
//	              CreatePartitions, DeleteTopics
//	cluster       DescribeLogDirs, DescribeQuorum, ElectLeaders
//	settings      DescribeConfigs, AlterConfigs, IncrementalAlterConfigs,
//	              ListConfigResources
//	access        the APIs for ACLs, quotas and SCRAM users, which are kept but not enforced
//	logs          Produce (checks every record, and detects repeated batches by
//	              their sequence numbers), Fetch (waits as requested, up to a minute),
//	              ListOffsets, OffsetForLeaderEpoch, DeleteRecords
//	groups        FindCoordinator, JoinGroup, SyncGroup, Heartbeat, LeaveGroup,
//	              OffsetCommit, OffsetFetch, OffsetDelete, DescribeGroups, ListGroups,
//	              DeleteGroups, ConsumerGroupHeartbeat, ConsumerGroupDescribe
//	share groups  ShareGroupHeartbeat, ShareGroupDescribe, ShareFetch, ShareAcknowledge,
//	              and the APIs that describe, alter and delete their offsets
//	transactions  InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn,
//	              TxnOffsetCommit, EndTxn, with fencing, timeouts and read_committed;
//	              ListTransactions, DescribeTransactions, DescribeProducers
//	SASL          SaslHandshake, SaslAuthenticate: PLAIN and OAUTHBEARER with any
//	              credentials
//
// All state is in memory, and limited: the options limit the logs, and clients can create
// 20,000 partitions. If groups and transactions need more than 256 MiB, the broker
// forgets them, and clients have to join again.
//
// It refuses invalid requests with the errors of Kafka 4.4, and sets the Refusals of the
// request. If only one topic, partition or resource is invalid, it handles the others.
//
// The configs and features are those that a real node of the request's release has reported,
// except where the broker behaves otherwise. It reports those configs as static ones.
//
// Settings are checked and kept. The broker obeys max.message.bytes,
// message.timestamp.after.max.ms and message.timestamp.type, and compacted topics need
// keys. Groups obey their session timeouts and heartbeat intervals, and share groups their start,
// isolation level, locks and delivery limit.
// For other settings, and for more than one replica, it sets the Caveat of the request.
//
// The broker has no replication, fetch sessions, retention by time,
// compaction, throttling or access control. It refuses records
// of magic 0 and 1, and members of streams groups (KIP-1071) as brokers do that have
// them disabled. A group cannot have members of different protocols. The Caveat of such a
// request begins with "not supported".
package broker
