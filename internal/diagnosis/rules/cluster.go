package rules

// nodeDown is the rule that most others can follow from.
const nodeDown = "node-down"

func clusterRules() []*rule {
	return []*rule{
		{
			name: nodeDown, severity: failure, cause: "broker-down", find: nodesDown,
			about: "A broker or controller that had responded refuses connections, or Metadata no longer names it. " +
				"It is a warning if the node only responds to nothing for 4 s, and a notice if the node handed over its partitions first.",
		},
		{
			name: "election", severity: warning, cause: "controller-election", find: elections, follows: []string{nodeDown},
			about: "Controllers send Vote and BeginQuorumEpoch. It is a notice if the leader resigned, and an error if there is no leader after 5 s.",
		},
		{
			name: "local-address", severity: failure, cause: "advertised-listener",
			about: "A client on another machine learns a loopback address.",
			count: &counter{text: "{who} learned the address {what}, which is its own machine", start: localAddress, finish: worksAnyway},
		},
		{
			name: "shared-address", severity: failure, cause: "advertised-listener", find: sharedAddress,
			about: "Two brokers have the same address in a Metadata response.",
		},
		{
			name: "unreachable-address", severity: failure, cause: "advertised-listener", find: unreachableAddress, follows: []string{"local-address"},
			about: "Connections fail to an address that a broker has advertised, and that never responds.",
		},
		{
			name: "unused-address", severity: warning, cause: "advertised-listener", find: unusedAddress, follows: []string{"local-address", "unreachable-address"},
			about: "A producer or consumer keeps asking for metadata for 5 s, but no request reaches a leader or coordinator. Names that do not resolve show only in this way.",
		},
		{
			name: "bootstrap-failed", severity: failure, cause: "connection-refused", find: bootstrapFailed,
			about: "Connections fail to one of Kafka's usual ports at which nothing ever responds.",
		},
		{
			name: "slow-follower", severity: warning, cause: "slow-follower", find: slowFollower, follows: []string{nodeDown},
			about: "Produce with acks=all takes 3 s, or 1 s while a follower does not fetch or drops out of the replicas in sync.",
		},
		{
			name: "no-leader", severity: failure, cause: "no-leader", find: noLeader, follows: []string{nodeDown},
			about: "A partition has no leader in Metadata for 3 s, or in the last response.",
		},
		{
			name: "under-replicated", severity: warning, cause: "replicas-out-of-sync", find: underReplicated, follows: []string{nodeDown, "slow-follower"},
			about: "Replicas are not in sync for 10 s, or in the last response.",
		},
		{
			name: "not-enough-replicas", severity: failure, cause: "not-enough-replicas", find: notEnoughReplicas, rows: true,
			follows: []string{nodeDown, "under-replicated"}, errors: []string{"NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS_AFTER_APPEND"},
			about: "A leader refuses records because of min.insync.replicas.",
		},
		{
			name: "leaders-moved", severity: notice, cause: "leader-moved", find: leadersMoved, follows: []string{nodeDown},
			about: "Partitions get another leader.",
		},
		{
			name: "stale-leader", severity: warning, cause: "leader-moved", find: staleLeader, rows: true,
			follows: []string{"shared-address", nodeDown}, errors: []string{"NOT_LEADER_OR_FOLLOWER", "FENCED_LEADER_EPOCH"},
			about: "A client gets NOT_LEADER_OR_FOLLOWER three times, and for 8 s or without a success afterwards.",
		},
		{
			name: "slow-partition", severity: warning, cause: "slow-partition", follows: []string{"slow-follower", nodeDown},
			about: "Half of the requests for a single partition, and at least 10, take 10 times as long as the median, and more than 20 ms.",
			count: &counter{text: "{n} of {all} {who} took more than 10 times as long as usual, on broker {what}", least: 10, share: 50, start: slowPartition},
		},
		{
			name: "mixed-releases", severity: notice, cause: "mixed-releases", find: mixedReleases,
			about: "Brokers support different versions of an API.",
		},
	}
}
