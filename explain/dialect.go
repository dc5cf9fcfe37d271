package explain

import (
	"encoding/binary"
	"math"
)

// dialect is a set of mistakes in the encoding of records.
type dialect uint16

const (
	noZigZag dialect = 1 << iota
	plainLength
	compactSizes
	fixedSizes
	fixedLength
	fixedHeaderCount
	noHeaderCount
	noAttributes
	selfCounting
	noLength
	wrongLength
)

// dialectTexts has the mistakes in the order in which they are tried.
var dialectTexts = []struct {
	mistake dialect
	text    string
}{
	{noZigZag, "the varints of the records lack zigzag: inside a batch they are signed, so that n is written as 2n, and -1 as 01"},
	{plainLength, "the length of each record lacks zigzag: it is a signed varint like the others, so that n is written as 2n"},
	{compactSizes, "keys and values have compact lengths (n+1), but inside a batch, lengths are zigzag varints"},
	{fixedSizes, "keys and values have int32 lengths, but inside a batch, lengths are zigzag varints"},
	{fixedLength, "the length of each record is an int32, but has to be a zigzag varint"},
	{fixedHeaderCount, "the count of the headers of each record is an int32, but has to be a zigzag varint"},
	{noHeaderCount, "each record lacks the count of its headers, which is 00 for none"},
	{noAttributes, "each record lacks its attributes, the byte 00 after its length"},
	{selfCounting, "the length of each record counts itself, but has to count only the bytes after it"},
	{noLength, "the records lack their lengths: each begins with the number of its further bytes, as a zigzag varint"},
	{wrongLength, "the length of a record is not the number of the bytes after it"},
}

func (d dialect) has(mistake dialect) bool { return d&mistake != 0 }

func (d dialect) mistakes() (texts []string) {
	for _, row := range dialectTexts {
		if d.has(row.mistake) {
			texts = append(texts, row.text)
		}
	}
	return texts
}

// dialectOf returns the dialect with the fewest mistakes, at most two, in which data is a list of records, and the number
// of these. The number is 0 if there is no such dialect.
func dialectOf(data []byte) (d dialect, records int) {
	candidates := []dialect{0}
	for _, row := range dialectTexts {
		candidates = append(candidates, row.mistake)
	}
	for i, first := range dialectTexts {
		for _, second := range dialectTexts[i+1:] {
			candidates = append(candidates, first.mistake|second.mistake)
		}
	}
	for _, d := range candidates {
		if n := d.count(data); n > 0 {
			return d, n
		}
	}
	return 0, 0
}

// count returns the number of records in data, or 0 unless all of it is records.
func (d dialect) count(data []byte) (n int) {
	r := recordReader{dialect: d, rest: data}
	for ; len(r.rest) > 0; n++ {
		if !r.record(n) {
			return 0
		}
	}
	return n
}

// recordReader reads records in a dialect.
type recordReader struct {
	dialect
	rest     []byte
	isBroken bool
}

// record reads the record with an index, and reports whether it is valid.
func (r *recordReader) record(index int) bool {
	before, length := len(r.rest), int64(0)
	switch {
	case r.has(noLength):
	case r.has(fixedLength):
		length = r.int32()
	case r.has(plainLength):
		length = r.uvarint()
	default:
		length = r.varint()
	}
	if !r.has(selfCounting) {
		before = len(r.rest)
	}
	if !r.has(noAttributes) && r.uvarint() != 0 {
		return false
	}
	r.varint() // the timestamp
	offset := r.varint()
	r.bytes()
	r.bytes()
	for n := r.headerCount(); n != 0 && !r.isBroken; n-- {
		r.bytes()
		r.bytes()
	}
	if r.has(noLength | wrongLength) { // without a length, only the offset tells a record from chance
		return !r.isBroken && offset == int64(index)
	}
	return !r.isBroken && length == int64(before-len(r.rest))
}

func (r *recordReader) headerCount() int64 {
	switch {
	case r.has(noHeaderCount):
		return 0
	case r.has(fixedHeaderCount):
		return r.int32()
	}
	return r.varint()
}

// bytes skips a key or a value.
func (r *recordReader) bytes() {
	var size int64
	switch {
	case r.has(compactSizes):
		size = r.uvarint() - 1
	case r.has(fixedSizes):
		size = r.int32()
	default:
		size = r.varint()
	}
	if size != -1 {
		r.skip(size)
	}
}

func (r *recordReader) skip(n int64) {
	if n < 0 || n > int64(len(r.rest)) {
		r.rest, r.isBroken = nil, true
		return
	}
	r.rest = r.rest[n:]
}

func (r *recordReader) int32() (v int64) {
	const size = 4
	if len(r.rest) >= size {
		v = int64(int32(binary.BigEndian.Uint32(r.rest)))
	}
	r.skip(size)
	return v
}

func (r *recordReader) uvarint() int64 {
	v, size := binary.Uvarint(r.rest)
	if size == 0 {
		size = -1
	}
	r.skip(int64(size))
	return int64(v)
}

// varint reads a signed number. Without zigzag, -1 is a large unsigned number of 32 or 64 bits.
func (r *recordReader) varint() int64 {
	v := r.uvarint()
	switch {
	case !r.has(noZigZag):
		return int64(uint64(v)>>1) ^ -(v & 1)
	case v == math.MaxUint32:
		return -1
	}
	return v
}
