package model_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/expr-lang/expr"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/testkit/scene"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// sink passes traffic to a model.
type sink struct{ *model.Cluster }

func (sink) Needs() traffic.Need          { return traffic.Bodies | traffic.Messages | traffic.Connections }
func (sink) Close(*traffic.Summary) error { return nil }
func (s sink) Refused(a capture.Attempt)  { s.Cluster.Refused(a) }

func (s sink) Add(e *traffic.Event) error {
	s.Cluster.Add(e)
	return nil
}

// play returns the packets of the statements of a scene.
func play(t *testing.T, statements string) []pcap.Packet {
	t.Helper()
	cases, err := scene.Parse("scene", "scene test\n"+statements+"\ncase")
	if err != nil {
		t.Fatal(err)
	}
	played, err := cases[0].Play(codec, false)
	if err != nil {
		t.Fatal(err)
	}
	return played.Packets
}

func feed(t *testing.T, c *model.Cluster, packets []pcap.Packet) *model.Cluster {
	t.Helper()
	(&synth.Recorder{Packets: packets}).Run(t, codec, sink{c})
	return c
}

// TestStates runs the files in testdata. Each "test TITLE" is followed by the statements of package scene,
// and by these:
//
//	? EXPRESSION => TEXT      the model of the traffic so far has this value; see names and show
//	cut request|response N    the capture lacks the last N bytes of the last such message
//	asked                     the model is that of doctor
func TestStates(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("there are no files")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, test := range strings.Split("\n"+string(text), "\ntest ")[1:] {
			title, body, _ := strings.Cut(test, "\n")
			t.Run(filepath.Base(file)+"/"+title, func(t *testing.T) { run(t, body) })
		}
	}
}

func run(t *testing.T, body string) {
	var statements string
	var c *model.Cluster // nil after a statement
	asked, cuts := false, map[int]int{}
	for line := range strings.Lines(body) {
		keyword, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch keyword {
		case "asked":
			asked = true
		case "cut":
			side, bytes, _ := strings.Cut(rest, " ")
			cuts[lastMessage(play(t, statements), side == "response")], _ = strconv.Atoi(bytes)
			c = nil
		case "?":
			if c == nil {
				packets := play(t, statements)
				for i, n := range cuts {
					packets[i].Data = packets[i].Data[:len(packets[i].Data)-n]
				}
				c = model.New(codec)
				c.Asked = asked
				feed(t, c, packets)
			}
			check(t, c, rest)
		default:
			statements, c = statements+line, nil
		}
	}
}

// lastMessage returns the index of the last packet with data from a broker or from a client.
func lastMessage(packets []pcap.Packet, fromBroker bool) int {
	var d pcap.Decoder
	for i := range slices.Backward(packets) {
		var s pcap.Segment
		if d.Decode(&packets[i], &s) && s.Len > 0 && (s.Src.Port() == 9092) == fromBroker {
			return i
		}
	}
	return -1
}

func check(t *testing.T, c *model.Cluster, question string) {
	t.Helper()
	source, want, _ := strings.Cut(question, " => ")
	value, err := expr.Eval("["+source+"]", names(c))
	if err != nil {
		t.Errorf("%s: %v", source, err)
	} else if got := show(value); got != "["+want+"]" {
		t.Errorf("%s is %s, want [%s]", source, got, want)
	}
	if !c.SharesOnlyZeros() {
		t.Error("a value that entries share has changed")
	}
}

// names returns what expressions can use. The short ones are about billing, orders/0 and broker 1.
func names(c *model.Cluster) map[string]any {
	g, place := c.Group("billing"), model.Place{Topic: "orders"}
	var members []*model.Member
	if g != nil {
		members = slices.Concat(g.Former, g.Members())
	}
	return map[string]any{
		"c": c, "g": g, "t": c.Topic("orders"), "p": c.Partition(place), "q": &c.Quorum, "fs": c.Failures(),
		"u":    last(c.Cursors(), func(u *model.Cursor) bool { return u.Partition.Place == place && u.Group == g }),
		"w":    last(c.Writers(), func(w *model.Writer) bool { return w.Partition.Place == place }),
		"x":    last(c.Transactions(), func(*model.Transaction) bool { return true }),
		"e":    last(c.Endpoints(), func(e *model.Endpoint) bool { return e.Addr.String() == "10.0.0.9:9092" }),
		"app":  last(c.Clients(), func(c *model.Client) bool { return c.ID == "app" }),
		"node": func(id int) *model.Node { return c.Node(int32(id)) },
		"member": func(name string) *model.Member {
			return last(members, func(m *model.Member) bool { return m.Name() == name })
		},
		"until":  func(p *model.Partition) time.Time { return p.Held.Until() },
		"lag":    func(u *model.Cursor) string { return fmt.Sprint(u.Lag()) },
		"offset": func(u *model.Cursor) string { return fmt.Sprint(u.Offset()) },
		"writer": func(offset int) string {
			r, ok := c.Partition(place).WriterOf(int64(offset))
			return fmt.Sprint(r.From, r.To, ok)
		},
		"age": func(offset int) []any {
			d, exact := c.Partition(place).Age(int64(offset), c.Now)
			return []any{d, exact}
		},
	}
}

func last[T any](all []*T, holds func(*T) bool) *T {
	for _, v := range slices.Backward(all) {
		if holds(v) {
			return v
		}
	}
	return nil
}

// show returns the text of a value. Times count from the start of the scene, in tenths of a second.
func show(value any) string {
	switch v := value.(type) {
	case []any:
		var all []string
		for _, element := range v {
			all = append(all, show(element))
		}
		return "[" + strings.Join(all, " ") + "]"
	case time.Duration:
		return v.Round(time.Second / 10).String()
	case time.Time:
		if v.IsZero() {
			return "-"
		}
		return show(v.Sub(synth.Start))
	case model.Period:
		return show(v.From) + ".." + show(v.To)
	case model.ChangeKind:
		return strings.Fields("- joined left expired vanished replaced rejoined")[v]
	case model.Change:
		return v.Member.Name() + ":" + show(v.Kind)
	}
	return fmt.Sprint(value)
}
