package model_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

func each(t *testing.T, statements string, do func(*traffic.Event)) {
	t.Helper()
	feed.Packets(t, codec, scene.Record(t, codec, statements).Packets, traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: do})
}

func TestRouter(t *testing.T) {
	const two = "brokers 1\na@1 metadata cluster=a\nbrokers 2\nb@2 metadata cluster=b\n"
	for _, test := range []struct {
		name, statements string
		want             string // the ids, the cluster of broker 3, whether that is sure, and Guessed
	}{
		{"an unknown address", two, "[a b] 0 false false"},
		{"an advertised one", two + "brokers 2,3\nb@2 metadata cluster=b", "[a b] 1 true false"},
		{"work of a known client", two + "b@3 produce orders/0", "[a b] 1 true false"},
		{"a request of a known node", two + "b@3 call BrokerHeartbeat@0", "[a b] 1 true false"},
		{"a greeting can be for another cluster", two + "b@3 versions\nb@3 call DescribeAcls@2", "[a b] 0 false false"},
		{"a guess", two + "c@3 produce orders/0", "[a b] 0 false true"},
		{"a guess with one cluster", "c@3 produce orders/0", "[] 0 false false"},
		{"a guess that is confirmed", two + "c@3 produce orders/0\nbrokers 1,3\na@1 metadata cluster=a", "[a b] 0 true true"},
		{"a guess that another cluster advertises", two + "c@3 produce orders/0\nbrokers 2,3\nb@2 metadata cluster=b", "[a b] 0 false true"},
		{"no second cluster after a guess", "c@3 produce orders/0\n" + two, "[a] 0 false false"},
		{"too many", "repeat 9\nbrokers {{11 + i}}\na@{{11 + i}} metadata cluster=c{{i}}\nend", "[c0 c1 c2 c3 c4 c5 c6 c7] 0 false false"},
	} {
		r, addr := model.NewRouter(), netip.MustParseAddrPort("10.0.0.11:9092")
		each(t, test.statements, func(e *traffic.Event) { r.Route(e) })
		if got := fmt.Sprint(r.IDs, r.At(addr), r.IsSure(addr), r.Guessed); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}

// TestCede gives the requests for the metadata of all topics to another cluster.
func TestCede(t *testing.T) {
	for statements, want := range map[string]string{
		"":             "[] 0",
		"app versions": "[] 0",
		"app versions\napp+b versions\napp@1 metadata all\napp+b versions": "[app] 1",
		"app metadata":                "[app] 0",
		"app heartbeat":               "[app] 1",
		"app produce orders/0 acks=0": "[app] 0",
	} {
		if !strings.Contains(statements, "all") {
			statements += "\napp metadata all"
		}
		c := model.New(codec)
		each(t, statements, func(e *traffic.Event) {
			if e.API == "Metadata" && e.Body(false).Get("Topics").IsNull() {
				c.Cede(e, model.New(codec))
			} else {
				c.Add(e)
			}
		})
		t.Run("", func(t *testing.T) { check(t, c, "map(c.Clients(), .ID), len(c.Endpoints()) => "+want) })
	}
}
