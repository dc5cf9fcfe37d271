package fault

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/text/prose/near"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/internal/protocol/sample"
	"github.com/kscope/kscope/match"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// Compile checks rules for a node of the codec's release that supports the given
// versions, by API key, or all versions if supported is nil.
// Errors begin with the place of the rule and the key that is invalid.
func Compile(c *message.Codec, supported map[int16]schema.Versions, rules []Rule) (*Rules, error) {
	rs := &Rules{codec: c, supported: supported, newest: c.Newest()}
	for _, r := range rules {
		k := compiler{Rules: rs, rule: &compiled{Rule: r, key: anyAPI, cut: never, dice: rand.New(rand.NewPCG(r.Seed, 1))}}
		for _, check := range []func() error{k.api, k.numbers, k.answer, k.errorCode, k.version, k.raw, k.disconnect, k.values, k.names} {
			if err := check(); err != nil {
				if r.Place != "" {
					err = fmt.Errorf("%s: %w", r.Place, err)
				}
				return nil, err
			}
		}
		rs.list = append(rs.list, k.rule)
	}
	return rs, nil
}

// Prepend checks a rule and gives it precedence over the others.
func (rs *Rules) Prepend(r Rule) error {
	one, err := Compile(rs.codec, rs.supported, []Rule{r})
	if err != nil {
		return err
	}
	rs.mu.Lock()
	defer rs.mu.Unlock()
	rs.list = append(one.list, rs.list...)
	return nil
}

type compiler struct {
	*Rules
	rule     *compiled
	versions schema.Versions // of the rule's API
}

func (k *compiler) api() error {
	r := k.rule
	if r.API == "" {
		return nil
	}
	api, err := k.codec.Catalog.APIByName(r.API, "")
	if err != nil {
		return fmt.Errorf("api: %w", err)
	}
	r.key = api.Key
	supported, ok := k.supported[int16(api.Key)]
	if k.supported == nil {
		supported, ok = api.Request.Versions(), true
	}
	if !ok {
		return fmt.Errorf("api: the node does not support %s", api.Name)
	}
	k.versions = supported
	if r.Versions != nil {
		if k.versions = r.Versions.Intersect(supported); k.versions.Empty() {
			return fmt.Errorf("versions: the node supports %s %s, not %s", api.Name, supported, r.Versions)
		}
	}
	return nil
}

func (k *compiler) numbers() error {
	r := k.rule
	for name, n := range map[string]int{
		"nth": r.Nth, "times": r.Times, "every": r.Every, "truncate": r.Truncate, "flip": r.Flip,
		"split": r.Split, "repeat": r.Repeat, "delay": int(r.Delay), "pause": int(r.Pause),
	} {
		if n < 0 {
			return fmt.Errorf("%s: expected 0 or more, found %d", name, n)
		}
	}
	if r.Chance < 0 || r.Chance > 1 {
		return fmt.Errorf("chance: expected a probability from 0 to 1, found %v", r.Chance)
	}
	return nil
}

func (k *compiler) answer() error {
	r := k.rule
	switch {
	case r.Answer != "" && r.Body != nil:
		return errors.New("body: cannot be combined with answer")
	case r.Answer == "" || slices.Contains([]string{fromNode, fromMirror, fromDefaults}, r.Answer):
		return nil
	}
	if _, err := sample.Parse(r.Answer); err != nil {
		return fmt.Errorf("answer: expected one of %s, found %q%s", strings.Join(Sources(), ", "), r.Answer, near.Hint(near.Some(r.Answer, Sources(), 1)...))
	}
	return nil
}

func (k *compiler) errorCode() error {
	r := k.rule
	if r.Error == "" {
		return nil
	}
	if n, err := strconv.ParseInt(r.Error, 10, 16); err == nil {
		r.code = int16(n)
		return nil
	}
	e, ok := k.codec.Catalog.ErrorByName(r.Error)
	if !ok {
		var all []string
		for _, e := range k.codec.Catalog.Errors() {
			all = append(all, e.Name)
		}
		return fmt.Errorf("error: expected the name or number of an error code, found %q%s", r.Error, near.Hint(near.Some(r.Error, all, 1)...))
	}
	r.code = e.Code
	return nil
}

func (k *compiler) version() error {
	r := k.rule
	if v := r.HeaderVersion; v != nil && (*v < 0 || *v > 1) {
		return fmt.Errorf("headerVersion: expected 0 or 1, found %d", *v)
	}
	if r.Version == nil {
		return nil
	}
	if r.key == anyAPI {
		return errors.New("version: requires api")
	}
	if _, err := k.newest.APISpec(r.key, *r.Version, schema.Response); err != nil {
		return fmt.Errorf("version: %w", err)
	}
	return nil
}

func (k *compiler) raw() error {
	r := k.rule
	if r.Raw != nil && (len(r.Trailing) > 0 || r.Truncate > 0 || r.Flip > 0 || r.Size != nil || r.SizeDelta != 0) {
		return errors.New("raw: cannot be combined with trailing, truncate, flip, size or sizeDelta")
	}
	return nil
}

func (k *compiler) disconnect() error {
	r := k.rule
	switch r.Disconnect {
	case "":
		return nil
	case "before":
		r.cut = 0
	case "after":
		r.cut = whole
	default:
		n, err := strconv.ParseUint(r.Disconnect, 10, 31)
		if err != nil {
			return fmt.Errorf("disconnect: expected before, after or a number of bytes, found %q", r.Disconnect)
		}
		r.cut = int(n)
	}
	return nil
}

// values converts values that were written in Go to the types that rules in files have.
func (k *compiler) values() error {
	r := k.rule
	for _, fields := range []*map[string]any{&r.Request, &r.Body, &r.Set} {
		if *fields == nil {
			continue
		}
		text, err := json.Marshal(*fields)
		if err != nil {
			return err
		}
		if *fields, err = body.Parse(text); err != nil {
			return err
		}
	}
	for _, text := range slices.Sorted(maps.Keys(r.Set)) {
		path, err := match.ParsePath(text)
		if err != nil {
			return fmt.Errorf("set: %w", err)
		}
		if len(path) == 0 || slices.ContainsFunc(path, func(s match.Step) bool { return s.Kind == match.Key || s.Kind == match.Pattern && s.Text != "*" }) {
			return fmt.Errorf("set: path %q: expected names and indexes such as [0] or [*]", text)
		}
		r.paths = append(r.paths, setter{path, r.Set[text]})
	}
	return nil
}

// names checks that the fields in the rule exist in one of its versions.
func (k *compiler) names() error {
	r := k.rule
	if r.key == anyAPI {
		return nil
	}
	request, err := k.fields(schema.Request)
	if err != nil {
		return err
	}
	response, err := k.fields(schema.Response)
	if err != nil {
		return err
	}
	if err := request.check(r.Request); err != nil {
		return fmt.Errorf("request: %w", err)
	}
	if err := response.check(r.Body); err != nil {
		return fmt.Errorf("body: %w", err)
	}
	for _, p := range r.paths {
		if err := response.checkPath(p.path, p.value); err != nil {
			return fmt.Errorf("set: %w", err)
		}
	}
	return nil
}

// fields returns the fields of the newest and the oldest version of the rule.
func (k *compiler) fields(t schema.Type) (*fieldSet, error) {
	out := &fieldSet{isError: func(name string) bool {
		_, ok := k.codec.Catalog.ErrorByName(name)
		return ok
	}}
	versions := []int16{k.versions.Hi, k.versions.Lo}
	if v := k.rule.Version; v != nil && t == schema.Response {
		versions = []int16{*v}
	}
	for _, v := range versions {
		s, err := k.codec.APISpec(k.rule.key, v, t)
		if err != nil {
			if s, err = k.newest.APISpec(k.rule.key, v, t); err != nil {
				return nil, err
			}
		}
		out.name = s.Name
		out.structs = append(out.structs, structure{s.Schema, s.Schema.Fields})
	}
	return out, nil
}
