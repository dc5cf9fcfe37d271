package consumerlag

import (
	"testing"
	"time"
)

// A reader stops from second 100 to 300, and then reads three times as fast as records arrive.
func TestPeakOutlastsTheStop(t *testing.T) {
	commits := func(s, p int, last int64, ends []int64) int64 {
		if s < 300 {
			return every(5, 100, 300)(s, p, last, ends)
		}
		return paced(0, 0, 150)(s, p, last, ends)
	}
	want := Peak{Lag: 2050, Wait: 204 * time.Second}
	isWanted := func(p Peak) bool { return p.Lag == want.Lag && (p.Wait-want.Wait).Abs() < time.Second }
	f := &Flow{}
	story{flow: f, seconds: 500, writes: steady(10), commits: commits}.play(func(second int, s *Standing) {
		switch second {
		case 200:
			if s.Peak != (Peak{s.Lag, s.Wait}) {
				t.Errorf("during the stop: got %+v, want the present lag %d and wait %v", s.Peak, s.Lag, s.Wait)
			}
		case 350:
			if !isWanted(s.Peak) || s.Lag >= want.Lag {
				t.Errorf("while it catches up: got %+v at a lag of %d, want %+v", s.Peak, s.Lag, want)
			}
		case 499:
			stops := stopsOf(f)
			if s.Peak.Wait > Strict || len(stops) != 1 || stops[0].Lag != want.Lag-10 || (stops[0].Wait-want.Wait).Abs() > time.Second {
				t.Errorf("afterwards: got %+v and the stop %+v, want %+v only in the stop", s.Peak, stops, want)
			}
		}
	})
}
