package capture

import (
	"cmp"
	"math/bits"
)

// Limits on the memory for frames that are incomplete or wait for their responses.
const (
	maxUsed = 80 << 20 // default of Assembler.Memory
	maxFree = 16 << 20
	// cutTo is how many bytes of a request are kept when the limit is reached:
	// enough for the header and usually the topic.
	cutTo = 1 << 10
)

// buffers is the memory for the frames of all connections.
type buffers struct {
	owner        *Assembler
	used, unused int          // bytes
	free         [32][][]byte // by the number of bits of their capacity
}

func (b *buffers) limit() int { return cmp.Or(b.owner.Memory, maxUsed) }

// room returns the memory for an incomplete frame. While there is plenty, that is the announced size,
// which saves copies. Otherwise the memory grows with the bytes that arrive, because the rest may
// never come.
func (b *buffers) room(have, size int) int {
	if size <= maxFree && b.used+size <= b.limit()/4 {
		return size
	}
	return 2 * have
}

// Get implements frame.Pool.
func (b *buffers) Get(size int) []byte {
	if b.used > b.limit() && size > cutTo {
		b.owner.Stats.Cut++
		return nil
	}
	var to []byte
	if free := &b.free[bits.Len(uint(size))]; len(*free) > 0 {
		last := len(*free) - 1
		to, (*free)[last] = (*free)[last], nil
		*free = (*free)[:last]
		b.unused -= cap(to)
	}
	if cap(to) < size {
		to = make([]byte, size)
	}
	b.used += cap(to)
	return to[:0]
}

// Put implements frame.Pool.
func (b *buffers) Put(frame []byte) {
	b.used -= cap(frame)
	if frame != nil && b.unused+cap(frame) <= maxFree {
		free := &b.free[bits.Len(uint(cap(frame)))]
		*free = append(*free, frame)
		b.unused += cap(frame)
	}
}

// copy returns a copy of a frame, which may be truncated. The memory of the frame itself does not
// count, because it is released next.
func (b *buffers) copy(frame []byte) []byte {
	b.used -= len(frame)
	to := b.Get(len(frame))
	if b.used += len(frame); to == nil {
		to, frame = b.Get(cutTo), frame[:cutTo]
	}
	return append(to, frame...)
}
