package conform

import (
	"encoding/binary"

	"github.com/kscope/kscope/record"
)

// batch is a record batch of magic 2.
type batch []byte

// batch returns a batch of two records with the current time.
func (t *try) batch() batch {
	b := batch(record.AppendSample(nil, 0))
	ms := uint64(t.now.UnixMilli())
	binary.BigEndian.PutUint64(b[record.BaseTimestampAt:], ms)
	binary.BigEndian.PutUint64(b[record.MaxTimestampAt:], ms+1)
	return b.from(producer{-1, -1}, -1)
}

// sampleRecords is the number of records in a batch.
const sampleRecords = 2

// withCRC updates the CRC of the batch.
func (b batch) withCRC() batch {
	binary.BigEndian.PutUint32(b[record.CRCAt:], record.Checksum(b))
	return b
}

// from makes the batch that of an idempotent producer.
func (b batch) from(p producer, sequence int32) batch {
	binary.BigEndian.PutUint64(b[record.ProducerIDAt:], uint64(p.id))
	binary.BigEndian.PutUint16(b[record.ProducerEpochAt:], uint16(p.epoch))
	binary.BigEndian.PutUint32(b[record.BaseSequenceAt:], uint32(sequence))
	return b.withCRC()
}

// inTransaction makes the batch that of a transactional producer.
func (b batch) inTransaction(p producer, sequence int32) batch {
	b[record.AttributesAt+1] |= record.TransactionalFlag
	return b.from(p, sequence)
}

// compressed returns the batch with compressed records.
func (b batch) compressed(c record.Codec) (batch, error) {
	var codecs record.Codecs
	out, err := codecs.Append(b[:record.HeaderLen:record.HeaderLen], b[record.HeaderLen:], c)
	if err != nil {
		return nil, err
	}
	out[record.AttributesAt+1] |= byte(c)
	binary.BigEndian.PutUint32(out[record.LengthAt:], uint32(len(out)-record.LogOverhead))
	return batch(out).withCRC(), nil
}

// producer is the id and the epoch of a producer.
type producer struct {
	id    int64
	epoch int16
}
