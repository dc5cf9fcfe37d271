package consumerlag

import (
	"testing"
	"time"
)

func TestOneLongPause(t *testing.T) {
	for name, c := range map[string]struct {
		usual, long float64 // seconds
		repeats     int
		isOnce      bool
	}{
		"a missed commit, a little more than twice the usual": {60, 121, 50, false},
		"a missed commit, a little less":                      {61, 121, 50, false},
		"the first pause of a job":                            {5, 600, 10, true},
	} {
		var pauses tally
		now := 0.0
		add := func(seconds float64) {
			s := span{at(now).UnixNano(), at(now + seconds).UnixNano()}
			pauses.add(s, s.length())
			now += seconds
		}
		for range c.repeats {
			add(c.usual)
		}
		add(c.long)
		r := pauses.rhythm()
		if r.usual != time.Duration(c.usual)*time.Second || (r.once > 0) != c.isOnce {
			t.Errorf("%s: got %+v", name, r)
		}
	}
}
