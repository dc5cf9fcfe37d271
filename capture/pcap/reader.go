package pcap

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// maxBlock is the largest packet record that a Reader accepts. Packets that network cards
// have merged can be larger than 64 KiB, but not much.
const maxBlock = 1 << 20

// Reader reads packets from a capture file.
type Reader struct {
	in     *bufio.Reader
	order  binary.ByteOrder
	next   func(*Packet) error
	offset int64 // of the next record in the uncompressed file
	link   Link  // pcap only, as the next field
	nano   bool

	// pcapng only
	interfaces []iface
	secrets    []byte
	dropped    uint64
	format     int
}

// A FormatError reports that the input is not a capture file, or is damaged.
type FormatError struct {
	Offset int64 // in the uncompressed file
	Text   string
}

// Error returns the text with its offset.
func (e *FormatError) Error() string { return fmt.Sprintf("offset %d: %s", e.Offset, e.Text) }

// Magic numbers at the beginning of files, as big-endian integers.
const (
	magicMicro     = 0xa1b2c3d4
	magicNano      = 0xa1b23c4d
	magicMicroSwap = 0xd4c3b2a1
	magicNanoSwap  = 0x4d3cb2a1
	magicNG        = 0x0a0d0d0a
	magicZstd      = 0x28b52ffd
	magicGzip      = 0x1f8b0000 // the first two bytes
)

// IsCapture reports whether a file that begins with b is a capture file or compressed.
// It needs four bytes.
func IsCapture(b []byte) bool {
	if len(b) < 4 {
		return false
	}
	switch binary.BigEndian.Uint32(b) {
	case magicMicro, magicNano, magicMicroSwap, magicNanoSwap, magicNG:
		return true
	}
	return false
}

// NewReader returns a Reader for a file in one of the supported formats.
func NewReader(in io.Reader) (*Reader, error) {
	r := &Reader{in: bufio.NewReaderSize(in, maxBlock)}
	magic, err := r.magic()
	if err != nil {
		return nil, err
	}
	var unpacked io.Reader
	switch {
	case magic&0xffff0000 == magicGzip:
		unpacked, err = gzip.NewReader(r.in)
	case magic == magicZstd:
		// Low concurrency and window keep the memory for hostile files small.
		unpacked, err = zstd.NewReader(r.in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(64<<20))
	}
	if err != nil {
		return nil, err
	}
	if unpacked != nil {
		r.in = bufio.NewReaderSize(unpacked, maxBlock)
		if magic, err = r.magic(); err != nil {
			return nil, err
		}
	}
	return r, r.begin(magic)
}

func (r *Reader) magic() (uint32, error) {
	b, err := r.in.Peek(4)
	if err == io.EOF {
		return 0, &FormatError{Text: "the file is empty or shorter than any capture"}
	}
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint32(b), nil
}

func (r *Reader) begin(magic uint32) error {
	switch magic {
	case magicMicro, magicNano:
		r.order = binary.BigEndian
	case magicMicroSwap, magicNanoSwap:
		r.order = binary.LittleEndian
	case magicNG:
		r.next = r.nextNG
		return nil
	default:
		return &FormatError{Text: fmt.Sprintf("not a capture file: pcap and pcapng don't begin with %08x", magic)}
	}
	r.nano = magic == magicNano || magic == magicNanoSwap
	r.next = r.nextPcap
	head, err := r.take(24)
	if err != nil {
		return err
	}
	r.link = Link(r.order.Uint32(head[20:]) & 0x0fffffff) // the upper bits are flags
	return r.check(r.link)
}

func (r *Reader) check(l Link) error {
	if !l.Supported() {
		return &FormatError{Offset: r.offset, Text: "unsupported link type " + l.String()}
	}
	return nil
}

// Next reads the next packet into p. At the end of the file the error is io.EOF; if the
// file ends inside a packet, as one that tcpdump was still writing, it is
// io.ErrUnexpectedEOF.
func (r *Reader) Next(p *Packet) error { return r.next(p) }

// Secrets returns the TLS key logs that the file has contained so far, in the NSS format.
func (r *Reader) Secrets() []byte { return r.secrets }

// Dropped returns the number of packets that the capturing system reported as lost.
func (r *Reader) Dropped() uint64 { return r.dropped }

// take returns the next n bytes, which are valid until the next call.
func (r *Reader) take(n int) ([]byte, error) {
	b, err := r.in.Peek(n)
	if err != nil {
		if errors.Is(err, io.EOF) && len(b) > 0 {
			err = io.ErrUnexpectedEOF
		}
		return nil, err
	}
	_, _ = r.in.Discard(n) // cannot fail after Peek
	r.offset += int64(n)
	return b, nil
}

func (r *Reader) nextPcap(p *Packet) error {
	const header = 16
	b, err := r.in.Peek(header)
	if err != nil {
		_, err = r.take(header)
		return err
	}
	seconds, fraction := r.order.Uint32(b), r.order.Uint32(b[4:])
	size, full := r.order.Uint32(b[8:]), r.order.Uint32(b[12:])
	if size > maxBlock-header {
		return &FormatError{r.offset, fmt.Sprintf("a packet of %d bytes is larger than any network allows", size)}
	}
	if b, err = r.take(header + int(size)); err != nil {
		return err
	}
	if !r.nano {
		fraction *= 1000
	}
	*p = Packet{Time: time.Unix(int64(seconds), int64(fraction)), Link: r.link, Data: b[header:], Len: max(int(full), int(size))}
	return nil
}
