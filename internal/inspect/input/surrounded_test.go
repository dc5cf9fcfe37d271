package input

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"
)

// randomFrame returns a request with a right size.
func randomFrame(r *rand.Rand) []byte {
	data := []byte("\x00\x00\x00\x00\x00\x03\x00\x01\x00\x00\x00\x09\x00\x03app")
	for range 4 + r.IntN(40) {
		data = append(data, []byte{0, 1, byte('a' + r.IntN(26)), byte(r.Uint32())}[r.IntN(4)])
	}
	binary.BigEndian.PutUint32(data, uint32(len(data)-4))
	return data
}

// pickFrames selects the parts that begin with a complete frame, as decode does with those that it can read.
func pickFrames(parts [][]byte) (chosen []int) {
	for i, p := range parts {
		if len(p) > 8 && (piece{data: p[:min(len(p), 4+int(binary.BigEndian.Uint32(p)))]}).isFrame() {
			chosen = append(chosen, i)
		}
	}
	return chosen
}

// TestSurrounded checks that prose and code around a frame neither repeat its bytes nor lose any.
func TestSurrounded(t *testing.T) {
	before := []string{"", "My client sends this:\n", "func TestRequest(t *testing.T) {\n", "Why does it fail?\n\n```\n", "// the request\n"}
	after := []string{"\nconn.Write(req)\n", "\nThe broker closes the connection.\n", "\n```\nAny idea?", "\nsock.sendall(data)\nprint(\"sent\")\n"}
	r := rand.New(rand.NewPCG(1, 2))
	for _, w := range writers() {
		for range 8 {
			want := randomFrame(r)
			alone := w.write(want)
			if w.auto == nil || !w.auto(alone) {
				continue
			}
			text := before[r.IntN(len(before))] + strings.TrimRight(alone, "\r\n") + after[r.IntN(len(after))]
			if strings.HasPrefix(text, `\x`) {
				continue // text after escapes without quotes is data, as in \x03app
			}
			res, err := Parse([]byte(text), FormatAuto)
			res = res.Choose(pickFrames)
			if got := bytes.Join(res.Dumps(), nil); err != nil || !bytes.Equal(got, want) || res.Unused > 0 {
				t.Errorf("%s: got %x (%s, %v), want %x, from\n%s", w.name, got, res.Note, err, want, text)
				break
			}
		}
	}
}
