package registry

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/value"
)

// stored returns an enum whose only symbol shows which schema was used.
func stored(id int, subject, symbol string) sr.SubjectSchema {
	return sr.SubjectSchema{ID: id, Subject: subject, Version: 1, Schema: sr.Schema{Schema: `{"type":"enum","name":"E","symbols":["` + symbol + `"]}`}}
}

var contents = []sr.SubjectSchema{
	stored(1, "payments-value", "payment"), stored(1, ":.shop:orders-value", "order"), stored(1, ":.dev:events-shop.Paid", "event"),
	stored(2, ":.shop:refunds-value", "refund"),
	stored(3, ":.shop:carts-value", "cart"), stored(3, ":.dev:carts-value", "draft"),
	stored(4, "same-value", "same"), stored(4, ":.dev:same-value", "same"),
	stored(5, "inner", "outside"), stored(5, ":.shop:inner", "inside"),
	{ID: 6, Subject: ":.shop:outer-value", Schema: sr.Schema{Schema: `"E"`, References: []sr.SchemaReference{{Name: "E", Subject: "inner", Version: 1}}}},
	{ID: 7, Subject: "partly-value", Schema: sr.Schema{Type: sr.TypeProtobuf, Schema: `syntax = "proto3"; message M { int32 n = 1; }`,
		References: []sr.SchemaReference{{Name: "gone.proto", Subject: "gone", Version: 1}}}},
}

// byID searches as Confluent's registry does: for the subject in its context or, if it has none,
// in any, and then for any subject of the default context.
func byID(id, subject string) []sr.SubjectSchema {
	context, name := splitSubject(subject)
	for _, matches := range []func(c, n string) bool{
		func(c, n string) bool { return c == context && (n == name || name == "") },
		func(_, n string) bool { return context == defaultContext && n == name },
		func(c, _ string) bool { return context == defaultContext && c == context },
	} {
		isOther := func(s sr.SubjectSchema) bool { return fmt.Sprint(s.ID) != id || !matches(splitSubject(s.Subject)) }
		if found := slices.DeleteFunc(slices.Clone(contents), isOther); len(found) > 0 {
			return found
		}
	}
	return nil
}

// serveContents serves a registry, except for the paths that end in a text.
func serveContents(t *testing.T, lacking string) value.Source {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response any
		switch path := strings.Split(r.URL.Path[1:], "/"); {
		case strings.HasSuffix(r.URL.Path, lacking):
		case path[0] == "contexts":
			response = []string{".", ".dev", ".shop"}
		case path[0] == "subjects":
			if i := slices.IndexFunc(contents, func(s sr.SubjectSchema) bool { return s.Subject == path[1] }); i >= 0 && r.FormValue("deleted") == "true" {
				response = contents[i]
			}
		default:
			if found := byID(path[2], r.FormValue("subject")); found != nil && len(path) == 3 {
				response = found[0].Schema
			} else if found != nil {
				response = []string{found[0].Subject}
			}
		}
		if response == nil {
			w.WriteHeader(http.StatusNotFound)
		}
		json.NewEncoder(w).Encode(response)
	}))
	t.Cleanup(server.Close)
	return newClient(t, javaconf.Registry{URLs: []string{server.URL}})
}

func newClient(t *testing.T, settings javaconf.Registry) *Client {
	c, err := NewClient(settings, "")
	if err != nil {
		t.Fatal(err)
	}
	c.Timeout *= 12
	return c
}

func logOfContents(context string) *Log {
	l := &Log{Context: context, byID: map[value.ID][]candidate{}, byVersion: map[version]entry{}}
	l.once.Do(func() {
		for _, s := range contents {
			data, _ := json.Marshal(s)
			l.add(data)
		}
	})
	return l
}

func expect(t *testing.T, d *value.Decoder, topic string, id byte, want, note string) {
	t.Helper()
	r := d.Value(topic, []byte{0, 0, 0, 0, id, 0}, nil)
	if strings.Trim(string(r.JSON), `"`) != want || len(r.Notes) != min(len(note), 1) || !strings.Contains(fmt.Sprint(r.Notes), note) {
		t.Errorf("%T, id %d in %q: got %s %q, want %s %q", d.Source, id, topic, r.JSON, r.Notes, want, note)
	}
}

func TestContexts(t *testing.T) {
	for _, source := range []value.Source{logOfContents(""), serveContents(t, "nothing")} {
		d := value.NewDecoder(value.Options{Source: source})
		expect(t, d, "payments", 1, "payment", "")
		expect(t, d, "orders", 1, "order", "")
		expect(t, d, "events", 1, "event", "")
		expect(t, d, "other", 1, "payment", "from the default context, but the id has another schema in")
		expect(t, d, "", 1, "payment", "from the default context")
		expect(t, d, "refunds", 2, "refund", "")
		expect(t, d, "other", 2, "refund", "from the context .shop")
		expect(t, d, "carts", 3, "", "selects a context")
		expect(t, d, "other", 4, "same", "")
		expect(t, d, "outer", 6, "inside", "")
		expect(t, d, "partly", 7, `{"n":0}`, "its reference to version 1 of gone")
		expect(t, d, "orders", 8, "", "does not have it")
	}
	expect(t, value.NewDecoder(value.Options{Source: logOfContents(".dev")}), "carts", 3, "draft", "")
	for _, lacking := range []string{"/contexts", "/subjects"} {
		expect(t, value.NewDecoder(value.Options{Source: serveContents(t, lacking)}), "orders", 1, "order", "")
	}
}

func TestSettings(t *testing.T) {
	var got string
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = fmt.Sprint(r.URL, " ", r.Header["Authorization"], r.Header["Target-Sr-Cluster"], r.Header["Confluent-Identity-Pool-Id"])
		json.NewEncoder(w).Encode(contents[0])
	}))
	defer proxy.Close()
	tokens := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		json.NewEncoder(w).Encode(map[string]string{"access_token": id + "-" + secret})
	}))
	defer tokens.Close()
	ca := strings.ReplaceAll(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: tokens.Certificate().Raw})), "\n", `\n`)
	host, port, _ := strings.Cut(proxy.Listener.Addr().String(), ":")
	common := fmt.Sprintf("schema.registry.url=http://127.0.0.1:1/apis/registry/v3\nproxy.host=%s\nproxy.port=%s\n", host, port)
	for text, want := range map[string]string{
		"bearer.auth.token=t\nbearer.auth.logical.cluster=c\nbearer.auth.identity.pool.id=p":                 "[Bearer t] [c] [p]",
		"basic.auth.credentials.source=SASL_INHERIT\nsasl.jaas.config=M required username=a password=\"b\";": "[Basic YTpi] [] []",
		"bearer.auth.credentials.source=OAUTHBEARER\nbearer.auth.client.id=a\nbearer.auth.client.secret=b\nbearer.auth.issuer.endpoint.url=" + tokens.URL +
			"\nschema.registry." + "ssl.ca.pem=" + ca: "[Bearer a-b] [] []",
		"bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT\nsasl.jaas.config=M required clientId=c clientSecret=d extension_identityPoolId=p;\n" +
			"sasl.oauthbearer.token.endpoint.url=" + tokens.URL + "\nhttps.ca.pem=" + ca: "[Bearer c-d] [] [p]",
	} {
		p, err := javaconf.Parse("test", []byte(common+text))
		if err != nil {
			t.Fatal(err)
		}
		settings, err := p.Registry()
		if err != nil {
			t.Fatal(err)
		}
		_, err = newClient(t, settings).Schema(value.ID{Kind: value.Number, Number: 1}, value.Use{})
		if want = "http://127.0.0.1:1/apis/ccompat/v7/schemas/ids/1 " + want; err != nil || got != want {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
	}
}
