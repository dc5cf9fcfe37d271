package record

import (
	"bytes"
	"fmt"
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// Codec is the compression of records: bits 0 to 2 of the attributes.
type Codec uint8

// The codecs by number.
const (
	None   Codec = iota
	Gzip         // RFC 1952
	Snappy       // blocks in the format of the xerial library, or a single block
	LZ4          // LZ4 frames
	Zstd         // Zstandard frames; with magic 2 only
)

var codecNames = [...]string{"none", "gzip", "snappy", "lz4", "zstd", "codec 5", "codec 6", "codec 7"}

// String returns the codec's name in Kafka's configuration, or "codec 5" to "codec 7"
// for unused numbers.
func (c Codec) String() string { return codecNames[c&codecMask] }

// Known reports whether Kafka uses the codec's number.
func (c Codec) Known() bool { return c <= Zstd }

// Codecs compresses and expands data. The zero value is ready to use. It is safe for
// concurrent use and must not be copied, because it reuses encoders and decoders.
type Codecs struct {
	gzipReaders, gzipWriters sync.Pool // of *gzipReader, *gzipEncoder
	lz4Readers, lz4Writers   sync.Pool // of *lz4Reader, *lz4Encoder
	zstd                     sync.Once
	zstdErr                  error

	// These are interfaces, because each package that can reach the types of the library compiles their generic parts again.
	zstdDecoder interface {
		DecodeAll(src, dst []byte) ([]byte, error)
	}
	zstdEncoder interface{ EncodeAll(src, dst []byte) []byte }
}

// LimitError reports that uncompressed data exceeds a limit.
type LimitError struct {
	Limit int // in bytes
}

// Error returns the limit.
func (e *LimitError) Error() string {
	return fmt.Sprintf("more than %d bytes uncompressed", e.Limit)
}

// Expand appends the uncompressed data of src to dst, whose capacity it uses. If the
// data has more than limit bytes, it returns a *LimitError. Other errors are those of
// the codec.
func (c *Codecs) Expand(dst, src []byte, codec Codec, limit int) ([]byte, error) {
	if codec != None && len(src) == 0 {
		return dst, errEmpty
	}
	switch codec {
	case None:
		if len(src) > limit {
			return dst, &LimitError{limit}
		}
		return append(dst, src...), nil
	case Gzip:
		return c.expandGzip(dst, src, limit)
	case Snappy:
		return expandSnappy(dst, src, limit)
	case LZ4:
		return c.expandLZ4(dst, src, limit, false)
	case Zstd:
		return c.expandZstd(dst, src, limit)
	}
	return dst, fmt.Errorf("unknown %s", codec)
}

// Append appends src to dst, compressed at the default level: snappy in the format of
// the xerial library, lz4 and zstd as one frame.
func (c *Codecs) Append(dst, src []byte, codec Codec) ([]byte, error) {
	switch codec {
	case None:
		return append(dst, src...), nil
	case Gzip:
		w, ok := c.gzipWriters.Get().(*gzipEncoder)
		if !ok {
			w = newGzipEncoder()
		}
		defer c.gzipWriters.Put(w)
		return written(dst, src, w)
	case Snappy:
		return appendSnappy(dst, src), nil
	case LZ4:
		w, ok := c.lz4Writers.Get().(*lz4Encoder)
		if !ok {
			var err error
			if w, err = newLZ4Encoder(); err != nil {
				return dst, err
			}
		}
		defer c.lz4Writers.Put(w)
		return written(dst, src, w)
	case Zstd:
		if err := c.openZstd(); err != nil {
			return dst, err
		}
		return c.zstdEncoder.EncodeAll(src, dst), nil
	}
	return dst, fmt.Errorf("unknown %s", codec)
}

// openZstd creates the encoder and decoder on first use, because this takes a while.
// Both are safe for concurrent use.
func (c *Codecs) openZstd() error {
	c.zstd.Do(func() {
		c.zstdDecoder, c.zstdErr = zstd.NewReader(nil, zstd.WithDecodeAllCapLimit(true), zstd.WithDecoderConcurrency(0))
		if c.zstdErr == nil {
			c.zstdEncoder, c.zstdErr = newZstdEncoder()
		}
	})
	return c.zstdErr
}

// writer is implemented by the writers of gzip and lz4.
type writer interface {
	Reset(io.Writer)
	Write([]byte) (int, error)
	Close() error
}

func written(dst, src []byte, w writer) ([]byte, error) {
	out := bytes.NewBuffer(dst)
	w.Reset(out)
	if _, err := w.Write(src); err != nil {
		return dst, err
	}
	if err := w.Close(); err != nil {
		return dst, err
	}
	return out.Bytes(), nil
}
