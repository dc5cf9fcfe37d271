package exchange_test

import (
	"bytes"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/message"
)

func TestRedactHidesCredentialsInURLs(t *testing.T) {
	text := func(s string) string { return string([]byte{0, byte(len(s))}) + s }
	frameWith := func(url string) []byte {
		const header = "\x00\x21\x00\x00\x00\x00\x00\x01\xff\xff" // AlterConfigs v0
		const one = "\x00\x00\x00\x01"
		payload := header + one + "\x04" + text("1") + one + text("sasl.oauthbearer.jwks.endpoint.url") + text(url) + "\x00"
		return append([]byte{0, 0, 0, byte(len(payload))}, payload...)
	}
	c := message.New(catalog.Builtin(), "")
	for url, want := range map[string]string{
		"https://idp/jwks":            "https://idp/jwks",
		"https://u:pw@idp/jwks?key=k": "https://****@idp/jwks?*****",
	} {
		var got []byte
		p := exchange.NewPairer(c, "", func(x *exchange.Exchange) { got = bytes.Clone(x.Redact(c).Request.Frame) })
		p.Request(exchange.Message{Frame: frameWith(url)})
		p.Close()
		if !bytes.Equal(got, frameWith(want)) {
			t.Errorf("%s: got %q", url, got)
		}
	}
	if !c.Catalog.IsSecretOfConnector("source.servers", []byte("https://u:pw@db")) {
		t.Error("the URL of a connector is not secret")
	}
}
