package consumerlag

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
)

func at(second float64) time.Time {
	return time.Unix(1_800_000_000, 0).Add(time.Duration(second * float64(time.Second)))
}

// story is a reader of some partitions, second by second.
type story struct {
	seconds, partitions int
	writes              func(second, partition int) int64
	// commits returns the offset at a second. ends has those of the log up to that second.
	commits   func(second, partition int, last int64, ends []int64) int64
	tolerance Tolerance
	flow      *Flow // nil unless the test needs it
}

// stopsOf returns the stops that have ended, and that are beyond their limits.
func stopsOf(f *Flow) []Ended {
	return lists.Where(f.Episodes(), func(e Ended) bool {
		return e.Kind == episode.Stop && e.Pause >= f.StopLimit(&e, &Present{}, Tolerance{Default, ByDefault})
	})
}

func steady(n int64) func(int, int) int64 { return func(int, int) int64 { return n } }

// every commits the end at an interval, except from one second up to another.
func every(interval, from, to int) func(int, int, int64, []int64) int64 {
	return func(s, _ int, last int64, ends []int64) int64 {
		if s%interval != 0 || from <= s && s < to {
			return last
		}
		return ends[s]
	}
}

// paced reads at most some records in every fifth second, and another number from a second on.
func paced(before int64, from int, after int64) func(int, int, int64, []int64) int64 {
	return func(s, _ int, last int64, ends []int64) int64 {
		switch {
		case s%5 != 0:
			return last
		case s < from:
			return min(last+before, ends[s])
		}
		return min(last+after, ends[s])
	}
}

// delayed reads each record after some seconds, and after another number from a second on.
func delayed(before, from, after int) func(int, int, int64, []int64) int64 {
	return func(s, _ int, last int64, ends []int64) int64 {
		delay := before
		if s >= from {
			delay = after
		}
		if s%5 != 0 || s < delay {
			return last
		}
		return max(last, ends[s-delay])
	}
}

// play calls a function with the state after each second.
func (c story) play(each func(second int, s *Standing)) {
	f := cmp.Or(c.flow, &Flow{})
	n := max(c.partitions, 1)
	logs, ends, offsets, tracks := make([]Curve, n), make([][]int64, n), make([]int64, n), make([]*Track, n)
	for i := range n {
		tracks[i] = f.NewTrack(&logs[i])
		logs[i].Add(at(-1), 0)
		tracks[i].Add(Point{At: at(-1)})
	}
	if c.tolerance.Wait == 0 {
		c.tolerance = Tolerance{Default, ByDefault}
	}
	for s := range c.seconds {
		p := &Present{Now: at(float64(s)), Start: at(-3600), HasReader: true, Interval: 5 * time.Second}
		for i, t := range tracks {
			end := logs[i].EndAt(p.Now) + c.writes(s, i)
			if end > logs[i].EndAt(p.Now) {
				logs[i].Add(p.Now, end)
			}
			ends[i] = append(ends[i], end)
			if offset := c.commits(s, i, offsets[i], ends[i]); offset != offsets[i] {
				offsets[i] = offset
				t.Add(Point{At: p.Now, Offset: offset, IsExact: true})
			}
			p.Heads = append(p.Heads, Head{Track: t, Offset: offsets[i], Waiting: end - offsets[i], Lag: end - offsets[i], Seen: p.Now})
		}
		f.Settle(p.Now)
		each(s, new(Judge(f, p, c.tolerance)))
	}
}

func burst(second int, n int64) func(int, int) int64 {
	return func(s, _ int) int64 {
		if s == second {
			return n
		}
		return 1
	}
}

func TestStates(t *testing.T) {
	const never = 1 << 30
	inTurn := func(s, p int, last int64, ends []int64) int64 {
		if s < 100 {
			return ends[s]
		}
		if (s-100)/200 != p {
			return last
		}
		return min(last+6, ends[s])
	}
	onePaused := func(s, p int, last int64, ends []int64) int64 {
		if p == 1 && s >= 300 {
			return last
		}
		return every(5, 0, 0)(s, p, last, ends)
	}
	crashLoop := func(s, _ int, last int64, ends []int64) int64 {
		if s >= 300 && s%70 >= 13 {
			return last
		}
		return min(last+27, ends[s])
	}
	// The producer pauses for 200 s of each 1,000.
	withSilences := func(s, _ int) int64 {
		if s%1000 >= 800 {
			return 0
		}
		return 10
	}
	replay := func(s, _ int, last int64, ends []int64) int64 {
		if s == 600 {
			return ends[100]
		}
		return paced(60, 0, 60)(s, 0, last, ends)
	}
	for name, c := range map[string]struct {
		story
		want State
		// overdue is the second by which it must be overdue, and from which it stays so; 0 if it must never be.
		overdue int
	}{
		"prompt":                  {story{seconds: 900, writes: steady(10), commits: every(5, 0, 0)}, KeepsUp, 0},
		"checkpoints":             {story{seconds: 2000, writes: steady(10), commits: every(180, 0, 0)}, KeepsUp, 0},
		"first checkpoint":        {story{seconds: 170, writes: steady(10), commits: every(180, 0, 1)}, NotKnown, 0},
		"a missed checkpoint":     {story{seconds: 2000, writes: steady(10), commits: every(180, 800, 950)}, KeepsUp, 0},
		"no more checkpoints":     {story{seconds: 3000, writes: steady(10), commits: every(180, 800, never)}, Stopped, 1130},
		"deployment":              {story{seconds: 900, writes: steady(10), commits: every(5, 300, 345)}, KeepsUp, 0},
		"hang":                    {story{seconds: 9000, writes: steady(10), commits: every(5, 300, never)}, Stopped, 360},
		"paused partition":        {story{seconds: 900, partitions: 3, writes: steady(10), commits: onePaused}, Stopped, 360},
		"5 % too slow":            {story{seconds: 9000, writes: steady(20), commits: paced(200, 300, 95)}, FallsBehind, 1550},
		"crash loop":              {story{seconds: 3000, writes: steady(10), commits: crashLoop}, FallsBehind, 560},
		"constant delay":          {story{seconds: 2000, writes: steady(10), commits: delayed(120, 0, 120)}, KeepsUp, 0},
		"higher constant delay":   {story{seconds: 9000, writes: steady(10), commits: delayed(30, 600, 300)}, FallsBehind, 700},
		"slow, with silences":     {story{seconds: 5990, writes: withSilences, commits: paced(35, 0, 35)}, FallsBehind, 1800},
		"replay":                  {story{seconds: 1200, writes: steady(10), commits: replay}, CatchesUp, 0},
		"burst":                   {story{seconds: 400, writes: burst(100, 3000), commits: paced(25, 0, 25)}, CatchesUp, 0},
		"one partition at a time": {story{seconds: 450, partitions: 3, writes: burst(100, 1000), commits: inTurn}, CatchesUp, 0},
	} {
		var last State
		c.play(func(second int, s *Standing) {
			last = s.State
			isWrong := s.IsOverdue && c.overdue == 0 || !s.IsOverdue && c.overdue > 0 && second >= c.overdue
			if isWrong && !t.Failed() {
				t.Errorf("%s: at second %d, got %+v", name, second, *s)
			}
		})
		if last != c.want {
			t.Errorf("%s: got %v, want %v", name, last, c.want)
		}
	}
}

func TestSingleOutageIsNoHabit(t *testing.T) {
	f := &Flow{}
	story{flow: f, seconds: 700, partitions: 6, writes: steady(10), commits: every(5, 300, 560)}.play(func(second int, s *Standing) {
		if second < 699 {
			return
		}
		stops := stopsOf(f)
		if s.Usual > 5*time.Second || len(stops) != 6 || !stops[0].End.Time().Equal(at(560)) {
			t.Errorf("got the usual wait %v and the stops %+v, want at most 5s, and 6 partitions up to second 560", s.Usual, stops)
		}
	})
}

func TestRecoveryHasItsEnd(t *testing.T) {
	story{seconds: 400, writes: burst(100, 3000), commits: paced(25, 0, 25)}.play(func(second int, s *Standing) {
		if second == 399 && s.Until.Sub(at(850)).Abs() > 15*time.Second { // 3,000 records at 5 - 1 a second
			t.Errorf("got the end at %v, want about 850s", s.Until.Sub(at(0)))
		}
	})
}

func TestStatedToleranceAlsoLimitsUsualWaits(t *testing.T) {
	c := story{seconds: 1000, writes: steady(10), commits: every(180, 0, 0), tolerance: ToleranceFor(100*time.Second, false, 0)}
	c.play(func(second int, s *Standing) {
		if second > 540 && (s.State != KeepsUp || !s.IsOverdue) {
			t.Fatalf("at second %d, got %+v", second, *s)
		}
	})
}

func TestThinnedCurveBoundsEachArrival(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var c Curve
	var times []time.Time
	now := at(0)
	c.Add(now, 0)
	for range 2000 {
		now = now.Add(time.Second + time.Duration(random.ExpFloat64()*random.ExpFloat64()*float64(20*time.Second)))
		for range 1 + random.IntN(5) {
			times = append(times, now)
		}
		c.Add(now, int64(len(times)))
	}
	if len(c.steps) >= mostPoints {
		t.Errorf("got %d steps, want fewer than %d", len(c.steps), mostPoints)
	}
	for offset, want := range times {
		const rounding = int64(time.Millisecond)
		if a := c.arrival(int64(offset)); want.UnixNano() < a.earliest-rounding || want.UnixNano() > a.latest+rounding {
			t.Fatalf("offset %d arrived at %d, outside of %+v", offset, want.UnixNano(), a)
		}
	}
}

func TestLeftoversOfRareSilencesBecomeUsual(t *testing.T) {
	const period, silence, count = 3600, 300, 70
	c := story{seconds: 4 * period}
	c.writes = func(s, _ int) int64 {
		if s%period >= period-silence {
			return 0
		}
		return 10
	}
	c.commits = func(s, _ int, last int64, ends []int64) int64 {
		if ends[s]-last < count || s >= 3*period+600 { // it hangs while records arrive
			return last
		}
		return ends[s]
	}
	var stops []int
	c.play(func(second int, s *Standing) {
		if s.State == Stopped && !slices.Contains(stops, second/period) {
			stops = append(stops, second/period)
		}
		if second == 3*period+700 && s.State != Stopped {
			t.Errorf("a hang is %v after 100 s", s.State)
		}
	})
	if !slices.Equal(stops, []int{0, 1, 3}) {
		t.Errorf("got stops in the hours %v, want the first two silences and the hang", stops)
	}
}

func TestConstantDelayIsTheFloorOfLaterDeclines(t *testing.T) {
	story{seconds: 4000, writes: steady(10), commits: delayed(120, 2000, 300)}.play(func(second int, s *Standing) {
		if second == 1999 && !s.IsDelayed || second == 3999 && (s.State != FallsBehind || s.Since.Before(at(1900))) {
			t.Errorf("at second %d, got %+v", second, *s)
		}
	})
}

func TestUnknownLagIsNotKeepingUp(t *testing.T) {
	var f Flow
	track := f.NewTrack(&Curve{})
	track.Add(Point{At: at(0)})
	for isPartial, want := range map[bool]State{false: KeepsUp, true: NotKnown} {
		p := &Present{Heads: []Head{{Track: track, Seen: at(0)}}, Now: at(0), Start: at(0), HasReader: true, IsPartial: isPartial}
		if s := Judge(&f, p, Tolerance{Default, ByDefault}); s.State != want {
			t.Errorf("got %v, want %v", s.State, want)
		}
	}
}

func TestFirstWholeIntervalIsNoStop(t *testing.T) {
	sink := func(s, _ int, last int64, ends []int64) int64 {
		if s%130 == 13 {
			return ends[s]
		}
		return last
	}
	f := &Flow{}
	story{flow: f, seconds: 200, writes: steady(10), commits: sink}.play(func(second int, _ *Standing) {
		if stops := stopsOf(f); stops != nil {
			t.Fatalf("at second %d, got the stops %+v", second, stops)
		}
	})
}

func TestMeasuredPausesReplaceGuesses(t *testing.T) {
	var p pauses
	pause := func(end, length float64) span { return span{at(end - length).UnixNano(), at(end).UnixNano()} }
	for end := 300.0; end <= 3000; end += 300 {
		p.addGuess(pause(end, 300), 5*time.Minute)
	}
	for end := 3005.0; end <= 4500; end += 5 {
		p.addMeasured(pause(end, 5), 5*time.Second)
		want := 5 * time.Minute
		if end > 3000+rememberedWaits*300 {
			want = 5 * time.Second
		}
		if got := p.rhythm().usual; got != want {
			t.Fatalf("at %v: got a usual pause of %v, want %v", end, got, want)
		}
	}
	p.addMeasured(pause(6500, 2000), 2000*time.Second)
	if r := p.rhythm(); r.once != 0 {
		t.Errorf("a single stop has become most of the time: %+v", r)
	}
}

func TestPartitionThatAwaitsItsTurnStopsWithItsReader(t *testing.T) {
	const lastCommit = 395
	inTurn := func(s, p int, last int64, ends []int64) int64 {
		if s < 100 {
			return ends[s]
		}
		if p != 0 || s > lastCommit {
			return last
		}
		return min(last+2, ends[s])
	}
	story{seconds: 600, partitions: 2, writes: steady(3), commits: inTurn}.play(func(second int, s *Standing) {
		if second == 599 && (s.State != Stopped || s.Since.Sub(at(lastCommit)).Abs() > time.Second) {
			t.Errorf("got %v since second %v, want a stop since the last commit", s.State, s.Since.Sub(at(0)))
		}
	})
}

func TestDeclineIsSlippingBeforeItHasATrend(t *testing.T) {
	const onset = 300
	slowed := func(s, _ int, last int64, ends []int64) int64 {
		if s < onset {
			return ends[s]
		}
		return last + 4
	}
	story{seconds: 400, writes: steady(10), commits: slowed}.play(func(second int, s *Standing) {
		isCalm := s.State == KeepsUp && !s.IsSlipping
		if second < onset && !isCalm || second > onset+6 && isCalm {
			t.Fatalf("at second %d, got %+v", second, *s)
		}
	})
}

// Each commit of the second partition leaves the records of the last 3 seconds.
func TestHealthyPartitionDoesNotFallBehind(t *testing.T) {
	readers := []func(int, int, int64, []int64) int64{paced(100, 200, 20), delayed(0, 200, 3)}
	c := story{seconds: 401, partitions: 2, writes: steady(10)}
	c.commits = func(s, p int, last int64, ends []int64) int64 { return readers[p](s, p, last, ends) }
	var last *Standing
	c.play(func(_ int, s *Standing) { last = s })
	if last.State != FallsBehind || !slices.Equal(last.Parts, []int{0}) {
		t.Errorf("got %v in the partitions %v", last.State, last.Parts)
	}
}

// So few records arrive that the lag alone could have risen by chance.
func TestSlowReaderFallsBehindAfterAStop(t *testing.T) {
	c := story{seconds: 400, tolerance: Tolerance{Strict, ByDefault}}
	c.writes = func(s, _ int) int64 { return int64(max(1-s%5, 0)) }
	c.commits = func(s, _ int, last int64, ends []int64) int64 {
		if s < 200 {
			return ends[s]
		}
		if s >= 230 && s%8 == 0 {
			return last + 1
		}
		return last
	}
	var last *Standing
	c.play(func(_ int, s *Standing) { last = s })
	if last.State != FallsBehind {
		t.Errorf("got %v with a wait of %v", last.State, last.Wait)
	}
}
