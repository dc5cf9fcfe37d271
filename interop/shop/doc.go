// Package shop runs small shops on a real node, for the tests of the guide, of kscope ui, and of the law below.
//
// A [Shop] writes two payments a second, and the consumer group billing reads them. One payment is a poison pill. A
// [Variant] has all that differs between shops: the kind of group, the consumer's reaction to that record, the hash of keys,
// the formats, the length of names, the number of partitions and of later records, and the user's distance.
//
// # The law
//
// Each variant causes one incident with the same record, from the fault to the post-mortem:
//
//   - A watch has one incident with a warning or an error. It names the record, and ends once, after the repair. In text, a
//     further line before the end must name the record, and must differ from the earlier lines in more than its figures
//     and its rule.
//   - During the fault, doctor --group has one such incident with that record. No fix says to start consumers, unless
//     they have gone for good.
//   - After kscope seek and a restart, doctor --group has no such incident that goes on. Doctor --since has one, which is
//     over and has that record.
//
// The shops of [OtherFaults] have a consumer that leaves or is slow instead, for each of the four kinds of groups. The law
// is the same, without the record. For all kinds, these laws hold too:
//
//   - Each kscope command that a finding prints ends with the exit code 0.
//   - When the shop is closed and no records wait, its group has not stopped, with a member or without one.
//   - Offsets, lags and members equal those of Kafka's tool for that kind.
//
// The tests see only the program and its output. Each runs the variants of a seed side by side, and takes several
// minutes, because the broker dates the commits.
//
//	KSCOPE_ALL=1 go test ./shop -seed 7               other variants
//	KSCOPE_ALL=1 go test ./shop -run Incident/exits   only those with this reaction
//	KSCOPE_ALL=1 go test ./shop -keep /a/folder       keep the outputs, and the saved checks for kscope doctor FILE
package shop
