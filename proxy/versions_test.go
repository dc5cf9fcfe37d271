package proxy

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

func encode(t *testing.T, key int, version int16, kind schema.Type, json string) []byte {
	t.Helper()
	spec, err := message.New(catalog.Builtin(), "").APISpec(key, version, kind)
	if err != nil {
		t.Fatal(err)
	}
	b, err := spec.Encode(nil, []byte(json), message.Frame, message.Header{CorrelationID: 7})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// pass writes bytes to one end of a connection, and returns as many from the other.
func pass(t *testing.T, from, to net.Conn, b []byte) []byte {
	t.Helper()
	from.Write(b)
	got := make([]byte, len(b))
	if _, err := io.ReadFull(to, got); err != nil {
		t.Fatal(err)
	}
	return got
}

func TestVersionsWithUnknownAddressesAreNotOffered(t *testing.T) {
	const offer = `{"apiKeys":[{"apiKey":3,"maxVersion":%d},{"apiKey":12,"maxVersion":99},{"apiKey":10,"minVersion":98,"maxVersion":99},{"apiKey":999,"maxVersion":9}]}`
	metadata, _ := catalog.Builtin().API(3)
	newest := metadata.Response.Versions().Hi
	for _, keep := range []bool{false, true} {
		notices := make(chan string, 10)
		client, broker, _ := through(t, Options{KeepAddresses: keep, Notice: func(text string) { notices <- text }})
		for _, version := range []int16{0, 3} {
			pass(t, client, broker, encode(t, apiVersionsKey, version, schema.Request, `{}`))
			want := encode(t, apiVersionsKey, version, schema.Response, fmt.Sprintf(offer, newest+1))
			got := pass(t, broker, client, want)
			if !keep {
				want = encode(t, apiVersionsKey, version, schema.Response, fmt.Sprintf(offer, newest))
			}
			if !bytes.Equal(got, want) {
				t.Errorf("keep %t, v%d: got %x, want %x", keep, version, got, want)
			}
		}
		pass(t, client, broker, []byte("\x00\x00\x00\x0a\x00\x0a\x00\x63\x00\x00\x00\x08\xff\xff")) // FindCoordinator v99
		var got []string
		for len(notices) > 0 {
			got = append(got, <-notices)
		}
		if keep && len(got) > 0 || !keep && (len(got) != 2 || !strings.Contains(got[0], "offers Metadata up to") || !strings.Contains(got[1], "FindCoordinator v99")) {
			t.Errorf("keep %t: notices %q", keep, got)
		}
	}
}

func TestAnyEntryOfABootstrapListSuffices(t *testing.T) {
	var brokers [2]net.Listener
	for i := range brokers {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		brokers[i] = l
	}
	p := New(message.New(catalog.Builtin(), ""), Options{Listen: "127.0.0.1:0"})
	defer p.Close()
	addr, err := p.OpenAny([]string{brokers[0].Addr().String(), brokers[1].Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	if own, err := p.Open(brokers[0].Addr().String()); err != nil || own.String() == addr.String() {
		t.Errorf("the first broker has the listener %v, %v", own, err)
	}
	for _, l := range brokers { // each ends after its turn
		client, err := net.Dial("tcp", addr.String())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		broker, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer broker.Close()
		if got := pass(t, client, broker, []byte("hello")); string(got) != "hello" {
			t.Errorf("got %q", got)
		}
		l.Close()
	}
}
