package javaconf

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/textfile"
)

const endpointKey = "sasl.oauthbearer.token.endpoint.url"

// oauth returns the mechanism OAUTHBEARER with the token source that Kafka's login
// callback handlers would use.
func (s *settings) oauth(l *login) (*client.Mechanism, error) {
	class := s.class("sasl.login.callback.handler.class", "OAuthBearerUnsecuredLoginCallbackHandler", "OAuthBearerLoginCallbackHandler", mskBearerHandler)
	if class == mskBearerHandler {
		return mskIdentity(l).Bearer(), nil
	}
	s.class("sasl.oauthbearer.jwt.retriever.class", "DefaultJwtRetriever", "ClientCredentialsJwtRetriever", "FileJwtRetriever")
	extensions := map[string]string{}
	for _, prefix := range []string{"unsecuredLoginExtension_", "extension_"} {
		for name, value := range l.withPrefix(prefix) {
			extensions[strings.TrimPrefix(name, prefix)] = value
		}
	}
	where := s.text(endpointKey, "")
	if where == "" && class != "OAuthBearerLoginCallbackHandler" {
		source, err := unsecured(l.withPrefix("unsecuredLogin"))
		return sasl.OAuthBearer(source, extensions), err
	}
	u, err := url.Parse(where)
	switch {
	case err != nil || where == "":
		s.refuse(endpointKey, errors.New("expected a URL of scheme https or file"))
		return nil, nil
	case u.Scheme == "file":
		return sasl.OAuthBearer(tokenFile(filepath.FromSlash(u.Path)), extensions), nil
	case u.Scheme != "https":
		s.refuse(endpointKey, fmt.Errorf("expected a URL of scheme https or file, found %q", u.Scheme))
		return nil, nil
	}
	e, err := s.endpoint(where, l)
	return sasl.OAuthBearer(e.Token, extensions), err
}

// The defaults of sasl.login.retry.backoff.ms and sasl.login.retry.backoff.max.ms.
const (
	defaultBackoff  = 100 * time.Millisecond
	defaultRetryFor = 10 * time.Second
)

// endpoint returns the token endpoint at a URL.
func (s *settings) endpoint(url string, l *login) (sasl.TokenEndpoint, error) {
	const credentials = "sasl.oauthbearer.client.credentials.client."
	e := sasl.TokenEndpoint{URL: url,
		ID:        s.text(credentials+"id", l.option("clientId")),
		Secret:    sasl.Hide(s.text(credentials+"secret", l.option("clientSecret"))),
		Scope:     s.text("sasl.oauthbearer.scope", l.option("scope")),
		URLEncode: s.boolean("sasl.oauthbearer.header.urlencode", false),
		Backoff:   s.delay("sasl.login.retry.backoff.ms", defaultBackoff),
		RetryFor:  s.delay("sasl.login.retry.backoff.max.ms", defaultRetryFor),
	}
	if e.ID == "" || e.Secret.Reveal() == "" {
		return e, errors.New("options clientId and clientSecret are required for the token endpoint")
	}
	// As in Java, the settings for TLS with the endpoint are options of the login module.
	options := &settings{Properties: &Properties{}, used: map[string]bool{}}
	for name, value := range l.options {
		options.Set(name, value, "")
	}
	connect := s.delay("sasl.login.connect.timeout.ms", 0)
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSClientConfig: options.tls(),
		DialContext: (&net.Dialer{Timeout: connect}).DialContext, TLSHandshakeTimeout: connect,
		ResponseHeaderTimeout: s.delay("sasl.login.read.timeout.ms", 0)}
	for name := range options.used {
		l.option(name)
	}
	t.TLSClientConfig.RootCAs = cmp.Or(t.TLSClientConfig.RootCAs, s.authorities("https.ca"))
	e.HTTP = &http.Client{Transport: t}
	return e, options.err
}

// tokenFile returns a source that reads the token from a file each time.
func tokenFile(name string) sasl.TokenSource {
	return func(context.Context) (sasl.Secret, error) {
		text, err := textfile.Read(name)
		if err == nil && len(text) == 0 {
			err = errors.New(name + ": the file is empty")
		}
		return sasl.Hide(string(text)), err
	}
}
