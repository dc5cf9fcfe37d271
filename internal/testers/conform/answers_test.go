package conform

import (
	"context"
	"encoding/binary"
	"net"
	"strings"
	"testing"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
)

// against runs checks against a fake broker.
func against(t *testing.T, o Options, rules ...fault.Rule) map[string]Result {
	t.Helper()
	_, all := summaryAgainst(t, o, rules...)
	return all
}

// summaryAgainst is like against, and also returns the summary.
func summaryAgainst(t *testing.T, o Options, rules ...fault.Rule) (Summary, map[string]Result) {
	t.Helper()
	node, err := mock.New(codec(), mock.Options{Rules: rules, Handler: broker.New(broker.Options{Topics: map[string]int{"orders": 2}})})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		node.Serve(ctx, l)
		close(done)
	}()
	defer func() {
		stop()
		<-done
	}()
	all := map[string]Result{}
	s, err := Run(t.Context(), codec(), l.Addr().String(), client.Config{}, o, func(r Result) { all[r.ID] = r })
	if err != nil {
		t.Fatal(err)
	}
	return s, all
}

// TestSurvey runs the checks of the survey against a fake broker without defects.
func TestSurvey(t *testing.T) {
	for _, write := range []bool{false, true} {
		all := against(t, Options{Only: []string{"answers"}, Write: write})
		for id, r := range all {
			if r.Verdict != OK {
				t.Error(id, r.Verdict, r.Words)
			}
		}
		if n := len(all["answers.tiling"].Cases); len(all) != countAnswers() || n < 100 {
			t.Errorf("%d checks, %d versions", len(all), n)
		}
	}
}

// groupsAt is the offset of the number of groups in a flexible ListGroups response: after
// size, header, throttle time and error code.
const groupsAt = 4 + 5 + 4 + 2

// mangled changes the bytes of flexible ListGroups responses.
func mangled(change func(frame []byte) []byte) fault.Rule {
	flexible := int16(3)
	return fault.Rule{API: "ListGroups", Answer: "defaults", Mangle: func(h message.RequestHead, frame []byte) []byte {
		if h.Version < flexible {
			return frame
		}
		frame = change(frame)
		binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
		return frame
	}}
}

// TestSurveyDefects runs the checks of the survey against brokers with one defect. Only
// the check of that defect may fail.
func TestSurveyDefects(t *testing.T) {
	for id, c := range testsize.SampleMap(map[string]struct {
		rule  fault.Rule
		finds string
		also  string // another check that the defect must fail
	}{
		"answers.come":        {fault.Rule{API: "ListGroups", Disconnect: "before"}, "versions: ListGroups 0-5: the connection was closed", ""},
		"answers.correlation": {fault.Rule{API: "ListGroups", CorrelationID: new(int32(77))}, "ListGroups 0-5: ResponseHeader.correlation_id: expected 1, found 77", "answers.order"},
		"answers.header":      {fault.Rule{API: "ListGroups", HeaderVersion: new(int16(0))}, "ListGroups 3-5: ResponseHeader.tagged_fields: expected a count", ""},
		"answers.tiling":      {fault.Rule{API: "ListGroups", Trailing: []byte{1, 2}}, "ListGroups 0-5: expected the end of the response, found 2 bytes more", ""},
		"answers.nulls":       {mangled(func(b []byte) []byte { b[groupsAt] = 0; return b }), "ListGroups 3-5: Groups: expected", ""},
		"answers.tags": {fault.Rule{API: "ListGroups", Set: map[string]any{"_taggedFields": []any{map[string]any{"tag": 1009, "data": ""}, map[string]any{"tag": 1007, "data": ""}}}},
			"tag 1007 follows tag 1009, but tags must ascend", ""},
		"answers.canonical": {mangled(func(b []byte) []byte { return append(b[:groupsAt:groupsAt], 0x81, 0, 0) }), "varint of 2 bytes where 1 would do", ""},
		"answers.errors":    {fault.Rule{API: "ListGroups", Set: map[string]any{"errorCode": 999}}, "ListGroups 0-5: ErrorCode: expected an error code of Kafka, found 999", ""},
		"answers.throttle":  {fault.Rule{API: "ListGroups", Set: map[string]any{"throttleTimeMs": -1}}, "ListGroups 1-5: ThrottleTimeMs: expected a time of 0 or more, found -1", ""},
		"answers.requested": {fault.Rule{API: "DescribeProducers", Set: map[string]any{"topics": []any{map[string]any{"name": "other"}}}},
			`Topics[0].Name: expected a topic of the request, found topic "other"`, "answers.complete"},
		"answers.complete": {fault.Rule{API: "DescribeGroups", Answer: "defaults"}, `Groups: expected a result for group "kscope-conform"`, ""},
		"answers.nodes": {fault.Rule{API: "DescribeCluster", Set: map[string]any{"brokers": []any{map[string]any{"brokerId": 0, "host": "behind-the-proxy", "port": 9092}}}},
			`DescribeCluster 0-2: Brokers[0].Host: expected "127.0.0.1:`, ""},
		"answers.order": {fault.Rule{API: "ListGroups", Mangle: func(h message.RequestHead, b []byte) []byte {
			if h.CorrelationID > 1 { // only in the second round, which sends all requests together
				b[7]++
			}
			return b
		}}, "correlation_id", ""},
	}, 3) {
		t.Run(id, func(t *testing.T) {
			t.Parallel()
			for other, r := range against(t, Options{Only: []string{"answers"}}, c.rule) {
				switch {
				case other == id:
					if r.Verdict != Failed || !strings.Contains(r.Words, c.finds) {
						t.Errorf("%s %q, want a failure with %q", r.Verdict, r.Words, c.finds)
					}
				case r.Verdict != OK && other != c.also:
					t.Errorf("%s: %s %q", other, r.Verdict, r.Words)
				}
			}
		})
	}
}
