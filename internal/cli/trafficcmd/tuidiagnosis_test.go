package trafficcmd

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/rules"
	"github.com/kscope/kscope/internal/sink/live"
)

func TestLagCellMarksOldValues(t *testing.T) {
	g := &live.Standing{}
	g.Lag, g.Partitions, g.OldSince = 7, make([]rules.Lag, 1), time.Unix(1, 0)
	if got := lagCell(g); got != "7 (old)" {
		t.Errorf("got %q, want %q", got, "7 (old)")
	}
}
