package unpack

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
)

// Limits on compressed files.
const (
	maxLayers = 4         // compressions of a compressed file
	maxWindow = 128 << 20 // bytes that a decompressor keeps; xz -9 needs 64 MiB, and zstd --long 128
)

// compression is a format with the first four bytes of its files, or fewer.
type compression struct {
	name, magic string
	open        func(*bufio.Reader) (io.Reader, error)
}

func compressions() []compression {
	return []compression{
		{"gzip", "\x1f\x8b", func(in *bufio.Reader) (io.Reader, error) { return gzip.NewReader(in) }},
		{"zstd", "\x28\xb5\x2f\xfd", func(in *bufio.Reader) (io.Reader, error) {
			return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
		}},
		{"xz", "\xfd7zX", openXZ},
		{"bzip2", "BZh", func(in *bufio.Reader) (io.Reader, error) { return bzip2.NewReader(in), nil }},
		{"lz4", "\x04\x22\x4d\x18", openLZ4},
		{"lz4", "\x02\x21\x4c\x18", openLZ4},
	}
}

func openLZ4(in *bufio.Reader) (io.Reader, error) { return lz4.NewReader(in), nil }

// openXZ checks the size of the dictionary in the first block, which the library allocates unchecked.
func openXZ(in *bufio.Reader) (io.Reader, error) {
	const flags, lzma2, maxCode = 13, 0x21, 30 // the code of maxWindow
	if head, _ := in.Peek(40); len(head) == 40 && head[flags-1] != 0 {
		b := head[flags+1:]
		for _, hasSize := range []byte{0x40, 0x80} {
			if _, n := binary.Uvarint(b); head[flags]&hasSize != 0 && n > 0 {
				b = b[n:]
			}
		}
		if b[0] == lzma2 && b[2] > maxCode {
			return nil, fmt.Errorf("the dictionary exceeds the limit of %d MiB", maxWindow>>20)
		}
	}
	return xz.NewReader(in)
}

// Decompress returns the content of a stream with a buffer of the same size, or in itself if it is not
// compressed. It waits for no more than four bytes of such a stream.
func Decompress(in *bufio.Reader) (*bufio.Reader, error) {
	for layers := 0; ; layers++ {
		c, ok := compressionOf(in)
		if !ok {
			return in, nil
		}
		if layers == maxLayers {
			return nil, fmt.Errorf("the file is compressed more than %d times", maxLayers)
		}
		r, err := c.open(in)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		in = bufio.NewReaderSize(&named{in: r, name: c.name}, in.Size())
	}
}

func compressionOf(in *bufio.Reader) (compression, bool) {
	head, _ := in.Peek(4) // the next read finds an error again
	for _, c := range compressions() {
		if bytes.HasPrefix(head, []byte(c.magic)) {
			return c, true
		}
	}
	return compression{}, false
}

// named adds the name of a format to the errors of its reader, and repeats the first one.
type named struct {
	in   io.Reader
	name string
	err  error
}

func (r *named) Read(b []byte) (n int, _ error) {
	if r.err != nil {
		return 0, r.err
	}
	if n, r.err = r.in.Read(b); r.err != nil && !errors.Is(r.err, io.EOF) {
		r.err = fmt.Errorf("%s: %w", r.name, r.err)
	}
	return n, r.err
}
