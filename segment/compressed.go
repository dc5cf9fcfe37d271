package segment

import (
	"bytes"
	"compress/bzip2"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
)

// MaxExpanded is the size in bytes up to which a compressed file is read. Kafka writes no larger
// segments, because positions are int32.
const MaxExpanded = 1 << 31

// maxWindow bounds the memory of the decoder for zstd, in bytes.
const maxWindow = 128 << 20

// compression is a format in which users store the files of a log directory.
type compression struct {
	name, extension, magic string
	open                   func(io.Reader) (io.Reader, error)
}

func compressions() []compression {
	return []compression{
		{"gzip", ".gz", "\x1f\x8b\x08", func(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) }},
		{"zstd", ".zst", "\x28\xb5\x2f\xfd", func(r io.Reader) (io.Reader, error) {
			return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow)) // starts no goroutine
		}},
		{"lz4", ".lz4", "\x04\x22\x4d\x18", func(r io.Reader) (io.Reader, error) { return lz4.NewReader(r), nil }},
		{"bzip2", ".bz2", "BZh", func(r io.Reader) (io.Reader, error) { return bzip2.NewReader(r), nil }},
		{"xz", ".xz", "\xfd7zXZ\x00", func(r io.Reader) (io.Reader, error) { return xz.NewReader(r) }},
	}
}

// withoutCompression returns a name without the extension of a compression.
func withoutCompression(name string) string {
	for _, c := range compressions() {
		if cut, ok := strings.CutSuffix(name, c.extension); ok {
			return cut
		}
	}
	return name
}

// compressionOf returns the format that a file begins with. The first entry of an offset index
// can look like one, so an index needs the extension too.
func compressionOf(head []byte, path string) (compression, bool) {
	for _, c := range compressions() {
		if bytes.HasPrefix(head, []byte(c.magic)) && (ParseName(path).Kind != OffsetIndex || strings.HasSuffix(path, c.extension)) {
			return c, true
		}
	}
	return compression{}, false
}

// expand returns the contents of a compressed file. If it is damaged, they are what precedes
// the damage.
func expand(f *File, c compression) (*File, error) {
	var damage error
	out, err := temporary(f.Path, func(to *os.File) error {
		var in io.Reader
		if in, damage = c.open(io.NewSectionReader(f, 0, f.Size)); damage != nil {
			return nil
		}
		var err error
		damage, err = copySparse(to, in)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%s: decompress %s: %w", f.Path, c.name, err)
	}
	out.Compression = c.name
	if damage != nil {
		out.Damage = fmt.Errorf("the %s data is damaged after %s of its contents: %w", c.name, bytesOf(out.Size), damage)
	}
	return out, nil
}

// copySparse copies up to MaxExpanded bytes. Blocks of zeros, such as the reserved space of an
// index, take no room on the disk. It returns the errors of reading and of writing.
func copySparse(to *os.File, from io.Reader) (damage, err error) {
	block := make([]byte, 256<<10)
	zeros := make([]byte, len(block))
	var size int64
	for damage == nil && err == nil {
		var n int
		n, damage = from.Read(block)
		if size+int64(n) > MaxExpanded {
			return nil, fmt.Errorf("the contents exceed %d bytes, the largest size of a segment", int64(MaxExpanded))
		}
		if !bytes.Equal(block[:n], zeros[:n]) {
			_, err = to.WriteAt(block[:n], size)
		}
		size += int64(n)
	}
	if damage == io.EOF {
		damage = nil
	}
	if err != nil {
		return nil, err
	}
	return damage, to.Truncate(size)
}
