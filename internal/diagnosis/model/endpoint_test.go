package model_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/capture/tls"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// decrypted gives each connection of a scene a name of TLS.
type decrypted struct {
	sink
	names []string
}

func (s decrypted) Add(e *traffic.Event) error {
	event, x, conn := *e, *e.Exchange, *e.Exchange.Conn
	event.Exchange, x.Conn, conn.TLS = &x, &conn, &tls.Facts{ServerName: s.names[e.Conn-1]}
	event.Node = conn.TLS.ServerName + ":9092"
	return s.sink.Add(&event)
}

func TestSharedAddress(t *testing.T) {
	packets := play(t, `
		broker 1 advertised=a:9092
		broker 2 advertised=b:9092
		brokers 1,2
		app metadata
		app+b metadata
		app metadata
		app+b metadata`)
	for names, want := range map[string]string{
		"a b":         "a:9092=1 b:9092=2 shared",
		"b a":         "a:9092=1 b:9092=2 shared",
		"bootstrap b": "b:9092=2",
		"a a":         "a:9092=1",
	} {
		c := model.New(codec)
		feed.Packets(t, codec, packets, decrypted{sink{c}, strings.Fields(names)})
		var got []string
		for _, e := range c.Endpoints() {
			if n := c.NodeAt(e); n != nil {
				got = append(got, fmt.Sprint(e.Name, "=", n.ID))
			} else if e.Shared {
				got = append(got, "shared")
			}
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", names, got, want)
		}
	}
}
