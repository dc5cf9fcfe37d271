package episode_test

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
)

// twoOutages last from second 100 to 200 and from 500 to 600, and clients get 60 s to return from each.
var twoOutages = episode.Excuses{}.With(
	episode.Excuse{From: 500e9, To: 600e9, Grace: time.Minute},
	episode.Excuse{From: 100e9, To: 200e9, Grace: time.Minute},
)

func TestGraceOnlyExcusesWhatEndsInIt(t *testing.T) {
	for _, c := range []struct{ from, to, want int64 }{
		{0, 90, 90}, {90, 150, 10}, {110, 260, 0}, {110, 261, 61}, {110, 650, 300}, {700, 650, 0},
	} {
		if got := twoOutages.Outside(c.from*1e9, c.to*1e9); got != time.Duration(c.want)*time.Second {
			t.Errorf("from %d to %d, %v have no excuse, want %d s", c.from, c.to, got, c.want)
		}
	}
}

func TestStayFromOneOutageToTheNextIsNoFailedJoin(t *testing.T) {
	joined := time.Unix(150, 0)
	if !twoOutages.Contain(joined, time.Unix(190, 0)) || twoOutages.Contain(joined, time.Unix(230, 0)) || twoOutages.Contain(joined, time.Unix(550, 0)) {
		t.Error("only the stay within one outage is covered")
	}
}
