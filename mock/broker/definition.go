package broker

import (
	"cmp"
	_ "embed"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/defaults"
)

// definition is a recorded config with its line of settings.txt, which describes the columns.
type definition struct {
	defaults.Entry
	valid      []string
	brokerName string
	enforced   []string
	hidden     bool // it has no default, and is only described if it is set
}

// definitions has the configs of a release, by kind of resource and name.
type definitions map[int64]map[string]*definition

// configTypes are the types of configs, at their numbers in DescribeConfigs.
var configTypes = []string{"unknown", "boolean", "string", "int", "short", "long", "double", "list", "class", "password"}

// resourceKinds has the kinds of resources by their names in the recording and in settings.txt.
var resourceKinds = map[string]int64{defaults.Topic: topicKind, defaults.Broker: brokerKind, defaults.Group: groupKind}

//go:embed settings.txt
var settingsText string

// definitionsOf returns the configs of a release. The release "" is the newest.
func (b *Broker) definitionsOf(release catalog.Release) definitions {
	release = cmp.Or(release, b.codec.Catalog.Latest())
	if b.definitions[release] == nil {
		b.definitions[release] = readDefinitions(release)
	}
	return b.definitions[release]
}

func readDefinitions(release catalog.Release) definitions {
	all := definitions{topicKind: {}, brokerKind: {}, groupKind: {}}
	for _, entry := range defaults.Of(release) {
		kind, isConfig := resourceKinds[entry.Kind]
		if kind == brokerKind {
			all[kind][entry.Name] = &definition{Entry: entry, brokerName: entry.Name}
		} else if isConfig {
			all[kind][entry.Name] = &definition{Entry: entry, brokerName: entry.Synonym}
		}
	}
	for line := range strings.Lines(settingsText) {
		columns := strings.Split(line, "|")
		if strings.HasPrefix(line, "#") || len(columns) == 1 {
			continue
		}
		for i := range columns {
			columns[i] = strings.TrimSpace(columns[i])
		}
		all.complete(columns)
	}
	return all
}

// complete applies a line of settings.txt to a config, and to the config of brokers that has its default.
func (all definitions) complete(columns []string) {
	configs := all[resourceKinds[columns[0]]]
	name := columns[1]
	if hiddenType := columns[5]; hiddenType != "" && configs[name] == nil {
		configs[name] = &definition{Entry: defaults.Entry{Name: name, Type: hiddenType}, hidden: true}
	}
	d := configs[name]
	if d == nil { // the release lacks the config
		return
	}
	d.valid = strings.Fields(columns[2])
	d.brokerName = cmp.Or(columns[3], d.brokerName)
	d.enforced = strings.Fields(columns[4])
	if ofBroker := all[brokerKind][d.brokerName]; ofBroker != nil {
		ofBroker.valid = d.valid
		ofBroker.enforced = d.enforced
	}
}

// enforces reports whether the broker behaves as a value demands.
func (d *definition) enforces(value string) bool {
	return value == d.Value || slices.Contains(d.enforced, "*") || slices.Contains(d.enforced, value)
}

// maxValue is the length of the longest value in Kafka's metadata.
const maxValue = 1<<15 - 1

// check returns what was expected if a value is invalid, otherwise "".
func (d *definition) check(value string) (expected string) {
	values := []string{value}
	switch {
	case len(value) > maxValue:
		return "a shorter value"
	case d.Type == "boolean":
		return oneOf([]string{strings.ToLower(value)}, []string{"true", "false"})
	case d.Type == "list":
		values = items(value)
	case d.Name == shareStart:
		return checkShareStart(value)
	case slices.Contains([]string{"short", "int", "long", "double"}, d.Type):
		return d.checkNumber(value)
	}
	return oneOf(values, d.valid)
}

func oneOf(values, valid []string) (expected string) {
	if len(valid) > 0 && slices.ContainsFunc(values, func(v string) bool { return !slices.Contains(valid, v) }) {
		return "one of " + strings.Join(valid, ", ")
	}
	return ""
}

func (d *definition) checkNumber(value string) (expected string) {
	n, err := strconv.ParseFloat(value, 64)
	switch d.Type {
	case "short":
		_, err = strconv.ParseInt(value, 10, 16)
	case "int":
		_, err = strconv.ParseInt(value, 10, 32)
	case "long":
		_, err = strconv.ParseInt(value, 10, 64)
	}
	if err != nil {
		return "a number of type " + d.Type
	}
	for i, text := range d.valid {
		limit, _ := strconv.ParseFloat(text, 64)
		if i == 0 && n < limit {
			return "at least " + text
		} else if i == 1 && n > limit {
			return "at most " + text
		}
	}
	return ""
}

// items returns the items of a list.
func items(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}
