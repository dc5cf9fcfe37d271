package record

import "hash/crc32"

// MessageChecksum computes the CRC of a message of magic 0 or 1.
//
// Deprecated: Use [Checksum].
func MessageChecksum(message []byte) uint32 { return crc32.ChecksumIEEE(message[MagicAt:]) }
