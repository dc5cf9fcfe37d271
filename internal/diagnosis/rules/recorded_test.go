package rules_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/recorded"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// TestRecordedRebalances has two real consumers of each protocol. The first is busy before its first commit, with which
// it begins to give up a partition.
func TestRecordedRebalances(t *testing.T) {
	for _, session := range []string{"classic-rebalance", "consumer-rebalance"} {
		if got := warningsAbout(t, session, 0); got != "" {
			t.Errorf("%s: %s", session, got)
		}
		got := warningsAbout(t, session, 15*time.Second)
		if !strings.HasPrefix(got, "long-rebalance: ") || !strings.HasSuffix(got, ` for consumer "first"`) || strings.Contains(got, "\n") {
			t.Errorf("%s with a busy member: %s", session, got)
		}
	}
}

// warningsAbout returns a line for each urgent incident in a session that pauses before its first commit.
func warningsAbout(t *testing.T, session string, pause time.Duration) string {
	t.Helper()
	c := message.New(catalog.Builtin(), "")
	packets, conns := &synth.Recorder{}, map[string]*synth.Conn{}
	for _, f := range withPause(c, recorded.Frames(t, session), pause) {
		packets.Now = f.Time
		// The recording has no connections. Each API gets its own, so that the responses are in order.
		client, api := senderOf(c, f)
		key := client + " " + api
		if conns[key] == nil {
			conns[key] = packets.Dial(fmt.Sprintf("10.0.0.1:%d", 40000+len(conns)), "10.0.0.9:9092")
		}
		if f.IsResponse {
			conns[key].Send(synth.Broker, f.Response)
		} else {
			conns[key].Send(synth.Client, f.Request)
		}
	}
	r := report.New(c, c.Catalog.Latest())
	feed.Packets(t, c, packets.Packets, r)
	var lines []string
	urgent, _ := finding.Urgent(r.Incidents())
	for _, in := range urgent {
		lines = append(lines, in.Root().Rule+": "+in.Root().Text)
	}
	return strings.Join(lines, "\n")
}

// withPause delays the exchanges from the first commit on, and the responses to joins, which wait for the busy member.
func withPause(c *message.Codec, frames []recorded.Frame, pause time.Duration) []recorded.Frame {
	hasBegun, isLate := false, map[*recorded.Exchange]bool{}
	for i, f := range frames {
		_, api := senderOf(c, f)
		hasBegun = hasBegun || api == "OffsetCommit"
		if hasBegun && (!f.IsResponse || api == "JoinGroup") {
			isLate[f.Exchange] = true
		}
		if isLate[f.Exchange] {
			frames[i].Time = f.Time.Add(pause)
		}
	}
	slices.SortStableFunc(frames, func(a, b recorded.Frame) int { return a.Time.Compare(b.Time) })
	return frames
}

func senderOf(c *message.Codec, f recorded.Frame) (client, api string) {
	request := &tape.Tape{}
	api = c.ReadRequest(request, f.Request, message.Frame, nil).Schema.APIName()
	return *message.ReadHeader(request).ClientID, api
}
