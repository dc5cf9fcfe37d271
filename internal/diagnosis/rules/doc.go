// Package rules finds the problems in traffic and their causes.
//
// A [Report] is a sink that feeds a model of the cluster. Each problem is a rule in the table of
// rules.go. Most rules ask the model when findings are needed, so a problem that has ended
// without a trace, such as a lag that was caught up, is no finding. Rules about single exchanges
// count them in a tally instead. Remedies come from package cause, for the library of the client.
//
// # Incidents
//
// A rule names the rules that it can follow from. A finding becomes an effect of such a cause if
// both have a subject in common, or if the cause is a node that was down at that time. An incident
// has the severity of its worst finding. The exception is a node that was stopped in order: the
// warnings that it causes are expected.
//
// # Thresholds
//
// Healthy clients get errors whenever a topic is created, a leader moves or a member joins. A
// retriable error is therefore only a finding if it lasts, or if the client does not recover.
// docs/diagnoses.md is generated from the table, and has the evidence that each rule needs.
package rules
