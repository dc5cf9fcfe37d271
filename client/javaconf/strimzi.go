package javaconf

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/client/sasl"
)

// strimziHandler is the class of Strimzi's library that gets tokens for OAUTHBEARER.
const strimziHandler = "JaasClientOauthLoginCallbackHandler"

// strimzi reads the options of that class.
type strimzi struct{ *login }

// get returns the option oauth.NAME. As in the library, the environment takes precedence.
func (z strimzi) get(name string) (value string, ok bool) {
	name = "oauth." + name
	own := z.option(name)
	for _, variable := range []string{strings.ToUpper(strings.ReplaceAll(name, ".", "_")), name} {
		if v, ok := os.LookupEnv(variable); ok {
			return v, true
		}
	}
	_, ok = z.options[name]
	return own, ok
}

func (z strimzi) text(name string) string {
	v, _ := z.get(name)
	return v
}

// secret returns the source of a secret that is an option or a file, or nil.
func (z strimzi) secret(name string) sasl.TokenSource {
	if file := z.text(name + ".location"); file != "" {
		return tokenFile(file)
	}
	if text := z.text(name); text != "" {
		return sasl.StaticToken(sasl.Hide(text))
	}
	return nil
}

// source returns the first source for which there are options, in the order of the library.
func (z strimzi) source() (sasl.TokenSource, error) {
	if token := z.secret("access.token"); token != nil {
		return token, nil
	}
	e, err := z.endpoint()
	if err != nil {
		return nil, err
	}
	form := url.Values{"audience": {z.text("audience")}}
	form.Set("grant_type", cmp.Or(z.text("client.credentials.grant.type"), "client_credentials"))
	hasSecret := e.Secret.Reveal() != ""
	if refresh := z.secret("refresh.token"); refresh != nil {
		form.Set("grant_type", "refresh_token")
		form.Set("client_id", e.ID)
		if !hasSecret {
			e.ID = ""
		}
		return e.Grant(with(form, "refresh_token", refresh)), nil
	}
	if user := z.text("password.grant.username"); user != "" {
		form.Set("grant_type", "password")
		form.Set("username", user)
		password := z.secret("password.grant.password")
		if password == nil {
			return nil, errors.New("option oauth.password.grant.password is missing")
		}
		return e.Grant(with(form, "password", password)), nil
	}
	if hasSecret {
		return e.Grant(with(form, "", nil)), nil
	}
	assertion := z.secret("client.assertion")
	if assertion == nil {
		return nil, errors.New("expected one of the options oauth.client.secret, oauth.client.assertion, oauth.refresh.token and oauth.password.grant.username")
	}
	form.Set("client_id", e.ID)
	form.Set("client_assertion_type", cmp.Or(z.text("client.assertion.type"), bearerAssertion))
	e.ID = ""
	return e.Grant(with(form, "client_assertion", assertion)), nil
}

func (z strimzi) endpoint() (sasl.TokenEndpoint, error) {
	e := sasl.TokenEndpoint{URL: z.text("token.endpoint.uri"), ID: z.text("client.id"), Secret: sasl.Hide(z.text("client.secret")),
		Scope: z.text("scope"), URLEncode: true, Backoff: defaultBackoff, RetryFor: defaultRetryFor,
		AllowHTTP: true, Cache: &sasl.TokenCache{}}
	if err := checkEndpoint(e.URL, "https or http"); err != nil {
		return e, fmt.Errorf("option oauth.token.endpoint.uri: %w; or write a token to a file, and name it in oauth.access.token.location", err)
	}
	if e.ID == "" {
		return e, errors.New("option oauth.client.id is missing")
	}
	options := &settings{Properties: &Properties{}, used: map[string]bool{}}
	for _, name := range strings.Fields("truststore.location truststore.certificates truststore.password truststore.type endpoint.identification.algorithm") {
		if v, ok := z.get("ssl." + name); ok {
			options.Set("ssl."+name, v, "")
		}
	}
	seconds := func(name string) time.Duration {
		n, _ := strconv.ParseUint(z.text(name), 10, 16) // without a valid one, the timeout of the connection applies
		return time.Duration(n) * time.Second
	}
	e.HTTP = tokenClient(options.tls(), seconds("connect.timeout.seconds"), seconds("read.timeout.seconds"))
	if options.err != nil {
		return e, fmt.Errorf("option oauth.%w", options.err)
	}
	return e, nil
}
