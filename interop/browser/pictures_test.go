package browser_test

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"html"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/mock/mocktest"
)

var pictures = flag.String("pictures", "", "store the pictures of the README in a `folder`")

// TestPictures makes the pictures of the README, if the flag -pictures is set.
func TestPictures(t *testing.T) {
	if *pictures == "" {
		t.Skip("make screenshots runs it")
	}
	t.Run("message", func(t *testing.T) {
		p := open(t).Page(t, served(t))
		p.Size(1440, 960)
		p.Scheme("light")
		p.ReduceMotion()
		p.Open("BeginQuorumEpoch/1/smallest.html")
		p.Wait("document.querySelector('#request .k-copy')")
		p.Eval("document.getElementById('request:Topics.length').click() || scrollTo(0, 0)", nil)
		store(t, "begin-quorum-epoch.png", p.Screenshot(960))
	})
	t.Run("session", func(t *testing.T) {
		p := open(t).Page(t, served(t))
		p.Size(1440, 900)
		p.Scheme("light")
		p.ReduceMotion()
		p.Open("sessions/consumer/join.html")
		p.Wait("document.querySelector('.k-copy')")
		store(t, "session.png", p.Screenshot(690))
	})
	t.Run("terminal", pictureOfPoisonPill)
	t.Run("demo", picturesOfDemo)
	t.Run("topic", pictureOfTopic)
}

// pictureOfPoisonPill draws the output of doctor in the guide, which package guide compares with the real one.
func pictureOfPoisonPill(t *testing.T) {
	guide, err := os.ReadFile("../../docs/guide.md")
	block := regexp.MustCompile(`(?m)^    \$ kscope doctor prod\n(    .*\n|\n)*`).Find(guide)
	if err != nil || block == nil {
		t.Fatalf("the guide has no output of doctor: %v", err)
	}
	text := html.EscapeString(strings.TrimSpace(strings.ReplaceAll(string(block), "\n    ", "\n")))
	text = regexp.MustCompile(`(?m)^(\$ .*|warning:.*)$`).ReplaceAllString(text, "<b>$1</b>")
	const lineHeight, margin = 24, 24
	height := (strings.Count(text, "\n")+1)*lineHeight + 2*margin
	p := open(t).Page(t, served(t))
	p.Size(860, height)
	p.Open("index.html")
	p.Eval(fmt.Sprintf(`(document.body.innerHTML = %q, Object.assign(document.body.firstChild.style, {
		position: "fixed", inset: 0, margin: 0, padding: "%dpx", border: 0, borderRadius: 0, maxWidth: "none",
		background: "#1c1f26", color: "#e6e6e6", font: "16px/%dpx monospace"}), 0)`, "<pre>"+text+"</pre>", margin, lineHeight), nil)
	store(t, "poison-pill.png", p.Screenshot(height))
}

func picturesOfDemo(t *testing.T) {
	p := openDemo(t)
	p.Size(1360, 810)
	p.Scheme("light")
	p.WaitText("#l-panel .problems article", "analytics")
	p.WaitText("#l-panel .problems", "poison pill")
	p.Wait("document.querySelectorAll('.problems article:is(.error,.warning)').length == 2")
	p.Eval("document.querySelectorAll('.problems details').forEach(d => d.open = false)", nil)
	store(t, "ui.png", p.Screenshot(810))

	p.Click("#l-sibling")
	p.WaitText("#l-panel", "is stuck")
	p.Wait("/lag [5-9]\\d/.test(document.querySelector('.problems').textContent)") // so that the picture shows it
	p.Eval("document.querySelectorAll('.problems article>details').forEach(d => d.open = true)", nil)
	store(t, "demo.png", p.Screenshot(810))
}

// pictureOfTopic shows a topic whose producer has left out the keys since its upgrade.
func pictureOfTopic(t *testing.T) {
	const records, upgraded = 600, 240
	b, now := mocktest.Start(t), time.Now()
	for i := range records {
		id, version := fmt.Sprint("RS-", 3000+i/3), "5.1.4"
		r := mocktest.Record{Key: []byte(id), Time: now.Add(time.Duration(i-records) * 3 * time.Second)}
		if i >= upgraded {
			r.Key, version = nil, "5.2.0"
		}
		r.Value = fmt.Appendf(nil, `{"reservation":%q,"event":%q,"room":%d}`, id, []string{"created", "assigned", "guaranteed"}[i%3], 100+i/3*37%400)
		r.Headers = []mocktest.Header{{Key: "app-version", Value: []byte(version)}}
		b.Add("reservations", r)
	}
	p := openProgram(t, "ui", b.Addr)
	p.Size(1280, 640)
	p.Scheme("light")
	p.Follow("tab=topics&topic=reservations")
	p.WaitText(".l-cards", "no longer have a key")
	store(t, "topic.png", p.Screenshot(640))
}

// store writes a screenshot with 256 colors, which makes it much smaller.
func store(t *testing.T, name string, screenshot []byte) {
	t.Helper()
	full, err := png.Decode(bytes.NewReader(screenshot))
	if err != nil {
		t.Fatal(err)
	}
	small := image.NewPaletted(full.Bounds(), palette(full))
	draw.Draw(small, small.Rect, full, image.Point{}, draw.Src)
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(*pictures, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*pictures, name), out.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// palette returns the most frequent colors of an image. Beyond the first ones, it leaves out
// those that resemble another, because the edges of letters have many shades of gray.
func palette(m image.Image) (p color.Palette) {
	const exact, most = 48, 256
	count := map[uint32]int{}
	for y := range m.Bounds().Dy() {
		for x := range m.Bounds().Dx() {
			r, g, b, _ := m.At(x, y).RGBA()
			count[r>>8<<16|g>>8<<8|b>>8]++
		}
	}
	similar := map[uint32]bool{}
	for _, c := range slices.SortedFunc(maps.Keys(count), func(a, b uint32) int { return cmp.Or(count[b]-count[a], cmp.Compare(a, b)) }) {
		if rough := c & 0xe0e0e0; len(p) < exact || len(p) < most && !similar[rough] {
			p, similar[rough] = append(p, color.RGBA{uint8(c >> 16), uint8(c >> 8), uint8(c), 0xff}), true
		}
	}
	return p
}
