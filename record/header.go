package record

import (
	"encoding/binary"
	"hash/crc32"
)

// HeaderLen is the size in bytes of a batch without records.
const HeaderLen = 61

// Offsets in an entry of any magic.
const (
	LengthAt = 8
	MagicAt  = 16

	// LogOverhead is the number of bytes that the length of an entry does not include.
	LogOverhead = 12
	// Preamble is the number of bytes up to the magic.
	Preamble = MagicAt + 1
)

// Offsets in a batch of magic 2.
const (
	EpochAt           = 12
	CRCAt             = 17
	AttributesAt      = 21 // the CRC covers all bytes from here on
	LastOffsetDeltaAt = 23
	BaseTimestampAt   = 27
	MaxTimestampAt    = 35
	ProducerIDAt      = 43
	ProducerEpochAt   = 51
	BaseSequenceAt    = 53
	CountAt           = 57
)

// Bits of the attributes of batches. Messages have only the codec and appendFlag.
const (
	codecMask         = 0x07
	appendFlag        = 1 << 3
	TransactionalFlag = 1 << 4
	ControlFlag       = 1 << 5
	horizonFlag       = 1 << 6
)

// LeastSize returns the size in bytes of the smallest entry of a magic: a batch
// without records, or a message without key and value. It returns 0 for an unknown
// magic.
func LeastSize(magic int8) int {
	switch magic {
	case 0:
		return 26
	case 1:
		return 34
	case 2:
		return HeaderLen
	}
	return 0
}

// LengthField returns the name of the length field of a magic.
func LengthField(magic int8) string {
	if magic < 2 {
		return "messageSize"
	}
	return "batchLength"
}

// ClaimedSize returns the size in bytes of an entry according to its length field. The
// argument must have at least Preamble bytes.
func ClaimedSize(entry []byte) int64 {
	return int64(int32(binary.BigEndian.Uint32(entry[LengthAt:]))) + LogOverhead
}

// HasWrongLength reports whether data is exactly one batch, as its CRC shows, although batchLength says otherwise.
func HasWrongLength(data []byte) bool {
	if len(data) < HeaderLen || data[MagicAt] != 2 {
		return false
	}
	size := ClaimedSize(data)
	mayHaveNext := size >= HeaderLen && int64(len(data))-size >= HeaderLen // testing each of many batches would take quadratic time
	return size != int64(len(data)) && !mayHaveNext && Checksum(data) == binary.BigEndian.Uint32(data[CRCAt:])
}

// CRCOver returns the offset from which on the CRC covers an entry of a magic, and its
// polynomial.
func CRCOver(magic int8) (from int, table *crc32.Table) {
	if magic < 2 {
		return MagicAt, crc32.IEEETable
	}
	return AttributesAt, castagnoli
}
