package model_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/model"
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
	return state.Play(t, codec, statements)
}

func ingest(t *testing.T, c *model.Cluster, packets []pcap.Packet) *model.Cluster {
	t.Helper()
	feed.Packets(t, codec, packets, sink{c})
	return c
}

// TestStates runs the files in testdata; package state describes the format.
func TestStates(t *testing.T) { state.Run(t, codec, "testdata", names) }

func check(t *testing.T, c *model.Cluster, question string) {
	state.Check(t, names(t, state.State{Cluster: c}), question, t.Name())
}

// names returns what expressions can use. The short ones are about billing, orders/0 and broker 1.
func names(t *testing.T, s state.State) map[string]any {
	c := s.Cluster
	if !c.SharesOnlyZeros() {
		t.Error("a value that entries share has changed")
	}
	g, place := c.Group("billing"), model.Place{Topic: "orders"}
	var members []*model.Member
	if g != nil {
		members = slices.Concat(g.Former, g.Members())
	}
	return map[string]any{
		"c": c, "g": g, "t": c.Topic("orders"), "p": c.Partition(place), "q": &c.Quorum, "fs": c.Failures(),
		"u":    state.Last(c.Cursors(), func(u *model.Cursor) bool { return u.Partition.Place == place && u.Group == g }),
		"w":    state.Last(c.Writers(), func(w *model.Writer) bool { return w.Partition.Place == place }),
		"x":    state.Last(c.Transactions(), func(*model.Transaction) bool { return true }),
		"e":    state.Last(c.Endpoints(), func(e *model.Endpoint) bool { return e.Addr.String() == "10.0.0.9:9092" }),
		"app":  state.Last(c.Clients(), func(c *model.Client) bool { return c.ID == "app" }),
		"node": func(id int) *model.Node { return c.Node(int32(id)) },
		"member": func(name string) *model.Member {
			return state.Last(members, func(m *model.Member) bool { return m.Name() == name })
		},
		"roles": c.Roles(), "added": s.Added,
		"client": func(id string) *model.Client {
			return state.Last(c.Clients(), func(c *model.Client) bool { return c.ID == id })
		},
		"period": func(from, to int) model.Period { return model.Period{From: state.At(from), To: state.At(to)} },
		"until":  func(p *model.Partition) time.Time { return p.Held.Until() },
		"lag":    func(u *model.Cursor) string { return fmt.Sprint(u.Lag()) },
		"offset": func(u *model.Cursor) string { return fmt.Sprint(u.Offset()) },
		"unread": func(u *model.Cursor, offset int) int64 { return u.Unread(int64(offset)) },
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
