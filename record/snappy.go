package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/klauspost/compress/snappy"

	"github.com/kscope/kscope/layout"
)

// Java clients write snappy in the stream format of the xerial library, other clients a
// single block. Kafka accepts both and distinguishes them by the magic.
//
//	magic "\x82SNAPPY\x00"  version int32  compatible int32  (size int32  block)...
const (
	xerialMagic = "\x82SNAPPY\x00"
	xerialHead  = 16       // bytes of magic and versions
	xerialBlock = 32 << 10 // uncompressed bytes in a block
)

// xerialFields describes the fields of that format.
type xerialFields struct{ magic, version, compatible, blockSize, block layout.Info }

func newXerialFields() *xerialFields {
	return &xerialFields{
		magic:      layout.Info{Name: "snappyMagic", Type: "bytes", About: "0x82, SNAPPY and 0x00 begin Java's framing; without them, all bytes are one block"},
		version:    layout.Info{Name: "snappyVersion", Type: "int32", About: "version of the framing, 1"},
		compatible: layout.Info{Name: "compatibleVersion", Type: "int32", About: "oldest version that can read it, 1"},
		blockSize: layout.Info{Name: "blockSize", Type: "int32", Measure: layout.Extent,
			About: "compressed bytes of the block that follows; sizes and blocks repeat until the end"},
		block: layout.Info{Name: "block", Type: "bytes",
			About: "raw snappy block, which begins with its uncompressed size as a uvarint; Java puts up to 32 KiB into one"},
	}
}

// pieces returns the fields of data in that format, or nil for other data.
func (f *xerialFields) pieces(data []byte) (all []layout.Piece) {
	const numberSize = 4
	number := func(info *layout.Info) layout.Piece {
		return layout.Piece{Kind: layout.Int32, Info: info, Size: numberSize}
	}
	for len(data) > 0 {
		if len(data) >= xerialHead && bytes.HasPrefix(data, []byte(xerialMagic)) {
			all = append(all, layout.Piece{Kind: layout.Raw, Info: &f.magic, Size: len(xerialMagic)}, number(&f.version), number(&f.compatible))
			data = data[xerialHead:]
			continue
		}
		if all == nil || len(data) < numberSize {
			return nil
		}
		size := int(int32(binary.BigEndian.Uint32(data)))
		if size < 0 || size > len(data)-numberSize {
			return nil
		}
		all = append(all, number(&f.blockSize), layout.Piece{Kind: layout.Raw, Info: &f.block, Size: size})
		data = data[numberSize+size:]
	}
	return all
}

func expandSnappy(dst, src []byte, limit int) ([]byte, error) {
	if !bytes.HasPrefix(src, []byte(xerialMagic)) {
		return expandBlock(dst, src, limit)
	}
	start := len(dst)
	for at := 0; at < len(src); {
		if bytes.HasPrefix(src[at:], []byte(xerialMagic)) { // streams may be concatenated
			at += xerialHead
			continue
		}
		if len(src)-at < 4 {
			return dst[:start], fmt.Errorf("%d bytes instead of the size of a block", len(src)-at)
		}
		size := int(int32(binary.BigEndian.Uint32(src[at:])))
		at += 4
		if size < 0 || size > len(src)-at {
			return dst[:start], fmt.Errorf("a block of %d bytes, but %d are left", size, len(src)-at)
		}
		var err error
		if dst, err = expandBlock(dst, src[at:at+size], limit-(len(dst)-start)); err != nil {
			var over *LimitError
			if errors.As(err, &over) {
				err = &LimitError{limit}
			}
			return dst[:start], err
		}
		at += size
	}
	return dst, nil
}

// expandBlock expands one block. Before it allocates, it checks the uncompressed size
// in the block against the limit and against the best possible compression: three
// bytes for 64.
func expandBlock(dst, src []byte, limit int) ([]byte, error) {
	n, err := snappy.DecodedLen(src)
	switch {
	case err != nil:
		return dst, err
	case n > 22*len(src):
		return dst, fmt.Errorf("%d bytes with an uncompressed size of %d", len(src), n)
	case n > limit:
		return dst, &LimitError{limit}
	}
	at := len(dst)
	dst = slices.Grow(dst, n)
	if _, err := snappy.Decode(dst[at:at+n], src); err != nil {
		return dst, err
	}
	return dst[:at+n], nil
}

func appendSnappy(dst, src []byte) []byte {
	dst = append(dst, xerialMagic...)
	dst = append(dst, 0, 0, 0, 1, 0, 0, 0, 1)
	room := snappy.MaxEncodedLen(xerialBlock)
	for len(src) > 0 {
		n := min(len(src), xerialBlock)
		at := len(dst) + 4
		dst = slices.Grow(dst, 4+room)
		block := encodeSnappy(dst[at:at+room], src[:n])
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(block)))
		dst = dst[:at+len(block)]
		src = src[n:]
	}
	return dst
}
