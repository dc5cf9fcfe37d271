package survey

import "github.com/kscope/kscope/internal/diagnosis/finding"

// check is something that a survey finds out.
type check struct {
	id, words string
	about     resource
	operation string // the permission that the check needs, if that is not Describe
	optional  bool   // a diagnosis without the check is still useful
	// sample is the check whose success shows that the user may see anything of this kind.
	sample *check
}

// resource is the kind of the names in a check.
type resource int

const (
	ofCluster resource = iota
	ofTopics
	ofGroups
	ofTransactions
)

func (r resource) subject(name string) finding.Subject {
	switch r {
	case ofTopics:
		return finding.Subject{Topic: name}
	case ofGroups:
		return finding.Subject{Group: name}
	case ofTransactions:
		return finding.Subject{Transaction: name}
	}
	return finding.Subject{}
}

// The package comment lists the ids.
var (
	allBrokers  = &check{id: "brokers", words: "the list of brokers and topics"}
	addresses   = &check{id: "addresses", words: "the advertised addresses", optional: true}
	controllers = &check{id: "controllers", words: "the controllers", optional: true}
	moving      = &check{id: "reassignments", words: "whether a reassignment adds the replicas that are not in sync", optional: true}

	leaders      = &check{id: "leaders", words: "the leaders of topics", about: ofTopics}
	ends         = &check{id: "offsets", words: "the offsets of topics", about: ofTopics}
	hiddenTopics = &check{id: "hidden-topics", words: "topics that are hidden from the user", about: ofTopics, sample: leaders}
	timeLag      = &check{id: "time-lag", words: "the lag in seconds", about: ofTopics, optional: true}
	minInSync    = &check{
		id: "min-isr", words: "min.insync.replicas of topics", about: ofTopics, operation: "DescribeConfigs", optional: true,
	}

	allGroups    = &check{id: "groups", words: "the list of groups", about: ofGroups, sample: members}
	members      = &check{id: "members", words: "the members of groups", about: ofGroups}
	lag          = &check{id: "lag", words: "the lag of groups", about: ofGroups}
	hiddenGroups = &check{id: "hidden-groups", words: "groups that are hidden from the user", about: ofGroups, sample: members}

	unreadRecords = &check{id: "samples", words: "the records at which groups stand", optional: true}

	pastEvents = &check{id: "history", words: "the history of groups and transactions", operation: "Read", optional: true}

	deliveries = &check{id: "deliveries", words: "the records that share groups drop or get again", operation: "Read", optional: true}

	connectTasks = &check{id: "tasks", words: "the tasks of Connect", about: ofTopics, operation: "Read", optional: true}

	producers = &check{
		id: "producers", words: "the producers of topics with open transactions", about: ofTopics, operation: "Read", optional: true,
	}
	txnIDs       = &check{id: "transactions", words: "the ids of open transactions", about: ofTransactions, optional: true}
	hiddenTxnIDs = &check{
		id: "hidden-transactions", words: "transactional ids that are hidden from the user", about: ofTransactions, optional: true,
	}
)
