// Package doctor tests kscope doctor with three real nodes: it creates nothing, reports the same lag as
// Kafka's own tool, names an open transaction, and lists the checks that ACLs prevent. It decides
// about ACLs as a broker does, and its command for a missing one works. Its
// time lag equals a consumer's own, and a real Prometheus reads its metrics. The flags -soak and -size add long tests.
package doctor
