// Package consumedby decides what each group has done with a stored record, as far as the cluster has kept that. It sends no
// requests: package survey reads the [Evidence].
//
//	commits, members and their completeness ─► steps across the offset ─► [Verdict] ─► sentence
//
// # What a verdict claims
//
// A commit never proves that a record was processed, so a verdict only says that an offset has passed the record.
//
// The commit of a consumer and an offset that a tool has set differ only in their leader epochs, and not always; see
// groupreplay.OriginsOf. Where the evidence fits both, a verdict has both offsets and names both origins.
//
// No log has the offset at which a group began to read. A first commit after the record therefore leaves open whether the
// group has read it. A share group stores its start offset and the end of each delivery, so it has no such doubt.
//
// Where commits are missing, a verdict has what the remaining ones and the present offset prove, and the reason.
package consumedby
