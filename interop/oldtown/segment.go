package oldtown

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/record"
)

// indexInterval is the default of log.index.interval.bytes.
const indexInterval = 4096

// segment writes a log file and its indexes. A broker would have to read the whole file without them.
type segment struct {
	log        *bufio.Writer
	base, next int64 // offsets; compaction leaves gaps, so next can be raised between batches

	records []byte // of the open batch
	count   int32
	encoded []byte // a buffer

	size, sizeAtEntry      int
	last                   indexEntry // of the last batch
	offsetIndex, timeIndex []byte
}

// indexEntry describes a batch.
type indexEntry struct {
	lastOffset, position uint32 // relative to the segment
	millis               int64
}

// writeSegment writes the segment of a partition's directory that begins at an offset, and returns the offset after it.
func writeSegment(dir string, base int64, fill func(*segment)) (next int64, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return 0, err
	}
	name := filepath.Join(dir, fmt.Sprintf("%020d", base))
	file, err := os.Create(name + ".log")
	if err != nil {
		return 0, err
	}
	s := &segment{log: bufio.NewWriterSize(file, 1<<16), base: base, next: base}
	fill(s)
	// A broker takes the newest timestamp of a segment from the last entry.
	if s.size > s.sizeAtEntry {
		s.indexLast()
	}
	return s.next, errors.Join(s.log.Flush(), file.Close(),
		os.WriteFile(name+".index", s.offsetIndex, 0o644), os.WriteFile(name+".timeindex", s.timeIndex, 0o644))
}

// add adds a record to the open batch.
func (s *segment) add(key, value []byte) {
	r := kmsg.Record{OffsetDelta: s.count, Key: key, Value: value}
	s.encoded = r.AppendTo(s.encoded[:0])
	r.Length = int32(len(s.encoded) - 1) // a length of 0 has taken one byte
	s.records, s.count = r.AppendTo(s.records), s.count+1
}

// endBatch writes the records that were added, all with one timestamp.
func (s *segment) endBatch(at time.Time) {
	millis := at.UnixMilli()
	// The times in an index must rise, and this batch shows that the last one was the newest of its time.
	if s.size-s.sizeAtEntry > indexInterval && millis > s.last.millis {
		s.indexLast()
	}
	batch := kmsg.RecordBatch{
		FirstOffset: s.next, Length: int32(record.HeaderLen - record.LogOverhead + len(s.records)), Magic: 2,
		LastOffsetDelta: s.count - 1, FirstTimestamp: millis, MaxTimestamp: millis,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: s.count, Records: s.records,
	}
	s.encoded = batch.AppendTo(s.encoded[:0])
	binary.BigEndian.PutUint32(s.encoded[record.CRCAt:], record.Checksum(s.encoded))
	_, _ = s.log.Write(s.encoded) // Flush has the error

	s.next += int64(s.count)
	s.last = indexEntry{uint32(s.next - 1 - s.base), uint32(s.size), max(millis, s.last.millis)}
	s.size += len(s.encoded)
	s.records, s.count = s.records[:0], 0
}

// indexLast adds the last batch to both indexes.
func (s *segment) indexLast() {
	big := binary.BigEndian
	s.offsetIndex = big.AppendUint32(big.AppendUint32(s.offsetIndex, s.last.lastOffset), s.last.position)
	s.timeIndex = big.AppendUint32(big.AppendUint64(s.timeIndex, uint64(s.last.millis)), s.last.lastOffset)
	s.sizeAtEntry = s.size
}
