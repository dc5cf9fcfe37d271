// Package finding defines a problem that kscope has found, and its forms in text and JSON.
//
// Rules about traffic and about quorums return findings. Their readers know nothing about
// single rules: the printer, the web pages, the metrics and the table findings.
//
// A finding can be the effect of another one, as a failed request is of a broker that died.
// An [Incident] is the tree of a cause and its effects, with one triage and one course. Outputs without trees flatten
// incidents with [Incidents.Rows].
//
// # Layout
//
// All outputs for people show an incident as a [Block]. Blocks of one kind with the same fix share a paragraph. The title
// of the short form is [Incident.Summary], and that of the long form is what the user suffers:
//
//	error: Group "billing" is stuck at payments/0, offset 153 (lag 642)  [stuck]
//	  Why   The evidence, a sentence on each line.
//	  Cause The finding that explains it  [its rule]
//	  Also  Other effects of that cause  [their rule]
//	  Fix   The remedy.
//	  Write a line for a file of configs
//	  See   a command that shows more
//
// # Events
//
// In a watch, [Alerts] reports when a finding begins, changes and ends. A finding changes with its severity or subject,
// when it gets a cause that it has not had before, and when it is a warning or an error that is over.
//
// When an incident gains an effect, its cause changes first, and the effect follows. An effect that outlasts its cause
// changes too. Incidents that turn out to be one continue with the number of the most severe and oldest one.
package finding
