package conform

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/fault"
)

// TestController uses a broker that refuses the first request of each kind, as one with ZooKeeper
// does unless it is the controller.
func TestController(t *testing.T) {
	rules := []fault.Rule{
		{API: "CreateTopics", Nth: 1, Error: "NOT_CONTROLLER"},
		{API: "DeleteTopics", Nth: 1, Error: "NOT_CONTROLLER"},
	}
	asked := 0
	o := Options{Only: []string{"produce.acks"}, Write: true}
	o.MayConnect = func(string) error { asked++; return nil }
	if r := against(t, o, rules...)["produce.acks"]; r.Verdict != OK || asked != 2 {
		t.Errorf("%s %s, after %d connections to the controller", r.Verdict, r.Words, asked)
	}
	o.MayConnect = func(string) error { return errors.New("forbidden") }
	if r := against(t, o, rules...)["produce.acks"]; !strings.HasSuffix(r.Words, "needs the controller: forbidden") {
		t.Errorf("%s %s", r.Verdict, r.Words)
	}
}

func TestPartitionsOfAnotherLeader(t *testing.T) {
	o := Options{Only: []string{"produce.acks"}, Write: true, Timeout: 300 * time.Millisecond}
	r := against(t, o, fault.Rule{API: "ListOffsets", Error: "NOT_LEADER_OR_FOLLOWER"})["produce.acks"]
	if !strings.HasSuffix(r.Words, "kept returning NOT_LEADER_OR_FOLLOWER") {
		t.Errorf("%s %s", r.Verdict, r.Words)
	}
}

func TestGaps(t *testing.T) {
	n := &node{noTopic: "no topic"}
	read := Result{Check: Check{ID: "frames.a"}, Verdict: OK}
	write := Result{Check: Check{ID: "produce.a", Needs: Write}, Verdict: Skipped, Words: "no topic"}
	for _, c := range []struct {
		options Options
		results []Result
		want    string
	}{
		{Options{}, []Result{read, write}, ""},
		{Options{}, []Result{write}, "*"},
		{Options{Write: true}, []Result{read}, ""},
		{Options{Write: true, Only: []string{"frames", "produce"}}, []Result{read, write}, "write"},
		{Options{Only: []string{"frames", "produce"}}, []Result{read, write}, "produce"},
	} {
		got := ""
		for _, g := range n.unchecked(c.options, c.results) {
			got += g.Check
		}
		if got != c.want {
			t.Errorf("%+v: got %q, want %q", c.options, got, c.want)
		}
	}
}
