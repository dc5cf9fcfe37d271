package history

import (
	"testing"

	"github.com/kscope/kscope/internal/testkit/variant"
	"github.com/kscope/kscope/internal/traffic"
)

func TestOffsetsThatAreReadAtAnotherTimeAreSpared(t *testing.T) {
	var offsets []int64 // the third and the fifth one are from a tool
	variant.Check(t, func() {
		offsets = []int64{90, 100, 120, 130, 140, 150}
	}, func() any {
		x := &track{isSet: map[traffic.Mark]bool{}}
		for i, offset := range offsets {
			x.commits = append(x.commits, traffic.Mark{At: int64(i), Offset: offset})
			x.isSet[x.commits[i]] = i == 2 || i == 4
		}
		first, _ := x.spared(2)
		second, _ := x.spared(4)
		return variant.Join(first, second)
	}, "0 0", variant.Changes{
		"20 0: undone, and read":           func() { offsets[4] = 100 },
		"20 0: undone, and still ahead":    func() { offsets[4], offsets[5] = 100, 101 },
		"5 0: partly undone":               func() { offsets[4] = 115 },
		"0 30: back to where it had read":  func() { offsets[2], offsets[3], offsets[1], offsets[4] = 95, 100, 130, 130 },
		"0 0: another log after a removal": func() { offsets[3], offsets[4], offsets[5] = traffic.NoOffset, -1, 0 },
	})
}
