package registry

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/value"
)

// transport adds the credentials, and limits the size of responses.
type transport struct {
	next   http.RoundTripper
	header http.Header
	tokens sasl.TokenSource // may be nil
	token  recent[sasl.Secret]
}

func newTransport(settings javaconf.Registry, userInfo string) *transport {
	const kept = 16 // connections, for schemas that are requested side by side
	next := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: settings.TLS, IdleConnTimeout: time.Minute, MaxIdleConnsPerHost: kept}
	if settings.Proxy != nil {
		next.Proxy = http.ProxyURL(settings.Proxy)
	}
	t := &transport{next: next, header: http.Header{}}
	for name, text := range settings.Headers {
		t.header.Set(name, text)
	}
	switch token := settings.Token.Reveal(); {
	case settings.Tokens != nil:
		t.tokens = settings.Tokens
	case userInfo != "":
		t.header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(userInfo)))
	case token != "":
		t.header.Set("Authorization", "Bearer "+token)
	}
	return t
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	maps.Copy(r.Header, t.header)
	if t.tokens != nil {
		token, err := t.token.get(r.Context(), t.tokens)
		if err != nil {
			return nil, fmt.Errorf("no token: %w", err)
		}
		r.Header.Set("Authorization", "Bearer "+token.Reveal())
	}
	response, err := t.next.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, 2*value.MaxSchema) // JSON adds escapes
	}
	return response, err
}

// recent keeps the result of a request for a short time.
type recent[T any] struct {
	mu      sync.Mutex
	value   T
	expires time.Time
}

func (r *recent[T]) get(ctx context.Context, request func(context.Context) (T, error)) (_ T, err error) {
	const life = 30 * time.Second // less than that of tokens
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Now().After(r.expires) {
		r.value, err = request(ctx)
		if err == nil {
			r.expires = time.Now().Add(life)
		}
	}
	return r.value, err
}
