package check

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// Facts is a set of kinds of knowledge in the model. A rule declares the least that it needs, and runs with each
// source that has them. It uses further facts where they are known.
type Facts uint32

// The facts. factNames describes them.
const (
	Outcomes Facts = 1 << iota
	Requests
	Connections
	Replicas
	Releases
	Certificates
	Directories
	Settings
	Quotas
	Offsets
	Commits
	Members
	Records
	Backlogs
	Transactions
	Checks
	Failures
	ACLs
	Quorum
	Deliveries
)

type factName struct {
	fact         Facts
	name, phrase string
}

// factNames has the name of each fact, and a phrase for it.
var factNames = []factName{
	{Outcomes, "outcomes", "the errors of clients"},
	{Requests, "requests", "their requests"},
	{Connections, "connections", "their network"},
	{Replicas, "replicas", "brokers, leaders and replicas"},
	{Releases, "releases", "the releases and features of brokers"},
	{Certificates, "certificates", "certificates"},
	{Directories, "directories", "disks"},
	{Settings, "settings", "the configs of topics and brokers"},
	{Quotas, "quotas", "quotas"},
	{ACLs, "acls", "ACLs"},
	{Offsets, "offsets", "the ends of logs"},
	{Commits, "commits", "committed offsets"},
	{Members, "members", "the members of groups"},
	{Records, "records", "the contents of records"},
	{Backlogs, "backlogs", "the age of unread records"},
	{Transactions, "transactions", "transactions"},
	{Checks, "checks", "the checks that were not possible"},
	{Failures, "failures", "the past failures of tasks and records"},
	{Quorum, "quorum", "the state of the controllers"},
	{Deliveries, "deliveries", "the deliveries of share groups"},
}

// The facts of each source.
const (
	InTables  = Outcomes
	InTraffic = InTables | Requests | Connections | inTrafficAndRounds
	InRounds  = inTrafficAndRounds | Directories | Settings | Quotas | ACLs | Backlogs | Checks | Quorum | Deliveries
	InHistory = Offsets | Commits | Members | Transactions | Checks | Failures

	inTrafficAndRounds = Replicas | Releases | Certificates | Offsets | Commits | Members | Records | Transactions
)

// FactsIn returns the facts of a source that provides something.
func FactsIn(provided traffic.Need) Facts {
	switch {
	case provided&traffic.Visits != 0:
		return InRounds
	case provided&traffic.Messages != 0:
		return InTraffic
	case provided&traffic.Bodies != 0:
		return InTables
	}
	return 0
}

// Has reports whether the set contains all of some facts.
func (f Facts) Has(some Facts) bool { return some&^f == 0 }

// Suffice reports whether the set has the Needs or the OrNeeds of a rule.
func (f Facts) Suffice(needs, orNeeds Facts) bool {
	return f.Has(needs) || orNeeds != 0 && f.Has(orNeeds)
}

// AreOfClients reports whether the set has a fact about groups, transactions or records.
func (f Facts) AreOfClients() bool {
	return f&(Offsets|Commits|Members|Records|Backlogs|Transactions|Deliveries) != 0
}

// Names returns a word for each fact.
func (f Facts) Names() []string {
	return lists.Map(f.named(), func(x factName) string { return x.name })
}

// Phrases returns the facts as parts of a sentence.
func (f Facts) Phrases() []string {
	return lists.Map(f.named(), func(x factName) string { return x.phrase })
}

func (f Facts) named() []factName {
	return lists.Where(factNames, func(x factName) bool { return f.Has(x.fact) })
}

// IsAboutClients reports whether a rule can need facts about groups, transactions or records.
func (r *Rule) IsAboutClients() bool { return (r.Needs | r.OrNeeds).AreOfClients() }
