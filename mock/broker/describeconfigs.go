package broker

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/kscope/kscope/tape"
)

// Sources of values in DescribeConfigs.
const (
	fromTopic      = 1
	fromBroker     = 2
	fromAllBrokers = 3
	fromStatic     = 4
	fromDefault    = 5
	fromGroup      = 8
)

// synonym is the value that one source has for a config.
type synonym struct {
	name, value string
	source      int
}

// overrides returns the values that replace the default of a config. The first one is in effect.
func (b *Broker) overrides(of resource, d *definition, static settings) (all []synonym) {
	add := func(from settings, name string, source int) {
		if value, ok := from[name]; ok {
			all = append(all, synonym{name, value, source})
		}
	}
	switch of.kind {
	case topicKind:
		add(b.settings[of], d.Name, fromTopic)
	case groupKind:
		add(b.settings[of], d.Name, fromGroup)
	}
	if of != allBrokers {
		add(b.settings[thisBroker], d.brokerName, fromBroker)
	}
	if _, isSet := b.settings[allBrokers][d.brokerName]; !isSet && d.Source == fromAllBrokers {
		all = append(all, synonym{d.brokerName, d.Value, fromAllBrokers}) // a new cluster sets the config itself
	}
	add(b.settings[allBrokers], d.brokerName, fromAllBrokers)
	if static[d.brokerName] != d.Value {
		add(static, d.brokerName, fromStatic)
	}
	return all
}

// lookup returns the value of a config that is in effect.
func (b *Broker) lookup(of resource, d *definition, static settings) synonym {
	if all := b.overrides(of, d, static); len(all) > 0 {
		return all[0]
	}
	return synonym{d.Name, d.Value, fromDefault}
}

// maxDescribed limits the configs in the response to one DescribeConfigs, which is thousands of times as large as the
// request. It is enough for the largest number of topics.
const maxDescribed = 50 * maxPartitions

func (b *Broker) describeConfigs(r *request) object {
	described := 0
	return object{"results": b.eachResource(r, func(of resource, asked tape.Value, result object) failure {
		described += len(b.definitionsOf(r.Release)[of.kind])
		if described > maxDescribed {
			return failure{code: "POLICY_VIOLATION"}
		}
		result["configs"] = b.describeSettings(r, of, asked.Get("configurationKeys"))
		return failure{}
	})}
}

// describeSettings returns the configs with the given names, or all configs if there are no names.
func (b *Broker) describeSettings(r *request, of resource, names tape.Value) []any {
	wanted := map[string]bool{}
	for name := range names.Elements() {
		wanted[name.Text()] = true
	}
	static := b.static
	if of == thisBroker {
		static = b.nodeConfigs(r)
	}
	known := b.definitionsOf(r.Release)[of.kind]
	if known == nil {
		caveat(r, otherConfigs)
	}
	all := []any{}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		d := known[name]
		current := b.lookup(of, d, static)
		isSetByClient := current.source != fromDefault && current.source != fromStatic
		hidden := !isSetByClient && (d.hidden || of == allBrokers)
		if hidden || len(wanted) > 0 && !wanted[name] {
			continue
		}
		config := object{"name": name, "value": d.shown(current), "configSource": current.source, "isDefault": current.source == fromDefault,
			"readOnly": d.ReadOnly, "isSensitive": d.Sensitive, "configType": slices.Index(configTypes, d.Type), "documentation": nil}
		if r.Body.Get("includeSynonyms").Bool() {
			config["synonyms"] = b.describeSynonyms(r, of, d, static)
		}
		all = append(all, config)
	}
	return all
}

// shown returns a value as clients get it, which is nil for a password and for a missing default.
func (d *definition) shown(s synonym) any {
	if d.Sensitive || d.Null && s.source == fromDefault {
		return nil
	}
	return s.value
}

// describeSynonyms returns the values of all sources of a config, in the order of their precedence.
func (b *Broker) describeSynonyms(r *request, of resource, d *definition, static settings) []any {
	all := []any{}
	for _, s := range b.overrides(of, d, static) {
		all = append(all, object{"name": s.name, "value": d.shown(s), "source": s.source})
	}
	switch {
	case of == allBrokers: // Kafka lists no default there
	case d.Synonym != "":
		origin := cmp.Or(b.definitionsOf(r.Release)[brokerKind][d.Synonym], d)
		all = append(all, object{"name": d.Synonym, "value": origin.Value, "source": fromDefault})
	case of.kind == brokerKind && !d.Null:
		all = append(all, object{"name": d.Name, "value": d.Value, "source": fromDefault})
	}
	return all
}

// listConfigResources lists the broker, the topics, and the groups that have configs.
func (b *Broker) listConfigResources(r *request) object {
	all := []any{}
	if r.Version == 0 { // it only lists the subscriptions of client telemetry
		return object{"configResources": all}
	}
	wanted := map[int64]bool{}
	for kind := range r.Body.Get("resourceTypes").Elements() {
		wanted[kind.Int()] = true
	}
	list := func(kind int64, names ...string) {
		if len(wanted) > 0 && !wanted[kind] {
			return
		}
		for _, name := range names {
			all = append(all, object{"resourceType": kind, "resourceName": name})
		}
	}
	list(groupKind, b.namesOf(groupKind)...)
	list(brokerKind, strconv.Itoa(int(r.Node.ID)))
	list(topicKind, slices.Sorted(maps.Keys(b.topics))...)
	return object{"configResources": all}
}
