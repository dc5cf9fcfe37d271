package rules_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/savefile"
)

// redacted returns the packets that kscope redact makes of others.
func redacted(t *testing.T, packets []pcap.Packet) (all []pcap.Packet) {
	name := filepath.Join(t.TempDir(), "out.pcapng")
	out, err := savefile.Create(name, codec, savefile.Options{Blank: true})
	if err != nil {
		t.Fatal(err)
	}
	feed.Packets(t, codec, packets, out)
	data, _ := os.ReadFile(name)
	r, err := pcap.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	for p := (pcap.Packet{}); r.Next(&p) == nil; {
		p.Data = bytes.Clone(p.Data)
		all = append(all, p)
	}
	return all
}

// busy plays healthy traffic with lists, keys, several batches in a request, requests that share a
// packet, and members that come and go.
func busy(s *scene) {
	s.cluster([]int{1, 2}, led(1, 0, "1,2", "1,2"), led(1, 0, "1,2", "2,1"))
	other := s.other("other", brokerAddr)
	s.repeat(12, time.Millisecond, func(i int) {
		batch := func(key string) string { return batchOf(fmt.Sprintf(idempotent, i), fmt.Sprintf("%s%d={}", key, i)) }
		s.write(0, i, 0, batch("a"))
		other.Call("Produce", 9, fmt.Sprintf(`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"index":1,"records":[%s]}]}]}`, batch("b")),
			fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"index":1,"baseOffset":%d}]}]}`, i))
	})
	s.Request("Metadata", 9, `{"topics":[]}`)
	s.Request("Metadata", 9, `{"topics":[]}`)
	joinLast(s.r)
	s.Respond(`{}`)
	s.Respond(`{}`)
	var members []*scene
	s.repeat(6, time.Second, func(i int) {
		members = append(members, s.other(strings.Repeat("m", 1+4*i), brokerAddr))
		for j, m := range members[max(i-2, 0):] {
			m.enter(i+1, j == min(i, 2), fmt.Sprint(j))
			m.beat(0)
		}
		if i >= 2 {
			members[i-2].leave()
		}
	})
}

// joinLast puts the last two messages, each of which has an acknowledgment, into one packet.
func joinLast(r *synth.Recorder) {
	last := r.Packets[len(r.Packets)-4:]
	var tail []byte
	synth.Change(last[2:3], func(s *pcap.Segment) { tail = bytes.Clone(s.Payload) })
	joined := synth.Change(last[:1], func(s *pcap.Segment) { s.Payload, s.Len = slices.Concat(s.Payload, tail), s.Len+len(tail) })
	r.Packets = append(r.Packets[:len(r.Packets)-4], joined[0], last[3])
}

// TestPartialCapturesAddNoProblems truncates the packets of traffic without problems, and redacts it.
func TestPartialCapturesAddNoProblems(t *testing.T) {
	const headers = 54
	compare := func(t *testing.T, whole []pcap.Packet, lengths []int) {
		known := findingsIn(t, whole)
		for i, n := range append(lengths, 1<<16) {
			variants := map[string][]pcap.Packet{"cut": synth.Snap(whole, headers+n)}
			if i%3 == 0 || n == 1<<16 {
				variants["cut and redacted"] = redacted(t, variants["cut"])
			}
			for how, packets := range variants {
				for _, f := range findingsIn(t, packets) {
					isKnown := func(k finding.Row) bool { return k.Rule == f.Rule && k.Severity >= f.Severity }
					if f.Severity > finding.Notice && !slices.ContainsFunc(known, isKnown) {
						t.Errorf("%s after %d bytes: %s: %s", how, n, f.Rule, f.Text)
					}
				}
			}
		}
	}
	var every []int
	for n := range 200 {
		every = append(every, n)
	}
	t.Run("busy", func(t *testing.T) {
		s := newScene(t)
		busy(s)
		compare(t, s.r.Packets, testsize.Sample(every, 7))
	})
	random := rand.New(rand.NewPCG(1, 2))
	for i, rule := range report.Descriptions() {
		if hasScenes(rule) {
			lengths := []int{14 + random.IntN(40), 54 + random.IntN(100)}
			if !testsize.Takes(i, 4) {
				continue
			}
			t.Run(rule.Name, func(t *testing.T) {
				packets, _ := trafficOf(t, rule.Name, false)
				compare(t, packets, lengths)
			})
		}
	}
}

// TestTruncatedMetadataShowsMissingBrokers cuts the responses inside their topics, and inside their brokers.
func TestTruncatedMetadataShowsMissingBrokers(t *testing.T) {
	s, partition := newScene(t), []string{led(1, 0, "1", "1")}
	s.cluster([]int{1, 2}, slices.Repeat(partition, 20)...)
	s.repeat(10, time.Second, func(int) { s.cluster([]int{1}, slices.Repeat(partition, 20)...) })
	for length, want := range map[int]bool{256: true, 80: false} {
		if got := outline(findingsIn(t, synth.Snap(s.r.Packets, length))); strings.Contains(got, "node-down") != want {
			t.Errorf("%d bytes: %q", length, got)
		}
	}
}

// TestMalformed checks that a message that does not decode is reported everywhere, and that the
// asterisks in its redacted copy are not read as values.
func TestMalformed(t *testing.T) {
	s := newScene(t)
	s.read(0, 3, 3)
	s.spoil()
	s.read(3, 0, 3)
	for _, packets := range [][]pcap.Packet{s.r.Packets, redacted(t, s.r.Packets)} {
		var results []string
		r := report.New(codec, "4.4")
		summary := feed.Packets(t, codec, packets, r, traffic.Func{Need: traffic.Bodies, Do: func(e *traffic.Event) {
			results = append(results, e.Result())
		}})
		if want := []string{row.MalformedResponse, "waited for data"}; !slices.Equal(results, want) {
			t.Errorf("results %q, want %q", results, want)
		}
		if got := outline(r.Incidents().Rows()); got != "error malformed-response" {
			t.Errorf("findings %q", got)
		}
		if gaps := summary.Omitted().Gaps(); len(gaps) != 1 || !strings.HasPrefix(gaps[0], "1 message is malformed") {
			t.Errorf("gaps %q", gaps)
		}
	}
}

// spoil makes the last message malformed: it ends inside the count of its tagged fields.
func (s *scene) spoil() {
	last := s.r.Packets[len(s.r.Packets)-2].Data // the last one is an acknowledgment
	last[len(last)-1] = 0xff
}

// TestBrokenFrames has responses that never become a frame. The same bytes prove nothing after a gap.
func TestBrokenFrames(t *testing.T) {
	for _, test := range []struct {
		response, result, findings string
		snap                       int
	}{
		{"HTTP/1.1 400 Bad Request\r\n", "malformed response; lost: closed by the broker after 40 µs", "error malformed-response", 1000},
		{"HTTP/1.1 400 Bad Request\r\n", "lost: closed by the broker after 40 µs", "notice unanswered", 54 + 40},
		{"\x00\x00\x01\x00\x00\x00\x00\x02", "lost: closed by the broker after 40 µs, inside a response", "notice unanswered", 1000},
	} {
		s := newScene(t)
		s.Call("ApiVersions", 0, `{}`, `{}`)
		if test.snap < 1000 {
			s.single(3)
		}
		s.Request("Metadata", 9, `{"topics":[]}`)
		s.Send(synth.Broker, []byte(test.response))
		s.hangUp()
		result, r := "", report.New(codec, "4.4")
		last := traffic.Func{Need: traffic.Bodies, Do: func(e *traffic.Event) { result = e.Result() }}
		feed.Packets(t, codec, synth.Snap(s.r.Packets, test.snap), r, last)
		if got := outline(r.Incidents().Rows()); result != test.result || got != test.findings {
			t.Errorf("%q: %q and %q, want %q and %q", test.response, result, got, test.result, test.findings)
		}
	}
}

func TestShortPacketsHideHowABrokerStopped(t *testing.T) {
	const script = `partition orders/1 leader=2 replicas=2
app produce orders/0
app produce orders/1
app@2 close by=broker
repeat 5 every 1s
app@2 connect refused
`
	for _, test := range []struct {
		work string
		snap int
		want finding.Severity
	}{{"app produce orders/0", 128, finding.Notice}, {"app produce orders/0", 1 << 16, finding.Error}, {"", 128, finding.Error}} {
		found := findingsIn(t, synth.Snap(state.Play(t, codec, script+test.work+"\nend"), test.snap))
		if len(found) == 0 || found[0].Rule != "node-down" || found[0].Severity != test.want {
			t.Errorf("%+v: the findings are %v", test, found)
		}
	}
}
