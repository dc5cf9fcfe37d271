package explain

import (
	"bytes"
	"compress/flate"
	"compress/zlib"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"
	"github.com/pierrec/lz4/v4"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
)

// twoRecords have the key k and the value tea, and no key and the value milk.
const twoRecords = "\x14\x00\x00\x00\x02k\x06tea\x00" + "\x14\x00\x00\x02\x01\x08milk\x00"

// batchWith returns a batch that has some bytes from its count on.
func batchWith(codec record.Codec, rest string) []byte {
	b := append(record.AppendEmpty(nil)[:record.CountAt], rest...)
	b[record.AttributesAt+1] = byte(codec)
	binary.BigEndian.PutUint32(b[record.LengthAt:], uint32(len(b)-record.LogOverhead))
	binary.BigEndian.PutUint32(b[record.CRCAt:], record.Checksum(b))
	return b
}

// produceWith returns a frame of Produce v3 with some records.
func produceWith(records []byte) []byte {
	head := "\x00\x00\x00\x03\x00\x00\x00\x07\x00\x03app\xff\xff\xff\xff\x00\x00\x75\x30\x00\x00\x00\x01\x00\x06orders\x00\x00\x00\x01\x00\x00\x00\x00"
	payload := slices.Concat([]byte(head), binary.BigEndian.AppendUint32(nil, uint32(len(records))), records)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(payload))), payload...)
}

func compressedBy(t *testing.T, open func(io.Writer) io.WriteCloser, data string) string {
	t.Helper()
	var out bytes.Buffer
	w := open(&out)
	if _, err := io.WriteString(w, data); err != nil || w.Close() != nil {
		t.Fatal("cannot compress")
	}
	return out.String()
}

func TestMistakesInBatches(t *testing.T) {
	const two, javaMagic, versions = "\x00\x00\x00\x02", "\x82SNAPPY\x00", "\x00\x00\x00\x01\x00\x00\x00\x01"
	const unsigned = "\x0a\x00\x00\x00\x01k\x03tea\x00" + "\x0e\x00\x00\x01\xff\xff\xff\xff\x0f\x04milk\x00"
	x := New(message.New(catalog.Builtin(), ""))
	gzipped := func(data string) string {
		out, _ := x.codec.Records.Codecs.Append(nil, []byte(data), record.Gzip)
		return string(out)
	}
	zlibWriter := func(w io.Writer) io.WriteCloser { return zlib.NewWriter(w) }
	flateWriter := func(w io.Writer) io.WriteCloser { f, _ := flate.NewWriter(w, 6); return f }
	streamWriter := func(w io.Writer) io.WriteCloser { return snappy.NewBufferedWriter(w) }
	block := string(snappy.Encode(nil, []byte(twoRecords)))
	lz4Block := make([]byte, lz4.CompressBlockBound(len(twoRecords)))
	n, _ := lz4.CompressBlock([]byte(twoRecords), lz4Block, nil)
	longer := func(by int) []byte {
		b := batchWith(record.None, two+twoRecords)
		binary.BigEndian.PutUint32(b[record.LengthAt:], uint32(len(b)-record.LogOverhead+by))
		return b
	}
	for want, batch := range map[string][]byte{
		"the varints of the records lack zigzag":   batchWith(record.Gzip, two+gzipped(unsigned)),
		"n is written as 2n, and -1 as 01":         batchWith(record.None, two+unsigned),
		"the length of each record lacks zigzag":   batchWith(record.None, two+strings.ReplaceAll(twoRecords, "\x14", "\x0a")),
		"the length of each record counts itself":  batchWith(record.None, two+strings.ReplaceAll(twoRecords, "\x14", "\x16")),
		"the records lack their lengths":           batchWith(record.None, two+strings.ReplaceAll(twoRecords, "\x14", "")),
		"lacks the count of its headers":           batchWith(record.None, two+"\x12\x00\x00\x00\x02k\x06tea"+"\x12\x00\x00\x02\x01\x08milk"),
		"is 3, but the batch has 2 records":        batchWith(record.None, "\x00\x00\x00\x03"+twoRecords),
		"compressed with zlib":                     batchWith(record.Gzip, two+compressedBy(t, zlibWriter, twoRecords)),
		"trailer; also, the varints":               batchWith(record.Gzip, two+compressedBy(t, zlibWriter, unsigned)),
		"raw deflate":                              batchWith(record.Gzip, two+compressedBy(t, flateWriter, twoRecords)),
		"raw LZ4 block, but":                       batchWith(record.LZ4, two+string(lz4Block[:n])),
		"raw LZ4 block after its size":             batchWith(record.LZ4, two+"\x16\x00\x00\x00"+string(lz4Block[:n])),
		"snappy's own framing":                     batchWith(record.Snappy, two+compressedBy(t, streamWriter, twoRecords)),
		"block lacks its size":                     batchWith(record.Snappy, two+javaMagic+versions+block),
		"size of the snappy block is incorrect":    batchWith(record.Snappy, two+javaMagic+versions+"\x18\x00\x00\x00"+block),
		"are compressed with snappy, but":          batchWith(record.None, two+block),
		"are not compressed, but":                  batchWith(record.Gzip, two+twoRecords),
		"count of the records is compressed":       batchWith(record.Gzip, gzipped(two+twoRecords)),
		"their count once more":                    batchWith(record.Gzip, two+gzipped(two+twoRecords)),
		"a whole batch is compressed":              batchWith(record.Gzip, two+gzipped(string(batchWith(record.None, two+twoRecords)))),
		"12 too large: it counts baseOffset and":   longer(12),
		"4 too large: it counts itself":            longer(4),
		"49 too small: it only counts the records": longer(-49),
	} {
		r, err := x.Read(produceWith(batch), As{}, nil)
		if err != nil || !r.Damaged || len(r.Hints) != 1 || !strings.Contains(r.Hints[0].Text, want) {
			t.Errorf("want one hint with %q, got %v, %v", want, r.Hints, err)
		}
	}
	wrongSum := batchWith(record.None, two+twoRecords)
	wrongSum[record.CRCAt]++
	if r, _ := x.Read(produceWith(wrongSum), As{}, nil); len(r.Hints) > 0 {
		t.Errorf("valid records have the hints %v", r.Hints)
	}
}
