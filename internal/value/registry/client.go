package registry

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value"
)

// Timeout is the default of [Client.Timeout].
const Timeout = 5 * time.Second

// Client is a [value.Source] for a registry.
type Client struct {
	Timeout time.Duration // for a schema with all its references

	name string // the first URL, without credentials
	api  *sr.Client
	http *http.Client
}

// NewClient returns a client, without contacting the registry. Credentials in a URL take
// precedence over those of the settings. The password is for a URL that has only a user.
func NewClient(settings javaconf.Registry, password string) (*Client, error) {
	t := &transport{next: &http.Transport{TLSClientConfig: settings.TLS, IdleConnTimeout: time.Minute}}
	userInfo := settings.UserInfo.Reveal()
	var urls []string
	for _, text := range settings.URLs {
		if text = strings.TrimSpace(text); !strings.Contains(text, "://") {
			text = "http://" + text
		}
		u, err := url.Parse(text)
		if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
			return nil, errors.New("expected a URL such as http://localhost:8081, with special characters of a password as %XX") // the text may contain one
		}
		if u.User != nil {
			own, _ := u.User.Password()
			userInfo, u.User = u.User.Username()+":"+cmp.Or(own, password), nil
		}
		urls = append(urls, strings.TrimSuffix(u.String(), "/"))
	}
	switch token := settings.Token.Reveal(); {
	case userInfo != "":
		t.authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte(userInfo))
	case token != "":
		t.authorization = "Bearer " + token
	}
	c := &Client{Timeout: Timeout, http: &http.Client{Transport: t, CheckRedirect: sameHost}}
	var err error
	if c.api, err = sr.NewClient(sr.URLs(urls...), sr.HTTPClient(c.http), sr.UserAgent("kscope")); err != nil {
		return nil, err
	}
	c.name, _, _ = strings.Cut(urls[0], "?") // a query can contain a token
	c.name, _, _ = strings.Cut(c.name, "#")
	return c, nil
}

func sameHost(r *http.Request, before []*http.Request) error {
	if first := before[0].URL; r.URL.Host != first.Host || r.URL.Scheme != first.Scheme || len(before) > 3 {
		return fmt.Errorf("it redirects to %s://%s, which is not followed", r.URL.Scheme, r.URL.Host)
	}
	return nil
}

// transport adds the credentials, and limits the size of responses.
type transport struct {
	next          http.RoundTripper
	authorization string
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.authorization != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", t.authorization)
	}
	response, err := t.next.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, 2*value.MaxSchema) // JSON adds escapes
	}
	return response, err
}

// Schema implements [value.Source].
func (c *Client) Schema(id value.ID) (value.Definition, error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.Timeout)
	defer cancel()
	s, err := c.first(ctx, id)
	if err != nil {
		return value.Definition{}, c.explain(err)
	}
	d, err := define(s, func(v version) (sr.Schema, error) {
		inner, err := c.api.SchemaByVersion(ctx, v.subject, v.number)
		return inner.Schema, c.explain(err)
	})
	return d, err
}

func (c *Client) first(ctx context.Context, id value.ID) (sr.Schema, error) {
	root, _, isApicurio := strings.Cut(c.name, "/apis/ccompat/")
	switch {
	case id.Kind == value.GUID:
		s, err := c.api.SchemaByGUID(ctx, id.String())
		return s.Schema, err
	case id.Kind == value.GlobalID && isApicurio:
		return c.global(ctx, fmt.Sprintf("%s/apis/registry/v2/ids/globalIds/%d", root, id.Number))
	}
	return c.api.SchemaByID(ctx, int(id.Number))
}

// global uses Apicurio's own API, because the ids of its compatible one are those of contents.
func (c *Client) global(ctx context.Context, address string) (s sr.Schema, err error) {
	text, err := c.get(ctx, address)
	if err != nil {
		return s, err
	}
	s.Schema, s.Type = string(text), map[value.Format]sr.SchemaType{value.Protobuf: sr.TypeProtobuf, value.JSONSchema: sr.TypeJSON}[value.FormatOf(text)]
	var references []struct {
		Name, ArtifactID string
		Version          json.Number
	}
	// Old versions have no references. If one is missing, the schema reports its type.
	if text, err := c.get(ctx, address+"/references"); err == nil && json.Unmarshal(text, &references) == nil {
		for _, r := range references {
			n, _ := r.Version.Int64()
			s.References = append(s.References, sr.SchemaReference{Name: r.Name, Subject: r.ArtifactID, Version: int(n)})
		}
	}
	return s, nil
}

func (c *Client) get(ctx context.Context, address string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	response, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, &sr.ResponseError{StatusCode: response.StatusCode}
	}
	return io.ReadAll(response.Body)
}

// explain returns a [value.SourceError] unless err is about one schema.
func (c *Client) explain(err error) error {
	if err == nil {
		return nil
	}
	reason := "its response is not that of a schema registry"
	refusal, refused := errors.AsType[*sr.ResponseError](err)
	failure, failed := errors.AsType[*url.Error](err)
	_, large := errors.AsType[*http.MaxBytesError](err)
	switch {
	case large:
		return fmt.Errorf("it has more than %d MiB", value.MaxSchema>>20)
	case refused && refusal.StatusCode == http.StatusNotFound:
		return fmt.Errorf("the registry %s does not have it", c.name)
	case refused && refusal.StatusCode == http.StatusUnauthorized:
		reason = "401 Unauthorized: it requires other credentials, in the URL or in basic.auth.user.info of --command-config"
	case refused && refusal.StatusCode < 500 && refusal.StatusCode != http.StatusTooManyRequests:
		return fmt.Errorf("the registry %s refuses it: %d %s", c.name, refusal.StatusCode, http.StatusText(refusal.StatusCode))
	case refused:
		reason = fmt.Sprintf("%d %s", refusal.StatusCode, http.StatusText(refusal.StatusCode))
	case errors.Is(err, context.DeadlineExceeded):
		reason = fmt.Sprintf("no response within %v", c.Timeout)
	case failed:
		reason = prose.Cut(failure.Err.Error(), 300)
	}
	return &value.SourceError{Source: "the registry " + c.name, Reason: reason}
}
