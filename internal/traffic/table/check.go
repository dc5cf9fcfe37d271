package table

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// Limits on a page of a file. The library allocates what the header of a page announces, and no
// checksum covers that. Those of a Writer have 256 KiB, and at most groupRows values.
const (
	maxPage       = 64 << 20 // bytes, uncompressed
	maxPageValues = 4 << 20
	maxPageHeader = 4 << 10 // bytes
)

// checkColumns returns an error if a file lacks a column, which the library would read as zeros.
// Files of older versions can lack some, but then have no unknown ones.
func checkColumns[T any](f *parquet.File, version int) error {
	var missing []string
	columns := parquet.SchemaOf(new(T)).Columns()
	for _, path := range columns {
		if _, ok := f.Schema().Lookup(path...); !ok {
			missing = append(missing, path...)
		}
	}
	if len(missing) > 0 && (version == Version || len(f.Schema().Columns()) > len(columns)-len(missing)) {
		return fmt.Errorf("columns are missing: %s", strings.Join(missing, ", "))
	}
	return nil
}

// checkPages returns an error if the header of a page announces more than the file can contain,
// or if a dictionary is damaged.
func checkPages(f *parquet.File) error {
	left, buf := f.Size(), make([]byte, maxPageHeader)
	for _, group := range f.Metadata().RowGroups {
		for i := range group.Columns {
			column := &group.Columns[i].MetaData
			if left -= column.TotalCompressedSize; left < 0 || column.TotalCompressedSize < 0 {
				return errors.New("the columns are larger than the file")
			}
			at := cmp.Or(column.DictionaryPageOffset, column.DataPageOffset)
			for end := at + column.TotalCompressedSize; at < end; {
				n, err := pageSize(f, buf, at)
				if err == nil && n > end-at {
					err = errors.New("it ends after its column")
				}
				if err != nil {
					return fmt.Errorf("page at offset %d: %w", at, err)
				}
				at += n
			}
		}
	}
	return nil
}

// pageSize returns the size of the page at an offset, including its header.
func pageSize(f io.ReaderAt, buf []byte, at int64) (int64, error) {
	n, err := f.ReadAt(buf, at)
	if n == 0 {
		return 0, fmt.Errorf("%v", err) // io.EOF must not end the table
	}
	var h format.PageHeader
	r := new(thrift.CompactProtocol).NewReaderFromBytes(buf[:n])
	if err := thrift.NewDecoder(r).Decode(&h); err != nil {
		return 0, fmt.Errorf("%v", err)
	}
	values := max(uint32(h.DataPageHeader.V.NumValues), uint32(h.DataPageHeaderV2.V.NumValues), uint32(h.DictionaryPageHeader.V.NumValues))
	if h.CompressedPageSize < 0 || uint32(h.UncompressedPageSize) > maxPage || values > maxPageValues {
		return 0, fmt.Errorf("expected at most %d bytes and %d values, found %d and %d", maxPage, maxPageValues, h.UncompressedPageSize, values)
	}
	head, size := int64(r.BytesRead()), int64(h.CompressedPageSize)
	if h.Type != format.DataPage && h.Type != format.DataPageV2 && h.CRC != 0 { // the library checks only those
		sum := crc32.NewIEEE()
		if _, err := io.CopyBuffer(sum, io.NewSectionReader(f, at+head, size), buf); err != nil || sum.Sum32() != uint32(h.CRC) {
			return 0, cmp.Or(err, errors.New("its checksum is wrong"))
		}
	}
	return head + size, nil
}
