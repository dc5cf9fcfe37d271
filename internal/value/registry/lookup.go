package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"golang.org/x/sync/errgroup"

	"github.com/kscope/kscope/internal/value"
)

// Limits of the search in the contexts of a registry.
const (
	maxContexts = 256
	maxParallel = 8
)

// Schema implements [value.Source].
func (c *Client) Schema(id value.ID, use value.Use) (value.Definition, error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.Timeout)
	defer cancel()
	all, err := c.candidates(ctx, id, use)
	if err != nil {
		return value.Definition{}, c.explain(err)
	}
	s, notes := all[0], []string(nil)
	if id.Kind == value.Number {
		if s, notes, err = choose(all, use); err != nil {
			return value.Definition{}, err
		}
	}
	d, err := define(s, notes, c.finder(ctx))
	if known, unknown := d.Rules(); unknown == nil && id.Kind == value.Number && use.Topic != "" {
		d.Rules = c.withSubject(known, s, int(id.Number), use)
	}
	d.LaterRules = func() ([]value.Rule, error) { return c.laterRules(s, id, use) }
	d.Apicurio = strings.Contains(c.name, "/apis/ccompat/")
	return d, err
}

// finder returns a function that requests references.
func (c *Client) finder(ctx context.Context) func(version) (entry, error) {
	ctx = sr.WithParams(ctx, sr.ShowDeleted) // old records outlive their subjects
	return func(v version) (entry, error) {
		inner, err := c.byVersion(ctx, v.subject, v.number)
		return inner.entry, c.explain(err)
	}
}

// Newest implements [value.Subjects].
func (c *Client) Newest(use value.Use) (value.ID, error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.Timeout)
	defer cancel()
	s, err := c.byVersion(ctx, use.Subject(), latest)
	switch {
	case isMissing(err), err == nil && s.ID <= 0:
		return value.ID{}, nil
	case err != nil:
		return value.ID{}, fmt.Errorf("subject %s: %w", use.Subject(), c.explain(err))
	}
	return value.ID{Kind: value.Number, Number: int64(s.ID)}, nil
}

// registered is a schema with its place in the registry.
type registered struct {
	entry
	Subject string
	ID      int
}

func (c *Client) byID(ctx context.Context, id int) (s entry, err error) {
	err = c.api.Do(ctx, http.MethodGet, "/schemas/ids/"+strconv.Itoa(id), nil, &s)
	return s, err
}

// latest is the number of the newest version.
const latest = -1

func (c *Client) byVersion(ctx context.Context, subject string, number int) (s registered, err error) {
	if subject == "" || subject == "." || subject == ".." { // the path would lead to another resource
		return s, &sr.ResponseError{StatusCode: http.StatusNotFound}
	}
	name := strconv.Itoa(number)
	if number == latest {
		name = "latest"
	}
	err = c.api.Do(ctx, http.MethodGet, "/subjects/"+url.PathEscape(subject)+"/versions/"+name, nil, &s)
	return s, err
}

// candidates returns the schemas that an id has: at least one, or an error.
func (c *Client) candidates(ctx context.Context, id value.ID, use value.Use) ([]candidate, error) {
	root, _, isApicurio := strings.Cut(c.name, "/apis/ccompat/")
	s := candidate{context: defaultContext}
	var err error
	switch {
	case id.Kind == value.GUID:
		var found registered
		err = c.api.Do(ctx, http.MethodGet, "/schemas/guids/"+id.String(), nil, &found)
		s.entry = found.entry
		s.context, _ = splitSubject(found.Subject)
		if found.Subject != "" {
			s.subjects = []string{found.Subject}
		}
	case id.Kind == value.GlobalID && isApicurio:
		s.Schema, err = c.global(ctx, root, id.Number)
	case id.Kind == value.GlobalID, isApicurio, strings.Contains(c.name, "/contexts/"): // the registry adds that context to all subjects
		s.entry, err = c.byID(ctx, int(id.Number))
	default:
		return c.search(ctx, int(id.Number), use)
	}
	return []candidate{s}, err
}

// isRefusal reports whether the registry has refused one request, and may accept others.
func isRefusal(err error) bool {
	refusal, ok := errors.AsType[*sr.ResponseError](err)
	return ok && refusal.StatusCode < 500 && refusal.StatusCode != http.StatusUnauthorized && refusal.StatusCode != http.StatusTooManyRequests
}

// search requests an id with its subject, as deserializers do. The registry then falls back to
// other schemas with the id without saying so, so that each of its contexts is asked too.
func (c *Client) search(ctx context.Context, id int, use value.Use) ([]candidate, error) {
	s, err := c.byID(sr.WithParams(ctx, sr.Subject(use.Subject())), id)
	if isRefusal(err) && use.Topic != "" { // some registries require that the subject has the id
		s, err = c.byID(ctx, id)
	}
	if err != nil && !isRefusal(err) {
		return nil, err
	}
	contexts, failed := c.contexts.get(ctx, c.listContexts)
	all := make([]candidate, len(contexts))
	var group errgroup.Group
	group.SetLimit(maxParallel)
	for i, name := range contexts {
		group.Go(func() (err error) {
			all[i], err = c.inContext(ctx, id, name)
			return err
		})
	}
	if failed = cmp.Or(failed, group.Wait()); failed != nil {
		return nil, failed
	}
	if all = slices.DeleteFunc(all, func(c candidate) bool { return c.context == "" }); len(all) > 0 {
		return c.confirmed(ctx, all, id, use), nil
	}
	return []candidate{{entry: s, context: defaultContext}}, err
}

// confirmed adds the subject of a use to candidates whose subjects the registry did not list.
// A request for a subject with a context has no fallback.
func (c *Client) confirmed(ctx context.Context, all []candidate, id int, use value.Use) []candidate {
	for i, s := range all {
		if s.subjects != nil || s.context == defaultContext || use.Topic == "" {
			continue
		}
		if _, err := c.byID(sr.WithParams(ctx, sr.Subject(qualify(s.context, use.Subject()))), id); err == nil {
			all[i].subjects = []string{use.Subject()}
		}
	}
	return all
}

// listContexts returns nil if the registry has only the default context, or does not list them.
func (c *Client) listContexts(ctx context.Context) ([]string, error) {
	names, err := c.api.Contexts(ctx)
	if _, isDown := errors.AsType[*url.Error](err); isDown {
		return nil, err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == defaultContext || !strings.HasPrefix(name, ".") })
	switch {
	case len(names) == 0:
		return nil, nil
	case len(names) > maxContexts:
		return nil, &url.Error{Err: fmt.Errorf("it has more than %d contexts; /contexts/.NAME at the end of its URL selects one", maxContexts)}
	}
	return append(names, defaultContext), nil
}

// inContext returns a candidate without a context if the id is missing in one.
func (c *Client) inContext(ctx context.Context, id int, name string) (candidate, error) {
	ctx = sr.WithParams(ctx, sr.Subject(qualify(name, "")))
	s, err := c.byID(ctx, id)
	if isRefusal(err) {
		return candidate{}, nil
	}
	if err != nil {
		return candidate{}, err
	}
	found := candidate{entry: s, context: name}
	subjects, _ := c.api.SubjectsByID(sr.WithParams(ctx, sr.ShowDeleted), id) // without them, the choice has a note
	for _, subject := range subjects {
		_, plain := splitSubject(subject)
		found.subjects = append(found.subjects, plain)
	}
	return found, nil
}

// global uses Apicurio's own API, because the ids of its compatible API identify contents.
func (c *Client) global(ctx context.Context, root string, id int64) (s sr.Schema, err error) {
	var address string
	var text []byte
	for _, version := range []string{"v2", "v3"} { // Apicurio 2 lacks the second, and 3 can disable the first
		address = fmt.Sprintf("%s/apis/registry/%s/ids/globalIds/%d", root, version, id)
		if text, err = c.get(ctx, address); !isRefusal(err) {
			break
		}
	}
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
