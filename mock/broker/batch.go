package broker

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/kscope/kscope/record"
)

// batch is a batch in the log of a partition.
type batch struct {
	data         []byte
	last         int64 // offset of the last record
	maxTimestamp int64
	producer     int64
}

// admit checks a valid batch against the settings of its topic. It adds an invalid record to result.
func (b *Broker) admit(r *request, t *topic, batch []byte, result object) failure {
	const field = "topicData.partitionData.records"
	switch limit := b.number(t.resource(), "max.message.bytes"); {
	case t.isInternal(), t.partitions[0].vector != nil:
		return failure{code: "INVALID_TOPIC_EXCEPTION"}
	case int64(len(batch)) > limit:
		return r.refuse("MESSAGE_TOO_LARGE", field, fmt.Sprintf("the batch has %d bytes, but max.message.bytes is %d", len(batch), limit))
	case !b.cleans(t, "compact"):
		return failure{}
	}
	for each := range b.recordsOf(batch) {
		if each.Key == nil {
			result["recordErrors"] = []any{object{"batchIndex": each.Offset, "batchIndexErrorMessage": nil}}
			return r.refuse("INVALID_RECORD", field, "a record has no key, but the topic is compacted")
		}
	}
	return failure{}
}

// logAppendTime is the attribute of batches whose timestamp the broker has set.
const logAppendTime = 1 << 3

// stamped returns a copy of a batch with the broker's timestamp.
func stamped(batch []byte, now time.Time) []byte {
	batch = slices.Clone(batch)
	batch[record.AttributesAt+1] |= logAppendTime
	binary.BigEndian.PutUint64(batch[record.MaxTimestampAt:], uint64(now.UnixMilli()))
	binary.BigEndian.PutUint32(batch[record.CRCAt:], record.Checksum(batch))
	return batch
}

// recordsOf returns the records of a batch. Each is valid until the next.
func (b *Broker) recordsOf(data []byte) iter.Seq[*record.Record] {
	return func(yield func(*record.Record) bool) {
		batch, _ := record.ReadBatch(data)
		w := record.NewWalker(&b.records.Codecs)
		for w.Start(&batch); w.Next(); {
			if !yield(&w.Record) {
				return
			}
		}
	}
}
