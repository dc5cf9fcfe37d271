// Package doctor tests kscope doctor with a real broker: it creates nothing, reports the same lag as
// Kafka's own tool, names an open transaction, and lists the checks that ACLs prevent.
package doctor
