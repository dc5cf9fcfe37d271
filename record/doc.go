// Package record reads and writes Kafka's records in all three formats that brokers
// have used. Records fields of messages and log segments contain them, possibly in
// different formats one after another.
//
// # Terminology
//
// A batch is a RecordBatch of magic 2: a 61-byte header and its records. A record is
// a key-value pair with a varint size before it. The CRC is the CRC-32C of all bytes
// after the CRC field.
//
//	baseOffset  batchLength  partitionLeaderEpoch  magic  crc     attributes ... count  records
//	int64       int32        int32                 int8   uint32  int16          int32
//	0           8            12                    16     17      21             57     61
//
// A message has magic 0 or 1, and a message set is a sequence of messages. The CRC is
// the CRC-32 of all bytes after the CRC field. Magic 1 has a timestamp. A wrapper is a
// message whose value is a compressed message set.
//
//	offset  messageSize  crc     magic  attributes  (timestamp)  key         value
//	int64   int32        uint32  int8   int8        int64        int32 size  int32 size
//	0       8            12      16     17          18           18 or 26
//
// An entry is a batch or a message. The magic is always at byte 16. The size is at
// byte 8 and does not include the first 12 bytes.
//
// # Reading
//
// [ReadBatch] returns the header of an entry, and a [Walker] the values of its
// records. [Layouts] index every field on a tape, for views and JSON, and [Records]
// returns the records of a batch there.
//
// # Compressed records
//
// On a tape, compressed records are a leaf, and below it the uncompressed records in a
// byte space of their own. Offsets of messages in a wrapper of magic 1 begin with 0;
// the wrapper has the absolute offset of the last one (see [Batch.Absolute]).
// Views also show the fields of Java's framing of snappy. [Codecs] compresses and expands.
//
// In JSON, a compressed batch has compressedRecords and records, and a wrapper has
// value and messages. One of the two is enough to encode it; see
// [Layouts.AppendBatch]. Compressing records again may result in different bytes.
//
// # Guarantees
//
// A damaged entry is a finding, and reading continues after the records field. An
// incomplete entry at the end is not damage, because Fetch responses may end inside
// one: its complete header fields are read, and a remark has the number of bytes.
//
// The size of uncompressed data is limited for each batch, relative to its compressed
// size, and for the whole input. Data that exceeds a limit or cannot be expanded stays
// compressed, and a finding has the reason.
//
// # Limits
//
// The tape's Nester reads keys and values, including those of control records: see
// [NewMarkedLayouts]. Offsets and epochs of consecutive entries are checked by package
// segment.
//
// # Design
//
// Decompression has three limits. A batch can expand to at most 64 MiB, because Kafka's
// own limits make larger batches unlikely, and to at most 1 MiB plus 1,024 bytes for each
// compressed byte, because deflate cannot exceed that ratio. All batches together can
// expand to 64 MiB plus 16 times the size of the input, so that many small batches cannot
// exhaust the memory. The number of nodes in decompressed data is limited too.
//
// In browsers, the package writes valid snappy, LZ4 and zstd data without compressing it,
// and uses the gzip of the standard library. The encoders would add 0.28 MB to the
// playground, and only edits of compressed batches need them.
package record
