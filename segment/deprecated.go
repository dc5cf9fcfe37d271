package segment

import "github.com/kscope/kscope/record"

// Batch is the header of a batch or message.
//
// Deprecated: Use [record.Batch].
type Batch = record.Batch

// Record is a record of a batch.
//
// Deprecated: Use [record.Record].
type Record = record.Record

// Headers are the headers of a record.
//
// Deprecated: Use [record.Headers].
type Headers = record.Headers

// Walker reads the records of batches.
//
// Deprecated: Use [record.Walker].
type Walker = record.Walker

// NewWalker returns a Walker.
//
// Deprecated: Use [record.NewWalker].
func NewWalker(codecs *record.Codecs) *Walker { return record.NewWalker(codecs) }

// Unknown is the base offset of a compressed message of magic 0 or 1.
//
// Deprecated: Use [record.UnknownOffset].
const Unknown = record.UnknownOffset

// HalfWritten is the cause of a gap at the end of a file.
//
// Deprecated: Use [Truncated].
const HalfWritten = Truncated

// NotRead is the kind of finding for a file that could not be read.
//
// Deprecated: Use [Unreadable].
const NotRead = Unreadable
