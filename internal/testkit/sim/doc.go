// Package sim simulates consumer groups in virtual time, and grades the diagnosis against their truth.
//
// # Flows
//
// A flow is a group that reads its own topic. Draw chooses a Plan from ranges, and Plan.Run computes the ends of the
// logs and the committed offsets for each tick of two seconds.
//
// Some flows mislead: a partition has no offset until its first record is read, timestamps are the times of events, or
// the members give up a second topic, whose offsets then stand still.
//
// # Truth
//
// The peak of a flow is the longest wait of a record if the flow has no fault, apart from a replay. A fault is due when
// a record has waited four times as long as the peak, and at least four minutes. A fault that is never due does not count.
//
// The first pause of a job looks like a death, so a flow only counts when its rhythm is visible: its peak is at most a
// minute, or the evidence contains two complete waits of two thirds of the peak from before the fault.
//
// # Sources
//
// Each Source encodes Kafka's messages, and passes them through package traffic to a real report. The simulator
// takes the place of package survey: it computes the backlogs and the history that a cluster would return.
//
// # Statements
//
// [Lab.Audit] has flows of all four kinds with two outages and a deployment. It checks them during and after each outage,
// with whole and cut histories, and watches them. Package truth compares the JSON of each report with the flow's journal.
//
// # Limits
//
// One broker leads and coordinates everything, and never fails. A [Downtime] only affects a follower. Nothing is deleted,
// event times keep their order, and no group replaces another one. Captures have the commits of the groups and the
// requests of a monitor, but no Produce and no Fetch.
package sim
