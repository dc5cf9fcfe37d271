// Package trafficcmd contains the commands about traffic: capture, stats, report, redact and
// proxy. Each of them translates its flags into one source and some sinks of package traffic.
package trafficcmd
