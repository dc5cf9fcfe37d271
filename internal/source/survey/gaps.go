package survey

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/prose/near"
	"github.com/kscope/kscope/tape"
)

// gap is a check that was not possible.
type gap struct{ check, reason string }

// gaps has the names of the topics, groups or transactions that each gap affects.
type gaps map[gap]map[string]bool

// skip notes that a check was not possible for some names, or at all.
func (s *survey) skip(ctx context.Context, check, reason string, names ...string) {
	if ctx.Err() != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	g := gap{check, reason}
	if s.gaps[g] == nil {
		s.gaps[g] = map[string]bool{}
	}
	for _, name := range names {
		s.gaps[g][name] = true
	}
}

func (all gaps) has(check string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(all)), func(g gap) bool { return g.check == check })
}

// sentences describes these and further gaps. Those with the same reason share a sentence.
func (all gaps) sentences(more gaps) (lines []string) {
	const most = 3
	checks := map[string][]string{}
	for _, set := range []gaps{all, more} {
		for g, names := range set {
			list := slices.DeleteFunc(slices.Sorted(maps.Keys(names)), func(name string) bool { return name == "" })
			if len(list) > most+1 {
				list = append(list[:most], prose.Number(len(list)-most)+" more")
			}
			if len(list) > 0 {
				g.check += " (" + prose.List(list) + ")"
			}
			checks[g.reason] = append(checks[g.reason], g.check)
		}
	}
	for reason, list := range checks {
		slices.Sort(list)
		lines = append(lines, "not checked: "+strings.Join(slices.Compact(list), "; ")+": "+reason)
	}
	slices.Sort(lines)
	return lines
}

// errorIn returns the name of the error code of a struct, or "".
func (s *survey) errorIn(v tape.Value) string {
	code := int16(v.Get("ErrorCode").Int())
	if code == 0 {
		return ""
	}
	known, _ := s.codec.Catalog.Error(code)
	return cmp.Or(known.Name, fmt.Sprint("error ", code))
}

// failed reports whether a struct has an error, and notes it.
func (s *survey) failed(ctx context.Context, check string, v tape.Value, name string) bool {
	code := s.errorIn(v)
	if code != "" {
		s.skip(ctx, check, reason(check, code), name)
	}
	return code != ""
}

func isDenied(code string) bool { return strings.HasSuffix(code, "_AUTHORIZATION_FAILED") }

// reason returns why an error has prevented a check.
func reason(check, code string) string {
	if !isDenied(code) {
		return "brokers returned " + code
	}
	operation := cmp.Or(map[string]string{minInSync: "DescribeConfigs", producers: "Read"}[check], "Describe")
	resource := strings.ToLower(strings.ReplaceAll(strings.TrimSuffix(code, "_AUTHORIZATION_FAILED"), "_", " "))
	return fmt.Sprintf("the user lacks the permission %s on the %s (%s)", operation, resource, code)
}

// absent is a name that no cluster is expected to have.
const absent = "kscope-doctor-permission-check"

// permissions notes the kinds of resources that the user may not see completely.
func (s *survey) permissions(ctx context.Context) {
	for _, p := range []struct {
		skip       bool
		check, api string
		request    object
		list       string
	}{
		{len(s.Topics) > 0, "topics that are hidden from the user", "Metadata", topicRequest(absent), "Topics"},
		{len(s.Groups) > 0, "groups that are hidden from the user", "DescribeGroups", object{"groups": []any{absent}}, "Groups"},
		{false, "transactional ids that are hidden from the user", "DescribeTransactions", object{"transactionalIds": []any{absent}}, "TransactionStates"},
	} {
		if p.skip {
			continue
		}
		r, _, _ := s.call(ctx, s.any(), p.api, p.request) // other errors show in the rounds
		if code := s.errorIn(r.Get(p.list).Index(0)); isDenied(code) {
			s.skip(ctx, p.check, reason(p.check, code))
		}
	}
}

func topicRequest(name string) object {
	return object{"topics": []any{object{"name": name}}, "allowAutoTopicCreation": false}
}

// unknown returns the error for a name that the cluster does not have.
func unknown(kind, name string, names []string) error {
	slices.Sort(names)
	return fmt.Errorf("the cluster has no %s %q%s", kind, name, near.Hint(near.Some(name, names, 3)...))
}

// selectTopics checks the topics that the user has named.
func (s *survey) selectTopics(ctx context.Context) error {
	if len(s.Topics) > 0 {
		s.selected = map[string]bool{}
	}
	for _, name := range s.Topics {
		if s.selected[name] = true; s.topics[name] != nil {
			continue
		}
		r, _, _ := s.call(ctx, s.any(), "Metadata", topicRequest(name)) // the list of all topics is enough
		code := s.errorIn(r.Get("Topics").Index(0))
		if !isDenied(code) {
			return unknown("topic", name, slices.Collect(maps.Keys(s.topics)))
		}
		s.skip(ctx, "topics", reason("", code), name)
	}
	return nil
}

// selectGroups checks the groups that the user has named, and selects their topics. Complete
// reports that all brokers have listed their groups.
func (s *survey) selectGroups(ctx context.Context, complete bool) error {
	if len(s.Groups) == 0 {
		return nil
	}
	var names []string
	for _, list := range s.listed {
		for _, g := range list {
			names = append(names, g.name)
		}
	}
	complete = complete && !slices.ContainsFunc(s.topics["__consumer_offsets"], func(p leader) bool { return s.nodes[p.node] == nil })
	for _, name := range s.Groups {
		if slices.Contains(names, name) {
			continue
		}
		r, _, _ := s.call(ctx, s.any(), "DescribeGroups", object{"groups": []any{name}}) // the lists are enough
		switch code := s.errorIn(r.Get("Groups").Index(0)); {
		case isDenied(code):
			s.skip(ctx, "groups", reason("", code), name)
		case complete:
			return unknown("group", name, names)
		default:
			s.skip(ctx, "groups", "it does not exist, or its coordinator could not be asked", name)
			return nil // the problem can be in any topic
		}
	}
	if s.selected == nil {
		s.selected = map[string]bool{}
		s.groups(ctx)
	}
	return nil
}
