// Package rules detects problems in captured traffic, such as clients that a release of
// Kafka will refuse, retries without a pause, or frequent rebalances.
//
// Each problem is a rule in the table of rules.go. A rule looks at the exchanges one after
// another and reports to its tally which of them are evidence, and against whom. If there
// is enough evidence, the result is a [Finding] with the numbers of these exchanges.
//
// Memory is bounded: rules forget what they know about old connections and partitions when
// there are very many.
//
// # Design
//
// Findings contain exchange numbers. A rule can be wrong about a cluster that it does not
// know. With the numbers, users can look at the messages and decide.
package rules
