package conform

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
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
	t.Parallel()
	o := Options{Only: []string{"produce.acks"}, Write: true, Timeout: 3 * time.Second}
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

// TestNamedTopic runs many checks on the two partitions of an existing topic.
func TestNamedTopic(t *testing.T) {
	testsize.Further(t) // a variant of TestMock
	t.Parallel()
	o := Options{Only: []string{"produce", "fetch", "offsets", "transactions"}, Skip: []string{"*.expiry", "*.leader-hint"}, Write: true, Topic: "orders"}
	for id, r := range against(t, o, fault.Rule{API: "CreateTopics", Error: "POLICY_VIOLATION"}) {
		if r.Verdict != OK && (r.talk == nil || r.talk.Topic == nil) {
			t.Errorf("%s: %s %s", id, r.Verdict, r.Words)
		}
	}
	if r := against(t, Options{Only: []string{"fetch.at-end"}, Topic: "order"})["fetch.at-end"]; r.Words != `there is no topic "order" with a leader` {
		t.Errorf("%s %s", r.Verdict, r.Words)
	}
}

// TestExtraBytesFailOnce uses a broker with a byte after each Metadata response.
func TestExtraBytesFailOnce(t *testing.T) {
	rule := fault.Rule{API: "Metadata", Answer: "node", Trailing: []byte{0}}
	all := against(t, Options{Only: []string{"answers.tiling", "metadata.brokers", "metadata.topic"}, Write: true}, rule)
	for id, r := range all {
		if (r.Verdict == OK) == (id == "answers.tiling") {
			t.Errorf("%s: %s %s", id, r.Verdict, r.Words)
		}
	}
	if r := against(t, Options{Only: []string{"metadata.brokers"}}, rule)["metadata.brokers"]; r.Verdict != Failed {
		t.Errorf("without answers.tiling: %s %s", r.Verdict, r.Words)
	}
}

// TestForgottenMemberID has a coordinator that does not know the id that it has just offered.
func TestForgottenMemberID(t *testing.T) {
	const id = "groups.join"
	for times, want := range map[int]Verdict{mostJoins - 1: OK, 1000: Failed} {
		isOffered := func(frame []byte) bool { return bytes.Count(frame, []byte("kscope-")) > 1 } // in the group and the member
		rule := fault.Rule{API: "JoinGroup", Where: isOffered, Nth: 1, Times: times, Answer: "defaults", Error: "UNKNOWN_MEMBER_ID"}
		if r := against(t, Options{Only: []string{id}, Write: true}, rule)[id]; r.Verdict != want {
			t.Errorf("%d times: %s %s, want %s", times, r.Verdict, r.Words, want)
		}
	}
}
