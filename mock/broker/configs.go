package broker

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/protocol/refusal"
	"github.com/kscope/kscope/tape"
)

// resource is something that has settings.
type resource struct {
	kind int64
	name string
}

// Kinds of resources.
const (
	topicKind  = 2
	brokerKind = 4
	groupKind  = 32
)

func (t *topic) resource() resource { return resource{topicKind, t.name} }

// thisBroker stands for the broker's id. The resource without a name has the defaults of all
// brokers.
var thisBroker = resource{brokerKind, "this"}

// settings are the values that clients have set, by name.
type settings map[string]string

// Sources of values in DescribeConfigs.
const (
	fromTopic      = 1
	fromBroker     = 2
	fromAllBrokers = 3
	fromOptions    = 4
	fromDefault    = 5
	fromGroup      = 8
)

// lookup returns the value that is in effect, and its source.
func (b *Broker) lookup(of resource, d *definition) (value string, source int) {
	if v, ok := b.settings[of][d.name]; ok && of.kind == topicKind {
		return v, fromTopic
	} else if ok && of.kind == groupKind {
		return v, fromGroup
	}
	if v, ok := b.settings[thisBroker][d.brokerName]; ok && of.name != "" {
		return v, fromBroker
	}
	if v, ok := b.settings[resource{kind: brokerKind}][d.brokerName]; ok {
		return v, fromAllBrokers
	}
	if d.brokerName == "message.max.bytes" && b.opts.MaxMessage != 0 && b.opts.MaxMessage != DefaultMaxMessage {
		return strconv.Itoa(b.opts.MaxMessage), fromOptions
	}
	return d.standard, fromDefault
}

// setting returns the value of a setting in settings.txt.
func (b *Broker) setting(of resource, name string) string {
	value, _ := b.lookup(of, b.definitions[of.kind][name])
	return value
}

// number returns the value of a numeric setting.
func (b *Broker) number(of resource, name string) int64 {
	n, _ := strconv.ParseInt(b.setting(of, name), 10, 64) // checked when it was set
	return n
}

// cleans reports whether cleanup.policy of a topic contains a policy.
func (b *Broker) cleans(t *topic, policy string) bool {
	return slices.Contains(items(b.setting(t.resource(), "cleanup.policy")), policy)
}

// size estimates the memory of the settings of a resource.
func (s settings) size(of resource) (bytes int) {
	const entry = 300 // bytes of a small map
	if len(s) == 0 {
		return 0
	}
	for name, value := range s {
		bytes += len(name) + len(value)
	}
	return entry + len(of.name) + bytes
}

// store replaces the settings of a resource, unless all settings would be too large.
func (b *Broker) store(of resource, s settings) failure {
	total := b.settingBytes - b.settings[of].size(of) + s.size(of)
	if total > maxSettings {
		return failure{"POLICY_VIOLATION", "The configs of all resources are too large."}
	}
	b.settingBytes, b.settings[of] = total, s
	if len(s) == 0 {
		delete(b.settings, of)
	}
	return failure{}
}

// Operations of IncrementalAlterConfigs. Requests without operations set values.
const (
	opSet = iota
	opDelete
	opAppend
	opSubtract
)

// configure applies changes to s and stores it, unless one of them is refused.
func (b *Broker) configure(r *request, of resource, s settings, changes tape.Value) failure {
	var caveats []string
	for change := range changes.Elements() {
		name := change.Get("name").Text()
		d := b.definitions[of.kind][name]
		switch {
		case d == nil && (of.kind == topicKind || of.kind == groupKind):
			return r.refuse("INVALID_CONFIG", "configs", fmt.Sprintf("Unknown config name: %.*q", refusal.MaxTopicName, name))
		case d == nil:
			caveats = append(caveats, "not kept: configs other than those of topics and groups")
			continue
		}
		if refused := b.change(of, s, d, change); refused.code != "" {
			return r.refuse(refused.code, "configs", refused.message)
		}
		if value, ok := s[name]; ok && !d.enforces(value) {
			caveats = append(caveats, "not enforced: "+name)
		}
	}
	if refused := b.store(of, s); refused.code != "" {
		return refused
	}
	for _, text := range caveats {
		caveat(r, text)
	}
	return failure{}
}

// change applies one change to s.
func (b *Broker) change(of resource, s settings, d *definition, change tape.Value) failure {
	op, value := change.Get("configOperation").Int(), strings.TrimSpace(change.Get("value").Text())
	switch {
	case op == opDelete:
		delete(s, d.name)
		return failure{}
	case op != opSet && d.kind != "list":
		return failure{"INVALID_CONFIG", "Cannot append to or subtract from " + d.name + ", because it is not a list."}
	case op != opSet:
		old, _ := b.lookup(of, d)
		given := items(value)
		list := slices.DeleteFunc(items(old), func(item string) bool { return slices.Contains(given, item) })
		if op == opAppend {
			list = append(list, given...)
		}
		value = strings.Join(list, ",")
	}
	if expected := d.check(value); expected != "" {
		return failure{"INVALID_CONFIG", "Invalid value for configuration " + d.name + ": expected " + expected}
	}
	s[d.name] = value
	return failure{}
}

// eachResource returns a result for each resource of a request, and calls handle for those that
// exist.
func (b *Broker) eachResource(r *request, handle func(of resource, asked tape.Value, result object) failure) []any {
	results := []any{}
	for asked := range r.Body.Get("resources").Elements() {
		of := resource{asked.Get("resourceType").Int(), asked.Get("resourceName").Text()}
		result := object{"resourceType": of.kind, "resourceName": of.name}
		var refused failure
		switch {
		case r.failureOf(asked).code != "":
			refused = r.failureOf(asked)
		case of.kind == topicKind && b.topics[of.name] == nil:
			refused.code = "UNKNOWN_TOPIC_OR_PARTITION"
		case of.kind != brokerKind || of.name == "":
			refused = handle(of, asked, result)
		case of.name == strconv.Itoa(int(r.Node.ID)):
			refused = handle(thisBroker, asked, result)
		default:
			refused = failure{"INVALID_REQUEST", "Unexpected broker id."}
		}
		results = append(results, refused.in(result))
	}
	return results
}

// alterConfigs responds to AlterConfigs, which resets the settings that it does not name, and
// to IncrementalAlterConfigs.
func (b *Broker) alterConfigs(r *request) object {
	return object{"responses": b.eachResource(r, func(of resource, asked tape.Value, _ object) failure {
		old, s := b.settings[of], settings{}
		if r.API == "IncrementalAlterConfigs" {
			maps.Copy(s, old)
		}
		refused := b.configure(r, of, s, asked.Get("configs"))
		if r.Body.Get("validateOnly").Bool() {
			b.store(of, old)
		}
		return refused
	})}
}

// maxDescribed limits the resources of one DescribeConfigs, whose response is a thousand times
// as large as the request.
const maxDescribed = maxPartitions

func (b *Broker) describeConfigs(r *request) object {
	described := 0
	return object{"results": b.eachResource(r, func(of resource, asked tape.Value, result object) failure {
		described++
		if described > maxDescribed {
			return failure{code: "POLICY_VIOLATION"}
		}
		result["configs"] = b.describeSettings(of, asked.Get("configurationKeys"), r.Body.Get("includeSynonyms").Bool())
		return failure{}
	})}
}

// describeSettings returns the settings with the given names, or all if there are none. The only synonym of a setting
// is itself, if it has been set.
func (b *Broker) describeSettings(of resource, names tape.Value, withSynonyms bool) []any {
	known, wanted := b.definitions[of.kind], map[string]bool{}
	for name := range names.Elements() {
		wanted[name.Text()] = true
	}
	all := []any{}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		d := known[name]
		value, source := b.lookup(of, d)
		hidden := source == fromDefault && (d.hidden || of.name == "")
		if hidden || len(wanted) > 0 && !wanted[name] {
			continue
		}
		synonyms := []any{}
		if withSynonyms && source != fromDefault {
			synonyms = append(synonyms, object{"name": name, "value": value, "source": source})
		}
		all = append(all, object{"synonyms": synonyms, "name": name, "value": value, "configSource": source, "isDefault": source == fromDefault,
			"configType": slices.Index(kinds, d.kind), "documentation": nil})
	}
	return all
}
