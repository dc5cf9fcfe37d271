package view

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"html"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/protocol/sample"
	"github.com/kscope/kscope/message"
)

// textOf returns the text content of HTML.
// textOf returns the text of HTML without the column that other grids lack.
func textOf(markup string) string {
	return html.UnescapeString(without(without(markup, "<samp>", "</samp>"), "<", ">"))
}

// without removes everything from an opening to the next closing text.
func without(s, open, end string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(s, open)
		b.WriteString(before)
		if !found {
			return b.String()
		}
		_, s, _ = strings.Cut(rest, end)
	}
}

// preOf returns the text content of the first pre element of a class.
func preOf(t *testing.T, markup, class string) string {
	t.Helper()
	_, rest, ok := strings.Cut(markup, `<pre class="`+class+`">`)
	inner, _, end := strings.Cut(rest, "</pre>")
	if !ok || !end {
		t.Fatalf("no pre of class %s", class)
	}
	return textOf(inner)
}

// TestEveryMessage compares the views of samples of every message in its newest
// version.
func TestEveryMessage(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	for _, e := range testsize.Sample(c.Catalog.Messages(), 2) {
		s, err := c.Spec(e.Name, e.Versions().Hi)
		if err != nil {
			t.Errorf("%s: %v", e.Name, err)
			continue
		}
		for _, k := range []sample.Kind{sample.Smallest, sample.Full} {
			checkSample(t, c, s, k)
		}
		for seed := uint64(7); checkSample(t, c, s, sample.Random(seed)) > maxNodes; seed++ {
		}
	}
}

// maxNodes limits random samples, because larger ones only repeat the same fields.
const maxNodes = 1000

// checkSample compares the views of a sample of at most maxNodes nodes, and
// returns their number.
func checkSample(t *testing.T, c *message.Codec, s *message.Spec, k sample.Kind) int {
	t.Helper()
	g, err := NewPage(c, s, k)
	if err != nil {
		t.Fatal(err)
	}
	d := g.Sections[0].Doc
	if len(d.Tape.Nodes) <= maxNodes {
		t.Run(s.String()+"/"+k.String(), func(t *testing.T) { checkForms(t, d) })
	}
	return len(d.Tape.Nodes)
}

func checkForms(t *testing.T, d *Doc) {
	t.Helper()
	plainTree := tree1(t, d, Options{Full: true})
	if got := without(tree1(t, d, Options{Full: true, Color: true}), "\x1b[", "m"); got != plainTree {
		t.Error("a coloured tree differs from a plain one")
	}
	plainGrid := show(t, func(b *bytes.Buffer) error { return Grid(b, d, Options{}) })
	markup := show(t, func(b *bytes.Buffer) error { return HTML(b, d, Options{Full: true}) })
	if preOf(t, markup, "k-tree") != plainTree {
		t.Error("an HTML tree differs from a plain one")
	}
	if preOf(t, markup, "k-grid") != plainGrid {
		t.Error("an HTML grid differs from a plain one")
	}
	inputGrid, _, _ := strings.Cut(plainGrid, "\n\n")
	if got := gridBytes(t, inputGrid); !bytes.Equal(got, d.Tape.Data) {
		t.Errorf("the %d bytes of the grid differ from the %d of the input", len(got), len(d.Tape.Data))
	}
	checkTiling(t, d)
	dump := show(t, func(b *bytes.Buffer) error { return Dump(b, d, Options{Full: true}) })
	if got := dumpTree(dump); got != plainTree {
		t.Error("the tree of a dump differs from a tree")
	}
}

func gridBytes(t *testing.T, grid string) []byte {
	t.Helper()
	_, rows, _ := strings.Cut(grid, "\n")
	var all []byte
	for row := range strings.Lines(rows) {
		_, cells, _ := strings.Cut(strings.TrimSpace(row), "  ")
		b, err := hex.DecodeString(strings.ReplaceAll(cells, " ", ""))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, b...)
	}
	return all
}

// dumpTree returns the last column of a dump.
func dumpTree(dump string) string {
	var b strings.Builder
	for row := range strings.Lines(dump) {
		columns := strings.SplitN(row, "│", 4)
		if len(columns) < 4 {
			b.WriteString(row)
			continue
		}
		if line := strings.TrimPrefix(columns[3], " "); line != "\n" {
			b.WriteString(line)
		}
	}
	return b.String()
}

// checkTiling checks that the leaves cover the input, and the data of every
// other space, once and in order.
func checkTiling(t *testing.T, d *Doc) {
	t.Helper()
	pos := map[int]int{}
	for l := range Lines(d, Options{}) {
		if !l.Leaf {
			continue
		}
		if l.Off != pos[l.Space] {
			t.Fatalf("leaf %s at %d of space %d, the one before ends at %d", l.Path, l.Off, l.Space, pos[l.Space])
		}
		pos[l.Space] = l.End
	}
	for space := range len(d.Tape.Spaces()) + 1 {
		if size := len(d.Tape.SpaceData(space)); pos[space] != size {
			t.Errorf("leaves of space %d end at %d of %d", space, pos[space], size)
		}
	}
	for line := range bytes.Lines([]byte(show(t, func(b *bytes.Buffer) error { return Nodes(b, d, Options{}) }))) {
		if !json.Valid(line) {
			t.Fatalf("not JSON: %s", line)
		}
	}
}
