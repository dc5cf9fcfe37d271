package frame

import "encoding/binary"

// Frame is a frame that a Splitter found.
type Frame struct {
	// Data begins with the size and ends at the first gap or after Splitter.Keep bytes.
	// It is valid until the next call of the Splitter.
	Data    []byte
	Size    int   // complete size in bytes, including the size field
	Missing int   // bytes of the frame that were lost in gaps
	Offset  int64 // position of the first byte in the stream
}

// Pool lends memory for long frames, so that idle streams hold none.
type Pool interface {
	// Get returns an empty slice with at least the given capacity, or nil if too much is in use.
	Get(size int) []byte
	// Put takes back a result of Get.
	Put([]byte)
}

// ownSize is the number of bytes that a Splitter keeps without its Pool.
const ownSize = 4 << 10

// Splitter extracts frames from a stream that arrives in chunks. A gap inside a frame
// costs only the bytes in the gap, because the size gives the end of the frame. After a
// gap over a size field, the Splitter searches for the next frame.
type Splitter struct {
	Max  int         // largest valid size, without the size field
	Keep int         // bytes to keep of each frame; 0 keeps all
	Emit func(Frame) // called for each frame
	Pool Pool        // may be nil; bytes for which it has no room are missing
	// InPlace lets frames that are complete in one chunk be a part of that chunk, and not a copy.
	InPlace bool
	// Room returns how much memory to take from the Pool for a frame of which have of size
	// bytes have arrived. If it is nil, the whole size is taken at once.
	Room func(have, size int) int

	// Header and Measure are for formats other than Kafka's: the length of the header that
	// frames begin with, and a function that returns the size after a header, or -1 if the
	// header is invalid.
	Header  int
	Measure func(header []byte) int

	// Sync returns the index of the first byte in b that begins a frame, or -1. It is
	// called while the position of the next frame is unknown. If it is nil, the rest of
	// such a stream is skipped.
	Sync func(b []byte) int

	buf     []byte // beginning of the current frame, or the window to search
	own     []byte // the former buf, while that is from the Pool
	size    int    // of the current frame, with the size field; 0 while unknown
	seen    int    // bytes of it that have passed, including those in gaps
	missing int
	lost    bool
	offset  int64
	skipped int64
}

// window is how many bytes are kept between two searches for the next frame.
const window = 1 << 10

// Offset returns the position in the stream after everything that was added.
func (s *Splitter) Offset() int64 { return s.offset }

// Size returns the size of the current frame with its size field, or 0 if there is none or it is not known yet.
func (s *Splitter) Size() int { return s.size }

// Between reports whether the next frame has not begun yet, as far as is known. While its
// position is unknown, it can begin in any chunk.
func (s *Splitter) Between() bool { return s.seen == 0 }

// Skipped returns how many bytes belong to no frame.
func (s *Splitter) Skipped() int64 { return s.skipped }

// Lose makes the Splitter search for the next frame, as for a stream whose beginning is
// unknown.
func (s *Splitter) Lose() {
	s.skipped += int64(s.seen)
	s.reset()
	s.lost = true
}

// reset forgets the current frame.
func (s *Splitter) reset() {
	if s.own != nil {
		s.Pool.Put(s.buf)
		s.buf, s.own = s.own, nil
	}
	s.buf, s.size, s.seen, s.missing = s.buf[:0], 0, 0, 0
}

// Add continues the stream with a chunk.
func (s *Splitter) Add(chunk []byte) {
	for len(chunk) > 0 {
		if s.lost {
			if chunk = s.search(chunk); s.lost {
				return
			}
			continue
		}
		if n := s.whole(chunk); n > 0 {
			s.size, s.seen, s.offset = n, n, s.offset+int64(n)
			s.Emit(Frame{Data: chunk[:n:n], Size: n, Offset: s.offset - int64(n)})
			s.size, s.seen, chunk = 0, 0, chunk[n:]
			continue
		}
		n := s.take(chunk)
		s.offset += int64(n)
		chunk = chunk[n:]
		s.finish()
	}
}

// Gap continues the stream with n lost bytes.
func (s *Splitter) Gap(n int) {
	for n > 0 {
		if s.lost || s.size == 0 { // the gap covers a size field
			s.Lose()
			s.offset += int64(n)
			s.skipped += int64(n)
			return
		}
		lost := min(n, s.size-s.seen)
		s.seen += lost
		s.missing = min(s.missing+lost, s.size-len(s.buf))
		s.offset += int64(lost)
		n -= lost
		s.finish()
	}
}

// whole returns the size of the frame that a chunk begins with if it can stay in place, or else 0.
func (s *Splitter) whole(chunk []byte) int {
	if !s.InPlace || s.seen > 0 || s.Measure != nil || s.Header > 0 || s.Keep > 0 || len(chunk) < SizeLen {
		return 0
	}
	if size := int(int32(binary.BigEndian.Uint32(chunk))); size >= 0 && size <= min(s.Max, len(chunk)-SizeLen) {
		return SizeLen + size
	}
	return 0
}

// take consumes bytes of the current frame and returns their number.
func (s *Splitter) take(chunk []byte) int {
	if s.size == 0 {
		header := SizeLen
		if s.Header > 0 {
			header = s.Header
		}
		n := min(header-len(s.buf), len(chunk))
		s.buf = append(s.buf, chunk[:n]...)
		s.seen += n
		if len(s.buf) == header {
			size := s.measure()
			if size < 0 || size > s.Max {
				s.Lose()
				return n
			}
			s.size = header + size
		}
		return n
	}
	n := min(s.size-s.seen, len(chunk))
	if room := s.keep() - len(s.buf); room > 0 && s.missing == 0 {
		s.store(chunk[:min(n, room)])
	}
	s.seen += n
	return n
}

// store adds bytes to the current frame.
func (s *Splitter) store(b []byte) {
	room := ownSize
	if s.own != nil {
		room = cap(s.buf)
	}
	if have := len(s.buf) + len(b); s.Pool != nil && have > room && !s.grow(have) {
		b, s.missing = b[:room-len(s.buf)], s.size-room
	}
	s.buf = append(s.buf, b...)
}

// grow moves the current frame to memory from the Pool with room for at least have bytes.
func (s *Splitter) grow(have int) bool {
	size := min(s.keep(), s.size)
	if s.Room != nil {
		size = max(have, min(size, s.Room(have, size)))
	}
	large := s.Pool.Get(size)
	if large == nil {
		return false
	}
	large = append(large, s.buf...)
	if s.own == nil {
		s.own = s.buf
	} else {
		s.Pool.Put(s.buf)
	}
	s.buf = large
	return true
}

func (s *Splitter) measure() int {
	if s.Measure != nil {
		return s.Measure(s.buf)
	}
	return int(int32(binary.BigEndian.Uint32(s.buf)))
}

func (s *Splitter) keep() int {
	if s.Keep == 0 {
		return s.size
	}
	return s.Keep
}

// finish emits the current frame if it is complete.
func (s *Splitter) finish() {
	if s.size == 0 || s.seen < s.size {
		return
	}
	s.Emit(Frame{Data: s.buf, Size: s.size, Missing: s.missing, Offset: s.offset - int64(s.size)})
	s.reset()
}

// search looks for the next frame in the window and the chunk. It returns the bytes from
// there on.
func (s *Splitter) search(chunk []byte) []byte {
	s.offset += int64(len(chunk))
	s.buf = append(s.buf, chunk...)
	at := -1
	if s.Sync != nil {
		at = s.Sync(s.buf)
	}
	if at < 0 {
		drop := max(len(s.buf)-window, 0)
		s.skipped += int64(drop)
		s.buf = append(s.buf[:0], s.buf[drop:]...)
		return nil
	}
	rest := append([]byte(nil), s.buf[at:]...)
	s.skipped += int64(at)
	s.offset -= int64(len(rest))
	s.buf, s.lost = s.buf[:0], false
	return rest
}
