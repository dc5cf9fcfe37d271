// Package failon decides whether findings fail a build.
//
// A build also fails without evidence: if there was no Kafka traffic, or a part of it could not be read.
// A finding that is allowed takes its effects with it, except for damage to records, which has to be
// allowed by its own rule.
package failon
