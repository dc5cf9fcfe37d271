package site

import (
	"compress/gzip"
	"io"
	"slices"
	"strings"
	"testing"
)

// counter counts the bytes that are written to it.
type counter int

func (c *counter) Write(b []byte) (int, error) {
	*c += counter(len(b))
	return len(b), nil
}

// TestSizes limits the size of the site, and the sizes of its pages as they are sent.
func TestSizes(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const (
		most    = 60_000_000 // without the engine
		typical = 20 << 10   // compressed
		largest = 80 << 10   // compressed
	)
	s := newSite(t, "")
	total, sizes := 0, []int(nil)
	for path := range s.Paths() {
		text := s.get(t, path)
		total += len(text)
		if !strings.HasSuffix(path, ".html") {
			continue
		}
		var size counter
		w := gzip.NewWriter(&size)
		if _, err := io.WriteString(w, text); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		sizes = append(sizes, int(size))
		if size > largest {
			t.Errorf("%s has %d bytes, compressed", path, size)
		}
	}
	slices.Sort(sizes)
	middle := sizes[len(sizes)/2]
	t.Logf("%d files, %d bytes, half of the pages below %d compressed", len(s.files), total, middle)
	if middle > typical || total > most {
		t.Errorf("want at most %d bytes, and half of the pages below %d", most, typical)
	}
}
