// Package rules finds the problems in traffic and their causes.
//
// A [Report] is a sink that feeds a model of the cluster. Most rules ask the model when findings are
// needed, so a problem that has ended without a trace, such as a lag that was caught up, is no
// finding. Rules about single exchanges count them in a tally instead. Remedies come from package
// cause, for the library of the client.
//
// # The form of a rule
//
// Each rule has a file rule_NAME.go, a place in table.go, and scenes in testdata/scenes/NAME.txt.
// The file has its thresholds as constants, its declaration, and its code. The description names
// the constants. kscope error prints it, and docs/diagnoses.md has its first sentence. Each early return
// has a reason. A line has at most three clauses, and the head of an if has no effects.
//
// A rule declares what it needs from the source. Rules share results only as facts, which are
// computed on demand, so no finding depends on the order in which they run. A rule that panics
// is an error of the report, and the others still work.
//
// Counts are exact, and only examples are limited. A limit that can change a result is reported with
// omit. No text claims what the traffic does not show.
//
// # Incidents
//
// A rule names the rules that it can follow from. A finding becomes an effect of such a cause if
// both have a subject in common, or if the cause is a node that was down at that time. The same
// error of several clients for one group or topic is one incident. An incident has the severity of its
// worst finding. The exception is a node that was stopped in order: the warnings that it causes are expected.
//
// Some rules have the remainders of the accounts: records that wait or are late, and clients that do not
// get to their work. Such a finding is left out if another one has the same harm, and is otherwise an
// effect of any fault of its client or group. So harm is reported even if no rule knows its cause.
//
// A rule can leave it to the accounts whether a fault that costs only time is a warning; see weighHarm.
//
// Healthy clients get errors whenever a topic is created, a leader moves or a member joins. A
// retriable error is therefore only a finding if it lasts, or if the client does not recover.
package rules
