package client_test

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/message"
)

// startEndpoint starts a token endpoint whose certificate is in ca.pem. The path selects how it
// behaves, and the token is the secret that it has received.
func startEndpoint(t *testing.T) (url string) {
	var attempts atomic.Int32
	idp := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.ParseForm()
		_, secret, _ := r.BasicAuth()
		switch {
		case r.URL.Path == "/silent":
			<-r.Context().Done()
		case r.URL.Path == "/down", r.URL.Path == "/busy" && attempts.Add(1) < 3:
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			fmt.Fprintf(w, `{"access_token":%q}`, secret)
		}
	}))
	idp.Config.ErrorLog = log.New(io.Discard, "", 0)
	idp.StartTLS()
	t.Cleanup(idp.Close)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: idp.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return idp.URL
}

func TestSettingsOfTheTokenEndpoint(t *testing.T) {
	const (
		login = `sasl.jaas.config=M required clientId=id clientSecret="a+b" extension_trait="7"`
		java  = login + ` ssl.truststore.type=PEM ssl.truststore.location="ca.pem";` + "\n"
		kcat  = "sasl.oauthbearer.method=oidc\nsasl.oauthbearer.client.id=id\nsasl.oauthbearer.client.secret=a+b\nsasl.oauthbearer.extensions=trait=7\nhttps.ca.location=ca.pem"
	)
	url := startEndpoint(t)
	for name, test := range map[string]struct{ path, settings, token, want string }{
		"private authority": {"/", java, "a+b", ""},
		"librdkafka":        {"/", kcat, "a+b", ""},
		"unknown authority": {"/", login + ";", "", "option ssl.truststore.location inside the login module"},
		"encoded":           {"/", java + "sasl.oauthbearer.header.urlencode=true", "a%2Bb", ""},
		"retries":           {"/busy", java + "sasl.login.retry.backoff.ms=1\nsasl.login.retry.backoff.max.ms=600000", "a+b", ""},
		"retries end":       {"/down", java + "sasl.login.retry.backoff.max.ms=1", "", "503 Service Unavailable"},
		"read timeout":      {"/silent", java + "sasl.login.read.timeout.ms=1\nsasl.login.retry.backoff.ms=0", "", "timeout awaiting response headers"},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := javaconf.Parse("x", []byte("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url="+url+test.path+"\n"+test.settings))
			if err != nil {
				t.Fatal(err)
			}
			cfg, ignored, err := p.Evaluate()
			if err != nil || len(ignored) > 0 {
				t.Fatal(err, ignored)
			}
			node := &fakeNode{mechanisms: map[string]func() saslSide{"OAUTHBEARER": bearerSide(test.token)}}
			conn, err := client.Dial(t.Context(), message.New(catalog.Builtin(), ""), node.start(t), cfg)
			if err == nil {
				conn.Close()
			}
			if got := fmt.Sprint(err, client.Hint(err)); (err == nil) != (test.want == "") || !strings.Contains(got, test.want) {
				t.Errorf("got %s, want %q", got, test.want)
			}
		})
	}
}

func TestCredentialsHaveTheTimeout(t *testing.T) {
	node := &fakeNode{mechanisms: map[string]func() saslSide{"PLAIN": plainSide}}
	limited := false
	m := &client.Mechanism{Name: "PLAIN", Start: func(ctx context.Context, _ string) (client.TokenFunc, error) {
		_, limited = ctx.Deadline()
		return nil, io.EOF
	}}
	if _, err := client.Dial(t.Context(), message.New(catalog.Builtin(), ""), node.start(t), client.Config{SASL: m}); err == nil || !limited {
		t.Errorf("deadline %t, error %v", limited, err)
	}
}
