package segment_test

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"

	"github.com/kscope/kscope/segment"
)

func openBytes(t *testing.T, name string, data []byte) *segment.File {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := segment.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func TestAliens(t *testing.T) {
	header := bytes.Repeat([]byte{1}, 57)
	redpanda := append(binary.LittleEndian.AppendUint32(nil, crc32.Checksum(header, crc32.MakeTable(crc32.Castagnoli))), header...)
	var archive bytes.Buffer
	if err := tar.NewWriter(&archive).WriteHeader(&tar.Header{Name: "orders-0/"}); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		data []byte
		want string
	}{
		"00000000000000000000.log": {redpanda, "a file of Redpanda"},
		"0-1-v1.base_index":        {[]byte{0, 0, 0, 1, 0, 0, 0, 9}, "a file of Redpanda"},
		"backup":                   {archive.Bytes(), "a tar archive"},
		"._quorum-state":           {nil, "metadata of macOS"},
	} {
		if f := openBytes(t, name, test.data); f.Kind != segment.Other || f.Alien.Name != test.want {
			t.Errorf("%s: %s, %q", name, f.Kind, f.Alien.Name)
		}
	}
}

func TestCompressedFiles(t *testing.T) {
	want := append([]byte{0, 0, 0, 1, 0, 0, 0, 9}, make([]byte, 1<<20)...)
	for extension, compress := range map[string]func(io.Writer) io.WriteCloser{
		"lz4": func(w io.Writer) io.WriteCloser { return lz4.NewWriter(w) },
		"xz":  func(w io.Writer) io.WriteCloser { x, _ := xz.NewWriter(w); return x },
	} {
		var packed bytes.Buffer
		w := compress(&packed)
		w.Write(want)
		w.Close()
		f := openBytes(t, "00000000000000000007.index."+extension, packed.Bytes())
		got, err := io.ReadAll(io.NewSectionReader(f, 0, f.Size))
		if err != nil || !bytes.Equal(got, want) || f.Kind != segment.OffsetIndex || f.Base() != 7 || f.Compression != extension || f.Damage != nil {
			t.Errorf("%s: %d bytes, %+v, %v", extension, len(got), f, err)
		}
	}
	if f := openBytes(t, "00000000000000000007.index", []byte("\x04\x22\x4d\x18\x00\x00\x00\x09")); f.Compression != "" {
		t.Errorf("an index that begins like %s was expanded", f.Compression)
	}
}

func TestPartitionInTieredStorage(t *testing.T) {
	const id = "Hk3Zp0aa-0u8d8cVq1xJ9g"
	for _, dir := range []string{"my-orders-3-" + id, "my-orders-" + id + "/3", "my-orders-3"} {
		path := filepath.Join(dir, "00000000000000000007-"+id+".log")
		f := segment.File{Path: path, Name: segment.ParseName(path)}
		if p := f.Partition(); p.Topic != "my-orders" || p.Number != 3 || f.Base() != 7 || f.Name.Snapshot() {
			t.Errorf("%s: %+v, %+v", dir, p, f.Name)
		}
	}
}
