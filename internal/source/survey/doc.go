// Package survey is a source of traffic that asks a running cluster for its state, in rounds. Each line is one round trip:
//
//	Metadata                                          brokers, leaders and replicas
//	ListGroups, ListOffsets                           the groups and their coordinators; the start of each partition
//	DescribeGroups and newer forms, OffsetFetch, ...  members, assignments and committed offsets
//	ListOffsets                                       the end and the last stable offset
//
// These are only sent where they are needed:
//
//	DescribeConfigs                             the settings of topics and brokers, once
//	DescribeClientQuotas, DescribeAcls          the quotas and permissions of clients, once
//	DescribeCluster                             the brokers that are registered but fenced, once
//	DescribeLogDirs                             disks and the sizes of replicas, at the beginning and the end
//	ListOffsets, Fetch                          the new records of __share_group_state in each round, if there are share groups
//	DescribeQuorum                              the time, unless a recent commit confirms the local clock
//	DescribeProducers, ListTransactions, ...    for partitions that a transaction holds
//	ListPartitionReassignments                  if replicas are not in sync
//	Fetch                                       the status topics of Connect, if there is a group of workers
//	Fetch, or else ListOffsets by time          the first record after each committed offset, once
//	Fetch, ListOffsets                          the newest records and the highest timestamps, at the end or renewal
//	ListOffsets, ListTransactions, ...          then also missing topics of groups, and silent transactional producers
//
// It passes its own exchanges to the feed, and reads only as much of them as the next requests
// need. Finding problems is left to the sinks.
//
// # Waves and budgets
//
// The parts of a survey are tasks of package lockstep. Whenever all wait, their requests go to all brokers at once, so round
// trips grow with the stages of a question, and not with partitions or groups. A quota only delays a wave. The budgets of
// budget.go choose the evidence that is read from brokers, and are spent in the order of suspicion. Schemas have a deadline
// instead: if the registry is late, a sample goes to the sinks without the names and fields of its schemas; see schemas.go.
//
// A group is suspicious if it is named or unsteady, or if its records have waited, unless it has no members and they have
// waited for hours. The highest lag of such a group in each topic is read whatever its batches cost. Other backlogs share small
// budgets, and get their timestamps from a search with ListOffsets beyond them.
//
// # Large clusters
//
// Above a few hundred new backlogs, a healthy one costs no request. The ends of its log in the last rounds show that its
// records are new, and the sinks estimate their wait from these. Only the first rounds need one lookup by time for that. Of the
// backlogs that have waited, those whose arrival the rounds have seen are only searched if they lead; see horizon.go. The history
// of healthy groups, and lookups without any suspicion, end at spareLookups partitions.
//
// In a tiered topic, a group that reads local segments causes no request for remote ones; see tiers.go.
//
// # Guarantees
//
// Each request is decoded again before it is sent, and is refused unless the catalog lists it as
// one that only reads. FindCoordinator is therefore never sent: it creates the internal topics.
//
// Everything that could not be asked is in the Gaps of the summary, with its obstacle. Brokers
// leave out the topics, groups and transactions that a user may not see without an error, so the
// first round asks for a name that does not exist to detect that.
//
// A survey without end keeps only what its last round needs. It repeats the requests that are sent once after
// 20 rounds, and returns to the given addresses if no broker responds.
//
// A request that breaks its connection is repeated once, alone. After a timeout, a broker gets no more requests in that
// round. It only counts as down if a new connection fails too, while another broker accepts one. Later attempts
// to reach it run beside the rounds.
//
// # Rounds
//
// A survey with an end has rounds that are a twentieth of its time apart, between 250 ms and 2 s. Only the first and
// the last one read records: up to 20 KiB after each commit, and up to 1 MiB if these have transactions or gaps, or seem
// close to their deletion. To find
// the tasks of Connect, it reads the first batch of up to 50 topics with "status" in their names.
//
// With a [Patience], the last round is after 2 s. If the sinks then have something that further rounds can decide, these
// follow, and the records are read once more at their end.
//
// If no list has a group that was named or that the last round had, each broker is asked for it, because Event Hubs
// omits groups without members. Brokers before 3.0 need a request for each group. Brokers that share an address
// behind a router are distinguished by their names in TLS.
//
// # Selections
//
// With named groups or topics, the rounds also follow up to 50 other topics whose names suggest dead letters or retries,
// and as many whose names differ from a selected one by a typo. That needs no further request, unless they have other leaders.
// If such a misspelled topic gets records, all groups are asked whether they read it. The status topics of Connect are read too,
// up to FetchLimit, because a connector can write a selected topic. So a selection hides no finding about its subject.
//
// # History
//
// The first round reads the history, and so do the last round of a survey with an end and each renewal of one without.
// It fetches the logs of the coordinators for package journal, and probes the other logs with ListOffsets by time.
// The check history is never an error.
//
// If a group is not in the partition of its hash, the other partitions are read. With Since, up to 16 MiB of earlier
// records are read where the first commit of a group has no predecessor, and a sample of each dead-letter topic.
//
// Without Since, the history is in the background: it has up to 3 hours, and a failure is no gap. If the logs of the suspects
// are long, only the part that their waits need is read. All other groups share a smaller budget. A suspect without members whose
// history stays incomplete is in traffic.Survey.Unrecalled. A renewal only reads the groups that are suspicious or new. The probes
// are at the longest pauses between commits, and at 10 s, 20 s, 40 s and so on before the present.
//
// A check of named groups ends with their history once more, and with the records of their stops. Both that history and the
// history since a time have further probes inside backlogs; see closeups.go.
//
// # Trails
//
// [Source.Trace] is a survey of one round without a feed. After the groups and their offsets, it reads the logs of the coordinators
// of the groups that read the traced partitions. It reads a log from the time of the oldest traced record on, or whole if that
// part lacks the commit before the record.
//
// # Checks
//
// A gap names one of the checks brokers, leaders, offsets, groups, members, lag, hidden-topics, hidden-groups and
// limits. Gaps in addresses, min-isr, reassignments, time-lag, samples, deliveries, producers, tasks,
// transactions, hidden-transactions and controllers are never errors.
package survey
