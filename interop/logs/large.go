package logs

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/oracle"
	"github.com/kscope/kscope/interop/tool"
)

// Size limits a large segment, which ends at the limit that is reached first. Zero is
// no limit.
type Size struct {
	Records int
	Bytes   int64 // of the file
}

// Small returns 1 MB.
func Small() Size { return Size{Bytes: 1 << 20} }

// Middle returns 400,000 records, which have 54 MB uncompressed.
func Middle() Size { return Size{Records: 400_000} }

// Big returns 256 MB.
func Big() Size { return Size{Bytes: 256 << 20} }

// Large returns the path of a segment of magic 2 with one partition's records
// from offset 0 on. Kafka's MemoryRecordsBuilder writes it once, which takes
// about a second for 50 MB. codec is none, gzip, snappy, lz4 or zstd. The file
// has a name that Kafka's tools accept.
func Large(ctx context.Context, codec string, size Size) (path string, err error) {
	if size.Records <= 0 && size.Bytes <= 0 {
		return "", errors.New("a large segment needs a limit")
	}
	const file = "00000000000000000000.log"
	name := fmt.Sprintf("large-%s-%d-%d-%s", codec, size.Records, size.Bytes, oracle.SegmentKey())
	dir, err := tool.Cached(ctx, filepath.Join("logs", name), func(dir string) error {
		return writeLarge(ctx, filepath.Join(dir, file), codec, size)
	})
	return filepath.Join(dir, file), err
}

func writeLarge(ctx context.Context, path, codec string, size Size) error {
	o, err := oracle.StartWarm(ctx, lab.Newest)
	if err != nil {
		return err
	}
	defer o.Close()
	if size.Records <= 0 {
		size.Records = math.MaxInt32
	}
	if size.Bytes <= 0 {
		size.Bytes = math.MaxInt64
	}
	_, _, err = o.Segment(ctx, path, codec, size.Records, size.Bytes)
	return err
}
