package state

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/expr-lang/expr"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

// State is what rules ask.
type State struct {
	Cluster *model.Cluster
	Book    *guarantees.Book
	Times   *timing.Account
	Packets []pcap.Packet
	Given   []string
	Added   model.Added // by the last exchange
}

// sink passes traffic to a State.
type sink struct {
	*State
	weight int64
}

func (sink) Needs() traffic.Need {
	return traffic.Bodies | traffic.Messages | traffic.Connections | traffic.Transport
}

func (s sink) Add(e *traffic.Event) error {
	e.Weight = s.weight
	s.Added = s.Cluster.Add(e)
	s.Book.Add(e, s.Added)
	s.Times.Add(e, timing.SenderOf(e, s.Added))
	return nil
}

func (s sink) Ended(c *capture.Conn) {
	s.Cluster.Ended(c)
	s.Book.Ended(c)
	s.Times.Ended(c)
}

func (s sink) Refused(a capture.Attempt)    { s.Cluster.Refused(a) }
func (s sink) Observed(v *capture.Interval) { s.Times.Observed(v) }
func (sink) Close(*traffic.Summary) error   { return nil }

// Play returns the packets of the statements of a scene.
func Play(t *testing.T, codec *message.Codec, statements string) []pcap.Packet {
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

// Names returns what the expressions about a state can use.
type Names func(*testing.T, State) map[string]any

// Run runs the tests in the files of a folder.
func Run(t *testing.T, codec *message.Codec, dir string, names Names) {
	files, _ := filepath.Glob(filepath.Join(dir, "*.txt")) // the pattern is valid
	if len(files) == 0 {
		t.Fatal("there are no files")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(filepath.Base(file), func(t *testing.T) {
			number := 0
			for _, test := range strings.Split("\n"+string(text), "\ntest ") {
				title, body, _ := strings.Cut(test, "\n")
				if number > 0 {
					t.Run(title, func(t *testing.T) { run(t, codec, names, body, file, number) })
				}
				number += strings.Count(test, "\n") + 1
			}
		})
	}
}

// script is the statements of a test up to a line.
type script struct {
	statements string
	given      []string
	cuts       map[int]int // bytes by the index of the packet
	options    map[string]int
}

func (s script) clone() script {
	s.cuts, s.options = maps.Clone(s.cuts), maps.Clone(s.options)
	return s
}

var questionLine = regexp.MustCompile(`(?m)^\s*\? `)

// run runs the statements after a line of a file.
func run(t *testing.T, codec *message.Codec, names Names, body, file string, number int) {
	s := script{cuts: map[int]int{}, options: map[string]int{"model": model.DefaultMemory, "book": guarantees.DefaultMemory, "weight": 1}}
	fork := s.clone()
	var known map[string]any // nil after a statement
	for line := range strings.Lines(body) {
		number++
		keyword, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		what, text, _ := strings.Cut(rest, " ")
		n, _ := strconv.Atoi(text) // only some statements have a number
		switch keyword {
		case "?":
			if known == nil {
				known = names(t, s.state(t, codec))
			}
			Check(t, known, rest, fmt.Sprint(file, ":", number))
			continue
		case "either":
			fork = s.clone()
		case "or":
			s = fork.clone()
		case "asked", "partial", "oneway":
			s.options[keyword] = 1
		case "given":
			s.given = append(slices.Clip(s.given), rest)
		case "set":
			s.options[what] = n
		case "cut":
			s.cuts[lastMessage(Play(t, codec, s.statements), what == "response")] = n
		default:
			s.statements += line
		}
		known = nil
	}
	if !questionLine.MatchString(body) {
		t.Errorf("%s:%d: the test has no line that begins with ?", file, number)
	}
}

func (s script) state(t *testing.T, codec *message.Codec) State {
	packets := Play(t, codec, s.statements)
	for i, n := range s.cuts {
		packets[i].Data = packets[i].Data[:len(packets[i].Data)-n]
	}
	if s.options["oneway"] != 0 {
		packets = slices.DeleteFunc(packets, func(p pcap.Packet) bool { return segment(&p).Src.Port() == brokerPort })
	}
	c := model.New(codec)
	all := State{Cluster: c, Book: guarantees.New(codec, c), Times: timing.New(c), Packets: packets, Given: s.given}
	c.Asked, c.Memory = s.options["asked"] != 0, s.options["model"]
	all.Book.Partial, all.Book.Memory = s.options["partial"] != 0, s.options["book"]
	feed.Packets(t, codec, packets, sink{&all, int64(s.options["weight"])})
	return all
}

const brokerPort = 9092

func segment(p *pcap.Packet) (s pcap.Segment) {
	new(pcap.Decoder).Decode(p, &s) // scenes have only TCP
	return s
}

// lastMessage returns the index of the last packet with data from a broker or from a client.
func lastMessage(packets []pcap.Packet, fromBroker bool) int {
	for i := range slices.Backward(packets) {
		if s := segment(&packets[i]); s.Len > 0 && (s.Src.Port() == brokerPort) == fromBroker {
			return i
		}
	}
	return -1
}

// Check checks what follows the ? of a statement at a place.
func Check(t *testing.T, names map[string]any, question, place string) {
	source, want, _ := strings.Cut(question, " => ")
	value, err := expr.Eval("["+source+"]", names)
	if err != nil {
		t.Errorf("%s: %v", place, err)
	} else if got := show(value); got != "["+want+"]" {
		t.Errorf("%s: %s is %s, want [%s]", place, source, got, want)
	}
}

// At returns the time some seconds after the start of the traffic.
func At(seconds int) time.Time { return synth.Start.Add(time.Duration(seconds) * time.Second) }

// Last returns the last value for which a condition holds, or nil.
func Last[T any](all []*T, holds func(*T) bool) *T {
	for _, v := range slices.Backward(all) {
		if holds(v) {
			return v
		}
	}
	return nil
}

// show returns the text of a value.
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
