package pcap

import (
	"encoding/binary"
	"time"
)

// Nearly all records of a file are little-endian packets without options that are in the buffer
// already. This file reads such packets from a window on the buffer, and leaves other records to Reader.next.

// quick reads the next packet if it is such a record.
func (r *Reader) quick(p *Packet) bool {
	b, le := r.window[r.taken:], binary.LittleEndian
	if len(b) < 32 {
		return false
	}
	if r.header == 0 {
		return r.quickBlock(p, b)
	}
	size := int(le.Uint32(b[8:]))
	if size <= 0 || size > len(b)-r.header {
		return false
	}
	fraction := le.Uint32(b[4:])
	if !r.nano {
		fraction *= 1000
	}
	r.taken += r.header + size
	p.Time = time.Unix(int64(le.Uint32(b)), int64(fraction))
	p.set(r.link, b[r.header:r.header+size], int(le.Uint32(b[12:])), r.origin)
	return true
}

func (r *Reader) quickBlock(p *Packet, b []byte) bool {
	const start, around = 28, 32 // bytes of a block before its packet, and on both sides
	le := binary.LittleEndian
	length, number, size := int(le.Uint32(b[4:])), le.Uint32(b[8:]), int(le.Uint32(b[20:]))
	if le.Uint32(b) != blockPacket || size < 0 || size > len(b) || length != around+(size+3)&^3 || length > len(b) || number >= uint32(len(r.interfaces)) {
		return false
	}
	i := &r.interfaces[number]
	r.taken += length
	p.Time = i.time(uint64(le.Uint32(b[12:]))<<32 | uint64(le.Uint32(b[16:])))
	p.set(i.link, b[start:start+size], int(le.Uint32(b[24:])), r.origin)
	return true
}

func (p *Packet) set(link Link, data []byte, full, origin int) {
	p.Link, p.Data, p.Len, p.Origin = link, data, max(full, len(data)), origin
	p.Comment = ""
}

// closeWindow moves the input behind the records that quick has read.
func (r *Reader) closeWindow() {
	_, _ = r.in.Discard(r.taken) // they are in the buffer
	r.offset += int64(r.taken)
	r.window, r.taken = nil, 0
}

// openWindow lets quick read what is in the buffer.
func (r *Reader) openWindow() {
	if r.order == binary.ByteOrder(binary.LittleEndian) && r.checksum == 0 {
		r.window, _ = r.in.Peek(min(r.in.Buffered(), maxBlock))
	}
}
