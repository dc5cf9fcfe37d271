package registry

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/value"
)

func TestClient(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("another server was contacted") }))
	defer other.Close()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, password, _ := r.BasicAuth(); {
		case user != "ann" || password != "s3cret":
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/schemas/ids/1":
			io.WriteString(w, `{"schema":"{\"type\":\"array\",\"items\":\"a.E\"}","references":[{"name":"a.E","subject":"e","version":2}]}`)
		case r.URL.Path == "/subjects/e/versions/2":
			io.WriteString(w, `{"schema":"{\"type\":\"enum\",\"name\":\"a.E\",\"symbols\":[\"X\"]}"}`)
		case r.URL.Path == "/schemas/ids/3":
			http.Redirect(w, r, other.URL, http.StatusFound)
		case r.URL.Path == "/schemas/ids/4":
			<-r.Context().Done()
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	for _, c := range []struct {
		id             byte
		password, want string
	}{
		{1, "s3cret", `["X"]`},
		{1, "s3cret!", "401 Unauthorized"},
		{2, "s3cret", "schema 2: the registry " + server.URL + " does not have it"},
		{3, "s3cret", "which is not followed"},
		{4, "s3cret", "no response within"},
	} {
		client, err := NewClient(javaconf.Registry{URLs: []string{strings.Replace(server.URL, "//", "//ann@", 1)}, TLS: &tls.Config{RootCAs: roots}}, c.password)
		if err != nil {
			t.Fatal(err)
		}
		client.Timeout = time.Minute
		if c.id == 4 {
			client.Timeout = time.Millisecond
		}
		r := value.NewDecoder(value.Options{Source: client}).Value("", []byte{0, 0, 0, 0, c.id, 2, 0, 0}, nil)
		if got := string(r.JSON) + strings.Join(r.Notes, ""); !strings.Contains(got, c.want) || strings.Contains(got, "s3cret") {
			t.Errorf("schema %d: got %s, want %s", c.id, got, c.want)
		}
	}
}

func TestNotesLackTheQuery(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	client, err := NewClient(javaconf.Registry{URLs: []string{server.URL + "/?token=s3cret"}}, "")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second time, the server is down
		if _, err := client.Schema(value.ID{Number: 1}, value.Use{}); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("got %v", err)
		}
		server.Close()
	}
}
