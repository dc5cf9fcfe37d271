package row_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

// values returns a value of each exchange of one client.
func values[T any](t *testing.T, record func(*synth.Recorder, *synth.App), of func(*traffic.Event) T) (all []T) {
	c := message.New(catalog.Builtin(), "")
	r := &synth.Recorder{}
	record(r, r.App(t, c, "app", "10.0.0.5:50001", "10.0.0.9:9092"))
	feed.Packets(t, c, r.Packets, traffic.Func{Need: traffic.Bodies, Do: func(e *traffic.Event) { all = append(all, of(e)) }})
	return all
}

func TestLongPolls(t *testing.T) {
	type fetch struct {
		minBytes, offset, end, code int
		took                        time.Duration
		waited                      bool
	}
	const long = 300 * time.Millisecond
	for name, fetches := range map[string][]fetch{
		"old timestamps at the end": {{1, 0, 1, 0, time.Millisecond, false}, {1, 1, 2, 0, long, true}, {1, 2, 3, 0, long, true}},
		"a slow disk":               {{1, 0, 3, 0, long, false}, {1, 1, 3, 0, long, false}, {1, 2, 3, 0, long, false}},
		"records were ready":        {{1, 0, 1, 0, time.Millisecond, false}, {1, 1, 2, 0, time.Millisecond, false}},
		"fetch.min.bytes":           {{100_000, 0, 1, 0, long, true}},
		"an error":                  {{1, 0, 1, 6, time.Millisecond, false}},
	} {
		got := values(t, func(r *synth.Recorder, a *synth.App) {
			for _, f := range fetches {
				a.Request("Fetch", 12, fmt.Sprintf(`{"maxWaitMs":500,"minBytes":%d,"topics":[{"topic":"t","partitions":[{"fetchOffset":%d}]}]}`, f.minBytes, f.offset))
				r.Now = r.Now.Add(f.took)
				records := fmt.Sprintf(`[{"baseOffset":%d,"baseTimestamp":1000,"records":[{"value":"QQ=="}]}]`, f.offset)
				if f.code != 0 {
					records = "[]"
				}
				a.Respond(fmt.Sprintf(`{"responses":[{"topic":"t","partitions":[{"errorCode":%d,"highWatermark":%d,"records":%s}]}]}`, f.code, f.end, records))
			}
		}, func(e *traffic.Event) bool { return e.Wait != "" })
		for i, f := range fetches {
			if got[i] != f.waited {
				t.Errorf("%s: fetch %d waited: %v", name, i, got[i])
			}
		}
	}
}

func TestLatency(t *testing.T) {
	got := values(t, func(r *synth.Recorder, a *synth.App) {
		a.Request("Fetch", 12, `{"maxWaitMs":500}`)
		a.Request("ListOffsets", 7, `{}`)
		r.Now = r.Now.Add(500 * time.Millisecond)
		a.Respond(`{}`)
		r.Now = r.Now.Add(2 * time.Millisecond)
		a.Respond(`{"throttleTimeMs":3000}`)
		a.Request("ListOffsets", 7, `{}`)
		r.Now = r.Now.Add(3004 * time.Millisecond)
		a.Respond(`{}`)
	}, func(e *traffic.Event) time.Duration {
		if d, ok := e.Latency(); ok {
			return d.Round(time.Millisecond)
		}
		return -1
	})
	if want := []time.Duration{-1, 2 * time.Millisecond, 4 * time.Millisecond}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestAcquiredRecords(t *testing.T) {
	got := values(t, func(_ *synth.Recorder, a *synth.App) {
		a.Call("ShareFetch", 1, `{"groupId":"g"}`, `{"responses":[{"topicId":"AAAAAAAAAAAAAAAAAAAABQ","partitions":[{`+
			`"records":[{"records":[{"value":"QQ=="},{"value":"QQ=="},{"value":"QQ=="}]}],"acquiredRecords":[{"firstOffset":1,"lastOffset":1}]}]}]}`)
	}, func(e *traffic.Event) [2]int { return [2]int{e.Records, e.AllParts()[0].Records} })
	if got[0] != [2]int{1, 1} {
		t.Errorf("records of the row and the part: %v", got)
	}
}

func TestCutBatchHasNoRecords(t *testing.T) {
	batch := make([]byte, 100)
	batch[11], batch[16], batch[60] = 88, 2, 7 // the length, the magic byte and the number of records
	got := values(t, func(_ *synth.Recorder, a *synth.App) {
		for _, size := range []int{200, 170, 70} {
			records := base64.StdEncoding.EncodeToString(slices.Concat(batch, batch)[:size])
			a.Call("Fetch", 11, `{}`, `{"responses":[{"topic":"t","partitions":[{"records":"`+records+`"}]}]}`)
		}
	}, func(e *traffic.Event) int { return e.Records })
	if want := []int{14, 7, 0}; !slices.Equal(got, want) {
		t.Errorf("records = %v, want %v", got, want)
	}
}

func TestLostNamesWhoClosed(t *testing.T) {
	got := values(t, func(r *synth.Recorder, a *synth.App) {
		a.Request("Metadata", 9, `{}`)
		r.Now = r.Now.Add(2 * time.Second)
		a.Close()
	}, func(e *traffic.Event) string { return e.Result() })
	if want := "lost: closed by the client after 2.0 s"; got[0] != want {
		t.Errorf("%q, want %q", got, want)
	}
}
