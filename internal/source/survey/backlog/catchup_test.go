package backlog_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/source/survey/backlog"
	"github.com/kscope/kscope/record"
)

func TestCaughtUp(t *testing.T) {
	// Each batch has one offset, and its first and last timestamp in seconds. The record in question is in the fourth batch.
	for name, c := range map[string]struct {
		spans [][2]int64
		want  int64
	}{
		"a writer that keeps up":        {[][2]int64{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}, {6, 6}}, 0},
		"a copied backlog":              {[][2]int64{{1, 1}, {2, 2}, {3, 3}, {4, 30}, {31, 60}, {61, 61}}, 60},
		"a writer that always lingers":  {[][2]int64{{1, 5}, {6, 10}, {11, 15}, {16, 20}, {21, 25}}, 0},
		"a second writer that lingers":  {[][2]int64{{7, 7}, {8, 8}, {9, 9}, {5, 10}, {14, 14}, {10, 15}}, 0},
		"event times":                   {[][2]int64{{1, 1}, {2, 2}, {3, 3}, {4, 30}, {10, 60}}, 0},
		"a backlog that ends after now": {[][2]int64{{1, 1}, {2, 2}, {3, 3}, {4, 30}, {31, 500}}, 0},
		"a later backlog":               {[][2]int64{{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}, {6, 6}, {7, 60}}, 0},
	} {
		var batches []*record.Batch
		for i, s := range c.spans {
			batches = append(batches, &record.Batch{BaseOffset: int64(i), LastOffset: int64(i), BaseTimestamp: 1000 * s[0], MaxTimestamp: 1000 * s[1]})
		}
		if got := backlog.CaughtUp(3, slices.Values(batches), time.Unix(100, 0)); got != 1000*c.want {
			t.Errorf("%s: got %d ms, want %d s", name, got, c.want)
		}
	}
}
