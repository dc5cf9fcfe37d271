package scene_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/forest"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

func play(text string) (*scene.Capture, error) {
	cases, err := scene.Parse("test.txt", text)
	if err != nil {
		return nil, err
	}
	return cases[0].Play(codec, false)
}

// TestVerbs has the statements on the left, and the last exchange that they cause on the right.
func TestVerbs(t *testing.T) {
	for _, test := range [][2]string{
		{"app versions library=a/1 Fetch=4", "ApiVersions"},
		{"client app library=a/1; app login user=bob lifetime=1s", "SaslAuthenticate"},
		{"app login error=UNSUPPORTED_SASL_MECHANISM offered=", "SaslHandshake [UNSUPPORTED_SASL_MECHANISM]"},
		{"partition orders/0 leader=-1; app metadata orders=2 version=4", "Metadata [LEADER_NOT_AVAILABLE]"},
		{"app metadata all; app coordinator billing version=4 error=15", "FindCoordinator [COORDINATOR_NOT_AVAILABLE]"},
		{"app produce orders/0-2 refunds/0 n=3 codec=gzip header=a=b key=null", "Produce 12"},
		{"app produce orders/0 n=3; app produce orders/0 again; app fetch orders/0", "Fetch 6"},
		{"app init; app produce orders/0 n=3; app produce orders/0 again; app fetch orders/0 version=17", "Fetch 3"},
		{"app produce orders/0 n=3; app fetch orders/0 n=1", "Fetch 3"},
		{"write orders/0 n=9; app fetch orders/0 n=2; app fetch orders/0", "Fetch 7"},
		{"write orders/0 n=9; truncate orders/0=5; delete orders/0=1; app fetch orders/0", "Fetch 4"},
		{"write orders/0; recreate orders; app fetch orders/0", "Fetch"},
		{"app fetch orders/0 session; write orders/0; app fetch orders/0 session", "Fetch 1"},
		{"app init transaction=t; app add orders/0; app produce orders/0; app fetch orders/0 committed", "Fetch"},
		{"app init transaction=t; app produce orders/0; app txncommit orders/0; app endtxn abort; app fetch orders/0 committed", "Fetch 2"},
		{"write orders/0 n=4; app offsets orders/0 at=earliest; app committed orders/0=3 version=8; app fetch orders/0", "Fetch 1"},
		{"a join assigned=orders/0; b join leader; a heartbeat; a commit orders/0; a leave", "LeaveGroup"},
		{"a join protocol=consumer; a heartbeat assigned=orders/0; a leave", "ConsumerGroupHeartbeat"},
		{"a join later; a respond took=1s; a sync error=27", "SyncGroup [REBALANCE_IN_PROGRESS]"},
		{"a@2 vote candidate=1 epoch=2 pre; a lead; a resign", "EndQuorumEpoch"},
		{`a send Heartbeat@4 {"groupId": "g"}; a respond {"errorCode": 25}`, "Heartbeat [UNKNOWN_MEMBER_ID]"},
		{`a call Heartbeat@4 {} -> {"errorCode":{{20+5}}}; hidden; a metadata; end`, "Heartbeat [UNKNOWN_MEMBER_ID]"},
		{`repeat 3 as k; if k == 1; a produce {{seq("t%d/0", 0, k)}}; else; a keepalive; end; end; a exit`, "Produce 2"},
	} {
		c, err := play("scene\n" + strings.ReplaceAll(test[0], "; ", "\n") + "\ncase")
		if err != nil {
			t.Errorf("%s: %v", test[0], err)
			continue
		}
		last := ""
		feed.Packets(t, codec, c.Packets, traffic.Func{Need: traffic.Bodies, Do: func(e *traffic.Event) {
			last = e.API + e.Undecoded
			if len(e.Error) > 0 {
				last += fmt.Sprint(" ", []string(e.Error))
			}
			if e.Records > 0 {
				last += fmt.Sprint(" ", e.Records)
			}
		}})
		if last != test[1] {
			t.Errorf("%s: got %s, want %s", test[0], last, test[1])
		}
	}
}

func TestErrors(t *testing.T) {
	for _, test := range [][2]string{
		{"wait 1s", "test.txt:1: expected scene"},
		{"scene; wait 1s", "test.txt:1: the scene has no case"},
		{"scene; repeat 2; case", "test.txt:3: the block at test.txt:2 has no end"},
		{"scene; case unused=1", "test.txt:2: the scene does not use unused"},
		{"scene; case; why: x", "test.txt:3: expected a finding"},
		{"scene; case; crowd differs:", "test.txt:3: expected a colon and a reason"},
		{"scene; repeat 1; app fetch orders/0 m=1; end; case", "test.txt:3: unexpected m"},
		{"scene; app fly; case", "test.txt:2: expected a statement"},
		{"scene; if typo == 1; end; case", "test.txt:2: typo has no value"},
		{"scene; app heartbeat error=OOPS; case", "test.txt:2: error: there is no error OOPS"},
		{"scene; app respond; case", "test.txt:2: the connection has 0 open requests"},
		{`scene; app call Heartbeat@4 {"x":1}; case`, "test.txt:2: HeartbeatRequest v4"},
	} {
		_, err := play(strings.ReplaceAll(test[0], "; ", "\n"))
		if err == nil || !strings.HasPrefix(err.Error(), test[1]) {
			t.Errorf("%s: got %v, want %s", test[0], err, test[1])
		}
	}
}

func TestCheck(t *testing.T) {
	found := forest.Of([]finding.Finding{
		{Rule: "a", Severity: finding.Warning, Text: "It is late", Evidence: finding.Sentences("It took 5 s.")},
		{Rule: "b", Severity: finding.Notice},
	}...).Rows()
	for _, test := range [][3]string{
		{"a", "warning a: late; why: {{2+3}} s; not: early; effect of: none", ""},
		{"a", "", "test.txt:2: warning a is not expected"},
		{"b", "warning a", "test.txt:2: notice b is not expected"},
		{"a", "warning a; error a", "test.txt:4: error a is missing"},
		{"a", "warning a; not: 5 s", "test.txt:3: warning a does not match not: 5 s"},
	} {
		cases, err := scene.Parse("test.txt", "scene\ncase\n"+strings.ReplaceAll(test[1], "; ", "\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := append(cases[0].Check(test[0], found, false), "")[0]; got != test[2] {
			t.Errorf("%s: got %q, want %q", test[1], got, test[2])
		}
	}
}
