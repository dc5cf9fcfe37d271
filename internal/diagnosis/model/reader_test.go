package model_test

import (
	"net/netip"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

func TestReaderOfTheLastFetch(t *testing.T) {
	for statements, want := range map[string]model.Reader{
		"app fetch orders/0=2":                             {From: 2},
		"app fetch orders/0=2 replica=2":                   {Replica: true},
		"app call BrokerHeartbeat@0\napp fetch orders/0=2": {Replica: true},
	} {
		c := model.New(codec)
		var got model.Reader
		add := func(e *traffic.Event) {
			added := c.Add(e)
			got = added.Reader(model.Place{Topic: "orders"})
			other := *e
			if !added.Is(e) || added.Is(&other) {
				t.Error("only the event itself is the last one")
			}
			e.Number++
			if added.Is(e) {
				t.Error("an event that is used again is not the last one")
			}
			e.Number--
		}
		feed.Packets(t, codec, play(t, statements), traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: add})
		if got != want {
			t.Errorf("%s: %+v, want %+v", statements, got, want)
		}
	}
}

func TestAddressesOfAnEndpoint(t *testing.T) {
	for _, test := range []struct {
		name, addr string
		want       bool
	}{
		{"", "10.0.0.9:9092", true},
		{"", "10.0.0.8:9092", false},
		{"", "kafka:9092", true},
		{"", "kafka:9093", false},
		{"kafka:19092", "kafka:19092", true},
		{"kafka:9092", "other:9092", false},
	} {
		e := model.Endpoint{Addr: netip.MustParseAddrPort("10.0.0.9:9092"), Name: test.name}
		if got := e.Matches(test.addr); got != test.want {
			t.Errorf("%q as %q: %v", test.name, test.addr, got)
		}
	}
	addr := netip.MustParseAddrPort("10.0.0.9:9092")
	for _, e := range []model.Endpoint{{Addr: addr, Shared: true}, {Addr: addr, Name: "a:9092", Routed: true}} {
		if e.Matches(addr.String()) {
			t.Errorf("the address of a router is that of a broker: %+v", e)
		}
	}
}
