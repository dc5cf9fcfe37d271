// Package batchpage builds the page of the record batch, which has no schema but is shown like a message.
//
// The version of the page is the magic: RecordBatch@2 is the batch, and RecordBatch@0 and RecordBatch@1 are the
// messages that it has replaced. A sample is smallest, typical, full or random, or a vector of package batchvector.
package batchpage
