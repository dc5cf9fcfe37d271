// Package report runs the diagnosis.
//
// A [Report] is a sink that feeds the model and the accounts of each cluster in the traffic. When findings are needed,
// it applies the rules, and passes their results to package incident. It also describes what was checked, and has the
// groups and the timeline for pages and metrics. [Report.Verdict] is the only place that decides whether all is well.
// Most of its tests are in package rules.
//
// In a watch, a finding stays open while the rounds cannot check it. A group is not blamed while its leader or coordinator
// is down, or within [Report.Window] afterwards, because its members need that time to return.
//
// A watch can hold back a skip that ends a stop until the other partitions have gone on. The first poll after 30 seconds reports
// it in any case. A topic that is deleted during a poll causes no finding.
package report
