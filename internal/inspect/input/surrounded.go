package input

import (
	"bytes"
	"slices"
)

// maxSurrounding limits the lines on each side that surroundedFrame leaves out, because it tries all pairs.
const maxSurrounding = 8

// surroundedFrame removes lines without bytes from the start and the end of a text, and returns the rest if that is a frame. This
// finds the formats that have no pattern for a search, such as wrapped base64. The size prefix of the frame confirms the result.
func surroundedFrame(text []byte) (piece, bool) {
	starts := []int{0}
	for line := range bytes.Lines(text) {
		starts = append(starts, starts[len(starts)-1]+len(line))
	}
	for first, at := range starts[:min(len(starts), maxSurrounding+1)] {
		for _, end := range slices.Backward(starts[max(first+1, len(starts)-1-maxSurrounding):]) {
			if blankRun(text[at:end]) == end-at {
				continue
			}
			res, err := parseLiteral(text[at:end], FormatAuto)
			p := piece{at: at, end: end, format: res.Format, data: res.Data, what: "the bytes that begin"}
			if err == nil && p.isFrame() && len(search(text[:at])) == 0 && len(search(text[end:])) == 0 {
				return p, true
			}
		}
	}
	return piece{}, false
}
