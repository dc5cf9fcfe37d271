package broker

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/tape"
)

// Access rules, quotas and SCRAM users are kept for tools that administer them, but not enforced.
// They are settings of resources, whose kinds no request can name.
const (
	aclKind   = 256 + iota // the name is an acl in JSON
	quotaKind              // the name is an entity in JSON
	userKind               // the settings are the iterations of each mechanism
)

func (b *Broker) registerAccess() {
	b.handlers["CreateAcls"] = now(b.createAcls)
	b.handlers["DescribeAcls"] = now(b.describeAcls)
	b.handlers["DeleteAcls"] = now(b.deleteAcls)
	b.handlers["AlterClientQuotas"] = now(b.alterClientQuotas)
	b.handlers["DescribeClientQuotas"] = now(b.describeClientQuotas)
	b.handlers["AlterUserScramCredentials"] = now(b.alterUsers)
	b.handlers["DescribeUserScramCredentials"] = now(b.describeUsers)
}

// namesOf returns the sorted names of the resources of a kind.
func (b *Broker) namesOf(kind int64) (names []string) {
	for of := range b.settings {
		if of.kind == kind {
			names = append(names, of.name)
		}
	}
	slices.Sort(names)
	return names
}

// edit returns a copy of the settings of a resource.
func (b *Broker) edit(of resource) settings {
	s := settings{}
	maps.Copy(s, b.settings[of])
	return s
}

func jsonName(v any) string {
	text, _ := json.Marshal(v) // strings and integers cannot fail
	return string(text)
}

// acl is an access rule.
type acl struct {
	Type, Pattern, Operation, Permission int64
	Name, Principal, Host                string
}

// Values in access rules and their filters.
const (
	anyValue        = 1
	matchPattern    = 2 // all rules that apply to a name
	literalPattern  = 3
	prefixedPattern = 4
)

func (a acl) fields() object {
	return object{"resourceType": a.Type, "resourceName": a.Name, "patternType": a.Pattern,
		"principal": a.Principal, "host": a.Host, "operation": a.Operation, "permissionType": a.Permission}
}

func (a acl) passes(filter tape.Value) bool {
	number := func(field string, n int64) bool {
		return slices.Contains([]int64{anyValue, n}, filter.Get(field).Int())
	}
	text := func(field, s string) bool { return filter.Get(field).IsNull() || filter.Get(field).Text() == s }
	named := text("resourceNameFilter", a.Name)
	switch pattern := cmp.Or(filter.Get("patternTypeFilter").Int(), literalPattern); {
	case pattern != matchPattern:
		named = named && (pattern == anyValue || pattern == a.Pattern)
	case a.Pattern == prefixedPattern:
		named = named || strings.HasPrefix(filter.Get("resourceNameFilter").Text(), a.Name)
	default:
		named = named || a.Name == "*"
	}
	action := number("operation", a.Operation) && number("permissionType", a.Permission)
	who := text("principalFilter", a.Principal) && text("hostFilter", a.Host)
	what := number("resourceTypeFilter", a.Type) && named
	return who && action && what
}

func (b *Broker) acls() (all []acl) {
	for _, name := range b.namesOf(aclKind) {
		var a acl
		if json.Unmarshal([]byte(name), &a) == nil {
			all = append(all, a)
		}
	}
	return all
}

func (b *Broker) createAcls(r *request) object {
	caveat(r, "not enforced: access rules")
	results := []any{}
	for v := range r.Body.Get("creations").Elements() {
		if refused := r.failureOf(v); refused.code != "" {
			results = append(results, refused.in(object{}))
			continue
		}
		a := acl{
			Type: v.Get("resourceType").Int(), Pattern: cmp.Or(v.Get("resourcePatternType").Int(), literalPattern),
			Operation: v.Get("operation").Int(), Permission: v.Get("permissionType").Int(),
			Name: v.Get("resourceName").Text(), Principal: v.Get("principal").Text(), Host: v.Get("host").Text(),
		}
		results = append(results, b.store(resource{aclKind, jsonName(a)}, settings{"": ""}).in(object{}))
	}
	return object{"results": results}
}

func (b *Broker) describeAcls(r *request) object {
	caveat(r, "not enforced: access rules")
	all, resources := []any{}, map[acl]object{}
	for _, a := range b.acls() {
		if !a.passes(r.Body) {
			continue
		}
		key := acl{Type: a.Type, Pattern: a.Pattern, Name: a.Name}
		if resources[key] == nil {
			resources[key] = key.fields()
			all = append(all, resources[key])
		}
		rules, _ := resources[key]["acls"].([]any)
		resources[key]["acls"] = append(rules, a.fields())
	}
	return object{"resources": all}
}

// maxFilters limits the filters of a DeleteAcls, each of which reads all rules.
const maxFilters = 1000

func (b *Broker) deleteAcls(r *request) object {
	results, rules := []any{}, b.acls()
	for filter := range r.Body.Get("filters").Elements() {
		if len(results) >= maxFilters {
			results = append(results, object{"errorCode": "POLICY_VIOLATION"})
			continue
		}
		if refused := r.failureOf(filter); refused.code != "" {
			results = append(results, refused.in(object{}))
			continue
		}
		deleted := []any{}
		rules = slices.DeleteFunc(rules, func(a acl) bool {
			if !a.passes(filter) {
				return false
			}
			b.store(resource{aclKind, jsonName(a)}, nil)
			deleted = append(deleted, a.fields())
			return true
		})
		results = append(results, object{"matchingAcls": deleted})
	}
	return object{"filterResults": results}
}

// entity is who has a quota: a name, or nil for the default, by type.
type entity map[string]any

func (e entity) fields() []any {
	all := []any{}
	for _, kind := range slices.Sorted(maps.Keys(e)) {
		all = append(all, object{"entityType": kind, "entityName": e[kind]})
	}
	return all
}

func (e entity) passes(filter tape.Value) bool {
	const anyName = 2
	for c := range filter.Get("components").Elements() {
		name, ok := e[c.Get("entityType").Text()]
		if !ok || c.Get("matchType").Int() != anyName && name != nullable(c.Get("match")) {
			return false
		}
	}
	return !filter.Get("strict").Bool() || len(e) == filter.Get("components").Len()
}

func (b *Broker) alterClientQuotas(r *request) object {
	caveat(r, "not enforced: quotas")
	results := []any{}
	for asked := range r.Body.Get("entries").Elements() {
		e := entity{}
		for part := range asked.Get("entity").Elements() {
			e[part.Get("entityType").Text()] = nullable(part.Get("entityName"))
		}
		of := resource{quotaKind, jsonName(e)}
		s, refused := b.edit(of), r.failureOf(asked)
		for op := range asked.Get("ops").Elements() {
			if key := op.Get("key").Text(); op.Get("remove").Bool() {
				delete(s, key)
			} else {
				s[key] = strconv.FormatFloat(op.Get("value").Float(), 'g', -1, 64)
			}
		}
		if refused.code == "" && !r.Body.Get("validateOnly").Bool() {
			refused = b.store(of, s)
		}
		results = append(results, refused.in(object{"entity": e.fields()}))
	}
	return object{"entries": results}
}

func (b *Broker) describeClientQuotas(r *request) object {
	all := []any{}
	for _, name := range b.namesOf(quotaKind) {
		var e entity
		if json.Unmarshal([]byte(name), &e) == nil && e.passes(r.Body) {
			all = append(all, object{"entity": e.fields(), "values": b.settings[resource{quotaKind, name}].list(func(key, value string) object {
				return object{"key": key, "value": json.Number(value)}
			})})
		}
	}
	return object{"entries": all}
}

// list returns a struct for each setting, sorted by name.
func (s settings) list(fields func(name, value string) object) []any {
	all := []any{}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		all = append(all, fields(name, s[name]))
	}
	return all
}

func (b *Broker) alterUsers(r *request) object {
	caveat(r, "not enforced: SCRAM credentials")
	all, results := []any{}, map[string]object{}
	for _, field := range []string{"deletions", "upsertions"} {
		for v := range r.Body.Get(field).Elements() {
			of, mechanism := resource{userKind, v.Get("name").Text()}, strconv.FormatInt(v.Get("mechanism").Int(), 10)
			if results[of.name] == nil {
				results[of.name] = object{"user": of.name}
				all = append(all, results[of.name])
			}
			switch s := b.edit(of); {
			case r.failureOf(v).code != "":
				r.failureOf(v).in(results[of.name])
			case field == "upsertions":
				s[mechanism] = strconv.FormatInt(v.Get("iterations").Int(), 10)
				b.store(of, s).in(results[of.name])
			case s[mechanism] == "":
				fail(results[of.name], "RESOURCE_NOT_FOUND")
			default:
				delete(s, mechanism)
				b.store(of, s)
			}
		}
	}
	return object{"results": all}
}

func (b *Broker) describeUsers(r *request) object {
	var users []string
	refused := map[string]failure{}
	for v := range r.Body.Get("users").Elements() {
		name := v.Get("name").Text()
		if _, isRepeated := refused[name]; !isRepeated {
			users, refused[name] = append(users, name), r.failureOf(v)
		}
	}
	if len(users) == 0 {
		users = b.namesOf(userKind)
	}
	all := []any{}
	for _, user := range users {
		s := b.settings[resource{userKind, user}]
		result := object{"user": user, "credentialInfos": s.list(func(mechanism, iterations string) object {
			return object{"mechanism": json.Number(mechanism), "iterations": json.Number(iterations)}
		})}
		if len(s) == 0 {
			fail(result, "RESOURCE_NOT_FOUND")
		}
		all = append(all, refused[user].in(result))
	}
	return object{"results": all}
}
