// Package truth compares the JSON of doctor with the journals of the clients, one statement at a time. It imports
// nothing of kscope, so that it shares no mistake with it.
//
// # Terms
//
// A pause is the time from which a record waits at a committed offset up to the commit that passes it. A stop consists of
// the pauses that the partitions of a group have together. It begins with the first of them, and ends between the first
// and the last of their commits. An excursion is a time in which records have always waited for more than two commit
// intervals.
//
// # Verdicts
//
// A time, a duration or a count is exact, unless the JSON states a bound:
//
//	exact         it is the truth
//	upper bound   the truth is that or earlier
//	lower bound   the truth is that or more
//	approximate   an end is within one poll of the truth, and the beginning of a decline is within its excursion,
//	              or after the commit before that
//
// The truth has a resolution. That is a second, which the text prints, and the slack of the journal. A consumer fails at
// some time between two commits, so a beginning and the figures that depend on it also get one commit interval.
//
// A statement is not covered if the journals have nothing about its kind, such as a rebalance or a transaction.
package truth
