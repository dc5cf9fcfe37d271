package groupevents

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

var start = time.Date(2026, 3, 1, 9, 0, 0, 0, time.Local)

func at(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }

func TestPartitionsOfATopicShareALine(t *testing.T) {
	var all []Event
	for partition := range 1000 {
		all = Append(all, Event{Kind: Stopped, At: at(partition / 100), Topic: "orders", Partition: int32(partition), Offset: 7})
	}
	lines := Summarize(all)
	want := "Its commits stopped, at offset 7 of orders/0; likewise in 999 more partitions by 09:00:09"
	if len(lines) != 1 || lines[0].Text != want {
		t.Errorf("got %+v, want %q", lines, want)
	}
}

func TestEachMoveKeepsItsLine(t *testing.T) {
	var all []Event
	for i := range 4 {
		all = Append(all, Event{Kind: Moved, At: at(10 * i), Topic: "orders", Partition: int32(i % 2), Offset: int64(i)})
	}
	if lines := Summarize(all); len(lines) != len(all) || len(all) != 4 {
		t.Errorf("got %+v", lines)
	}
}

func TestSummaryHasTheLongestPause(t *testing.T) {
	var all []Event
	for _, run := range []int{0, 60, 120, 600, 660} {
		all = Append(all, Event{Kind: Joined, At: at(run), Joined: []Member{{Name: "a"}}, Size: 1})
		all = Append(all, Event{Kind: Left, At: at(run + 10), Offset: Unknown})
	}
	lines := Summarize(all)
	want := "These 2 steps happened 4 more times, until 09:11:10; the longest pause was 8 min"
	if len(lines) != 3 || lines[2].Text != want || !lines[2].At.Equal(at(60)) {
		t.Errorf("got %+v, want %q", lines, want)
	}
}

// Each event has a line of its own, or lies within a summary.
func TestLinesCoverAllEvents(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	kinds := []Kind{Joined, Left, Stopped, Resumed, Moved}
	for range 500 {
		var all []Event
		some := kinds[:1+random.IntN(len(kinds))]
		for second := range random.IntN(40) {
			all = append(all, Event{Kind: some[random.IntN(len(some))], At: at(second)})
		}
		next := start
		for _, l := range Shorten(Summarize(all), random.IntN(4), 1+random.IntN(20)) {
			if !l.At.Equal(next) {
				t.Fatalf("the line %q is at %v, and not at %v", l.Text, l.At, next)
			}
			next = l.At.Add(time.Second)
			if !l.Until.IsZero() {
				next = l.Until.Add(time.Second)
			}
		}
		if !next.Equal(at(len(all))) {
			t.Fatalf("the lines of %d events end before %v", len(all), next)
		}
	}
}

func TestBetweenHasTheStopThatReachesIntoAPeriod(t *testing.T) {
	all := []Event{
		{Kind: Stopped, At: at(0), Lasted: at(10), Topic: "orders"},
		{Kind: Stopped, At: at(20), Lasted: at(200), Topic: "orders"},
		{Kind: Stopped, At: at(110), Lasted: at(200), Topic: "mails"},
		{Kind: Left, At: at(120)},
		{Kind: Joined, At: at(300)},
	}
	got := Between(all, at(100), at(200), []string{"orders"})
	if len(got) != 2 || !got[0].At.Equal(at(20)) || got[1].Kind != Left {
		t.Errorf("got %+v", got)
	}
}

func TestJSONLacksUnknownOffsets(t *testing.T) {
	lines := Summarize([]Event{{Kind: Stopped, At: start, Topic: "jobs", IsShared: true, Offset: Unknown, From: Unknown}})
	data, err := json.Marshal(lines[0])
	want := `"kind":"stopped","text":"Its progress stopped in jobs/0","topic":"jobs","partition":0}`
	if err != nil || !strings.HasSuffix(string(data), want) {
		t.Errorf("got %s (%v), want the end %s", data, err, want)
	}
}
