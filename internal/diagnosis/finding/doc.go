// Package finding defines a problem that kscope has found, and its forms in text and JSON.
//
// Rules about traffic and about quorums return findings. Their readers know nothing about
// single rules: the printer, the web pages, the metrics and the table findings.
//
// A finding can be the effect of another one, as a failed request is of a broker that died.
// A cause with its effects is an incident. In a list, the effects follow their cause.
package finding
