// Package exam measures how often kscope report and kscope doctor name a fault in a run that no test has had before.
//
// From a seed, [Plan] combines faults, libraries, places of the capture and late starts. A [Site]
// runs each [Case] on three real nodes: a producer and a group work for some seconds, and then the
// fault begins. Each fourth case is healthy but odd. The command in the folder run does all steps.
//
// # Truth
//
// Each record has a number. The applications write down what they sent, got acknowledged, received
// and committed, and the log is read at the end. A [Sheet] has this journal, from which it counts:
//
//	lost        acknowledged, but not in the log; also a further copy that the group has received, and that the log has lost
//	not stored  neither acknowledged nor in the log; with acks=0, not in the log
//	skipped     in the log and never received, though the group has received a later record
//	deleted     removed by an administrator before the group received it; a report may call it lost or skipped
//	duplicated  the copies of a record in the log or in the deliveries, after the first
//	aborted     received, though its transaction was aborted
//
// A count is a range. Its upper end is what happened. Its lower end has only the records whose
// evidence is in the capture, so the ends differ after a late start or with a partial view.
//
// # Grades
//
// Each fault has regular expressions for the warnings of a report. They are model-labelled, and
// were written without reading the rules. See [Verdict]. [Sheet.GradeAll] also judges copies of a capture that
// begin late, lack 2 % of the packets, or have truncated ones.
//
// # From an address
//
// Doctor runs with --group 17 seconds after the onset, when the first delayed record has waited for the tolerance of a
// named group. A shorter fault is over by then. It runs again with --since at the end. It has the same expectations
// as a report, but need not count all damaged records. Its rate leaves out the faults that only the clients see:
// those of the network, of their settings and permissions, and lost records that no consumer could have read.
//
// # Captures
//
// Most cases run on loopback at the same time, and their connections are told apart by client ids.
// Faults of brokers run alone, and captures at their brokers also have replication and the quorum.
// For faults of the network, the clients are in a network namespace. Two tun devices and a
// forwarder connect it to the brokers, so both ends are real TCP stacks. The forwarder records
// the packets at both ends. This needs root.
package exam
