// Package framework is the catalog of the frameworks that run Kafka's Java clients: how their clients, groups
// and topics are recognized, and what is normal for them. Package model applies it to a cluster.
//
// # Data
//
// frameworks.txt has entries of this form. An earlier entry or line takes precedence.
//
//	ID                        that of its platform in package cause
//	  name: for texts
//	  protocol ROLE: the protocols, protocol types and assignors of its groups, whose members have this role
//	  group ROLE: patterns of the names of its groups, whose members have this role
//	  client ROLE: patterns of client ids
//	  topic ROLE: patterns of topics; a member that subscribes only to such topics has this role
//	  transaction ROLE: patterns of transactional ids; they need another sign, or a timeout above the default
//	  maybe client ROLE: patterns that other programs match too; also for groups, topics and transactions
//	  commits: the default time between its commits of offsets, such as 30s
//	  planned: parts of the reasons with which its members ask for a rebalance by design
//	  normal RULE ROLE...: why a finding of the rule is none; without roles, it applies to all
//	  expected RULE ROLE...: the same, but the finding stays as a notice, with this text as its remedy, and so do its effects
//	                          In both, RULE/CAUSE selects only the findings with that cause.
//	  doubt RULE: what else a finding of the rule can mean, if no other finding explains it
//
// Patterns and other values are separated by " | ". In a pattern, * stands for any text, # for digits, and {app}
// for the name of the application. A pattern of "maybe" only matches if another name has shown the framework,
// and also the application if the pattern has one. The name of a group that shows a framework is also the name of an
// application.
package framework
