// Command simulate grades the diagnosis of consumer lag on simulated consumer groups:
//
//	go run ./cmd/simulate [-seed N] [-flows N] [-sources LIST] [-mistakes] [-ungraded] [-story FLOW] [-audited N]
//
// It prints the share of the faults that were reported, and that of the healthy groups with a warning. With -mistakes,
// it also lists the wrong verdicts, and with -ungraded the faults that do not count. With -story and the same other
// flags, it shows the course of one of these flows.
// It then prints the false statements about further flows with outages, and their number among all.
// Package internal/testkit/sim describes the flows and their truth.
package main
