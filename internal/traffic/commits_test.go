package traffic_test

import (
	"encoding/json"
	"math"
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/traffic"
)

func TestPackKeepsCommits(t *testing.T) {
	var unpacker traffic.Unpacker
	for _, want := range [][]traffic.Mark{
		{{At: 1767268800000, Offset: 5}, {At: 1767268805000, Offset: 9}, {At: 1767268805000, Offset: traffic.NoOffset}, {At: 1767268900000, Offset: 0}},
		{{At: math.MinInt64, Offset: math.MaxInt64}, {At: math.MaxInt64, Offset: traffic.NoOffset}, {At: 0, Offset: math.MaxInt64}},
		{{At: 1, Epoch: traffic.EpochPresent}, {At: 2, Epoch: traffic.EpochPresent}, {At: 3, Epoch: traffic.EpochAbsent}, {At: 4}},
		{{}},
		nil,
	} {
		u := &traffic.CommitHistory{Topic: "orders", Partition: 3, Commits: want, Last: 7}
		before, _ := json.Marshal(u)
		u.Pack()
		u.Pack()
		if got := unpacker.Marks(u); u.Commits != nil || !slices.Equal(got, want) {
			t.Errorf("got %v and the rest %v, want %v", got, u.Commits, want)
		}
		if after, err := json.Marshal(u); err != nil || string(after) != string(before) {
			t.Errorf("got %s, %v, want %s", after, err, before)
		}
	}
}
