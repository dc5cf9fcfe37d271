package view_test

import (
	"bytes"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"image"
	"io"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/explain"
	"github.com/kscope/kscope/internal/dev/testkit/golden"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/inspect/batchpage"
	"github.com/kscope/kscope/internal/protocol/sample"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/nested"
	"github.com/kscope/kscope/view"
)

// drawing has the parts of a diagram, with the places that a font of the largest common width gives them.
type drawing struct {
	bounds image.Rectangle
	texts  []drawnText
	boxes  [][3]int // space, off and end
}

type drawnText struct {
	class, text string
	at, box     image.Rectangle // box is the rectangle before it in its group
}

func parseDiagram(t *testing.T, svg []byte) (d drawing) {
	t.Helper()
	sizes := map[string]float64{"title": 17, "bytes": 13, "offset": 9, "name": 12, "value": 12, "error": 12, "label": 11, "key": 11, "help": 11}
	var origin image.Point
	var box image.Rectangle
	for in := xml.NewDecoder(bytes.NewReader(svg)); ; {
		token, err := in.Token()
		if err == io.EOF {
			return d
		} else if err != nil {
			t.Fatal(err)
		}
		if end, ok := token.(xml.EndElement); ok && end.Name.Local == "g" {
			origin = image.Point{}
		}
		e, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		attrs := map[string]string{}
		for _, a := range e.Attr {
			attrs[a.Name.Local] = a.Value
		}
		n := func(name string) int { v, _ := strconv.Atoi(attrs[name]); return v }
		switch e.Name.Local {
		case "svg":
			d.bounds = image.Rect(0, 0, n("width"), n("height"))
		case "g":
			_, _ = fmt.Sscanf(attrs["transform"], "translate(%d %d)", &origin.X, &origin.Y) // brackets have none
			var b [3]int
			if _, err := fmt.Sscan(attrs["data-box"], &b[0], &b[1], &b[2]); err == nil {
				d.boxes = append(d.boxes, b)
			}
		case "rect":
			box = image.Rect(n("x"), n("y"), n("x")+n("width"), n("y")+n("height")).Add(origin)
		case "text":
			var content struct {
				Length string `xml:"tspan"`
				Rest   string `xml:",chardata"`
			}
			if err := in.DecodeElement(&content, &e); err != nil {
				t.Fatal(err)
			}
			class, text := strings.TrimPrefix(attrs["class"], "k-d-"), content.Length+content.Rest
			size, width := sizes[class], 0.0
			for _, r := range text {
				width += size * map[bool]float64{true: 0.602, false: 1}[r < 0x2e80]
			}
			at := image.Rect(n("x"), n("y")-int(size*0.8), n("x")+int(math.Ceil(width)), n("y")+int(size*0.25)).Add(origin)
			d.texts = append(d.texts, drawnText{class, text, at, box})
		case "style", "path":
		default:
			t.Errorf("the diagram has the element %s", e.Name.Local)
		}
	}
}

// check reports texts that overlap, or leave the picture or their box.
func (d *drawing) check(t *testing.T, name string) {
	t.Helper()
	for i, a := range d.texts {
		inBox := a.at.Min.X >= a.box.Min.X && a.at.Max.X <= a.box.Max.X || !strings.Contains("bytes name offset key", a.class)
		if !a.at.In(d.bounds) || !inBox {
			t.Errorf("%s: %q at %v leaves %v or %v", name, a.text, a.at, a.box, d.bounds)
		}
		for _, b := range d.texts[max(0, i-200):i] {
			if a.at.Overlaps(b.at) {
				t.Errorf("%s: %q at %v overlaps %q at %v", name, a.text, a.at, b.text, b.at)
			}
		}
	}
	if d.bounds.Dx() > 1180 {
		t.Errorf("%s is %d pixels wide", name, d.bounds.Dx())
	}
}

// words returns the texts of a class.
func (d *drawing) words(class string) (all []string) {
	for _, x := range d.texts {
		if x.class == class {
			all = append(all, x.text)
		}
	}
	return all
}

func diagramOf(t *testing.T, o view.Options, figures ...view.Figure) []byte {
	t.Helper()
	var g view.Diagram
	for _, f := range figures {
		if err := g.Add(f, o); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	if err := g.SVG(&out); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// checkTiling reports whether the boxes have each byte of the input once, in order.
func checkTiling(t *testing.T, name string, f view.Figure) {
	t.Helper()
	d, at := parseDiagram(t, diagramOf(t, view.Options{Full: true}, f)), 0
	d.check(t, name)
	for _, b := range d.boxes {
		if b[0] == 0 && b[1] != at {
			t.Fatalf("%s: a box begins at %d, after one that ends at %d", name, b[1], at)
		} else if b[0] == 0 {
			at = b[2]
		}
	}
	if at != len(f.Doc.Tape.Data) {
		t.Errorf("%s: the boxes have %d of %d bytes", name, at, len(f.Doc.Tape.Data))
	}
}

func TestDiagramGeometry(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	names := c.Complete("")
	if len(names) < 200 {
		t.Fatalf("only %d messages", len(names))
	}
	for _, name := range testsize.Sample(names, 3) {
		specs, err := c.ResolveAll(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range specs {
			if s.Schema.APIName() == name && s.IsAPI() {
				continue // its request and its response have names of their own
			}
			for _, kind := range []sample.Kind{sample.Typical, sample.Full}[:testsize.Of(1, 2)] {
				page, err := view.NewPage(c, s, kind)
				if err != nil {
					t.Fatal(err)
				}
				f := page.Sections[0].Figure()
				d := parseDiagram(t, diagramOf(t, view.Options{}, f))
				d.check(t, s.String())
				checkTiling(t, s.String(), f)
			}
		}
	}
	for _, kind := range batchpage.Samples() {
		page, err := batchpage.New(c, batchpage.Newest, kind)
		if err != nil {
			t.Fatal(err)
		}
		checkTiling(t, kind, page.Sections[0].Figure())
	}
}

func TestDiagramOfExchange(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	specs, err := c.Resolve("BeginQuorumEpoch@1")
	if err != nil {
		t.Fatal(err)
	}
	page, err := view.PageOf(c, specs, sample.Typical)
	if err != nil {
		t.Fatal(err)
	}
	svg := diagramOf(t, view.Options{}, page.Sections[0].Figure(), page.Sections[1].Figure())
	golden.File(t, "../docs/pictures/diagram.svg", svg)
	if d := parseDiagram(t, svg); d.bounds.Dy() > 720 {
		t.Errorf("%d pixels do not fit on a screen", d.bounds.Dy())
	}
	part := parseDiagram(t, diagramOf(t, view.Options{Path: "LeaderEpoch"}, page.Sections[0].Figure()))
	if got := part.words("name"); len(got) != 1 || got[0] != "Topics[0].Partitions[0].LeaderEpoch" {
		t.Errorf("with a path: %q", got)
	}
}

// TestDiagramOfInput draws bytes that users can have, and each beginning of them.
func TestDiagramOfInput(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	x := explain.New(c).WithNester(nested.New(c, nested.Options{}))
	encode := func(name string, version int16, json string) []byte {
		s, err := c.Spec(name, version)
		if err != nil {
			t.Fatal(err)
		}
		data, err := s.Encode(nil, []byte(json), message.Frame, message.Header{ClientID: new("app")})
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	figure := func(data []byte) view.Figure {
		r, err := x.Glance(data, explain.As{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return view.Figure{Title: "<bytes>", Doc: &view.Doc{Tape: x.Redact(r).Tape}}
	}
	login := encode("SaslAuthenticateRequest", 2, `{"authBytes":"AGFsaWNlAGh1bnRlcjI="}`)
	odd := encode("MetadataRequest", 9, `{"topics":[{"name":"</text><script>&\uffff\u0000"},{"name":"`+strings.Repeat("注文", 99)+`"}]}`)
	many := encode("MetadataRequest", 9, `{"topics":[`+strings.Repeat(`{"name":"t"},`, 9000)+`{"name":"last"}]}`)
	for want, data := range map[string][]byte{"hidden (7 bytes)": login, "&lt;/text&gt;&lt;script&gt;&amp;": odd, "… 8,993 more": many, "!! offset 0x": many[:len(many)-6]} {
		svg := diagramOf(t, view.Options{}, figure(data))
		d := parseDiagram(t, svg)
		d.check(t, want)
		if all := strings.ReplaceAll(string(svg), " ", ""); !bytes.Contains(svg, []byte(want)) || strings.Contains(all, hex.EncodeToString([]byte("hun"))) {
			t.Errorf("want %q and no password in\n%s", want, svg)
		}
	}
	if d := parseDiagram(t, diagramOf(t, view.Options{Full: true}, figure(many))); len(d.boxes) != 5000 || !strings.HasSuffix(d.words("name")[5000], " more") {
		t.Errorf("%d boxes for all elements", len(d.boxes))
	}
	for _, data := range [][]byte{login, odd[:80]} {
		for end := 1; end < len(data); end++ {
			checkTiling(t, hex.EncodeToString(data[:end]), figure(data[:end]))
		}
	}
}
