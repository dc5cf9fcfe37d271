package guarantees

import (
	"hash/crc32"
	"slices"
)

const (
	maxMarks = 12
	// markedBytes is the part of a key or value in which marks are looked for.
	markedBytes = 512
)

// imprint is what can remain of a record when a program makes another one from it. It has only hashes.
type imprint struct {
	key, value uint32 // 0 for none
	// wording is the key and the value without its words with digits, in which two results for one input can differ.
	wording uint32
	// marks are the key, the value, and their first words with digits, such as ids and times. The rest is 0.
	marks [maxMarks]uint32
	// words has a bit for each of the other words, such as types and flags.
	words uint64
}

func imprintOf(key, value []byte) (p imprint) {
	p.key, p.value = crc32.ChecksumIEEE(key), crc32.ChecksumIEEE(value)
	p.mark(p.key)
	p.mark(p.value)
	p.scan(key)
	p.wording = p.key
	p.scan(value)
	return p
}

// mark adds a hash, unless there is no room. That of nothing is 0, and so has no effect.
func (p *imprint) mark(hash uint32) {
	if i := slices.Index(p.marks[:], 0); i >= 0 && !slices.Contains(p.marks[:i], hash) {
		p.marks[i] = hash
	}
}

// scan adds the words in some bytes. Binary formats have their strings as they are, so it needs no schema.
func (p *imprint) scan(data []byte) {
	data = data[:min(len(data), markedBytes)]
	for len(data) > 0 {
		n, hasDigit := firstWord(data)
		if hasDigit {
			p.mark(crc32.ChecksumIEEE(data[:n]))
		} else {
			p.wording = crc32.Update(p.wording, crc32.IEEETable, data[:n])
			p.words |= 1 << (crc32.ChecksumIEEE(data[:n]) % 64)
		}
		data = data[n:]
	}
}

// firstWord returns the length of the word that some bytes begin with, or else that of the bytes before the first word.
func firstWord(data []byte) (n int, hasDigit bool) {
	for isWord := isInWord(data[0]); n < len(data) && isInWord(data[n]) == isWord; n++ {
		hasDigit = hasDigit || isDigit(data[n])
	}
	return n, hasDigit
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isInWord includes the hyphen, so that a UUID is one word.
func isInWord(c byte) bool {
	isLetter := 'a' <= c|' ' && c|' ' <= 'z'
	return isLetter || isDigit(c) || c == '-'
}
