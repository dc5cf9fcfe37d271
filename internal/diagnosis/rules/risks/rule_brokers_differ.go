package risks

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var BrokersDiffer = &check.Rule{
	Name:     "brokers-differ",
	Title:    "Brokers have different configs",
	Severity: check.Notice,
	Cause:    "settings-differ",
	Needs:    check.Settings,
	State:    check.OfNodes,
	Doc: check.Doc("Brokers differ in a config that is not about their identity, addresses, files or threads, " +
		"or only some have a rack."),
	Find: findBrokersDiffer,
}

// individual matches the settings that each broker has for itself.
var individual = lazy.Compile(`(^|\.)(id|rack|roles|listeners?|host|port|dirs?|location|threads|throttled)($|\.)|` +
	`^(controller|zookeeper)\.`)

func findBrokersDiffer(q *check.Pass) {
	const mostShown = 8
	brokers := lists.Where(signs.Brokers.Of(q), func(n *model.Node) bool { return n.Settings != nil })
	changed := map[string]bool{"broker.rack": true} // defaults differ between releases
	for _, n := range brokers {
		for _, s := range lists.Where(n.Settings.Changed(), func(s model.Setting) bool { return !individual().MatchString(s.Name) }) {
			changed[s.Name] = true
		}
	}
	sides := func(name string) [][]*model.Node { return lists.GroupBy(brokers, lists.With(name, valueOf)) }
	names := lists.Where(slices.Sorted(maps.Keys(changed)), func(name string) bool { return len(sides(name)) > 1 })
	if names == nil {
		return // they agree
	}
	f := q.Report(signs.Present(q), nil, "brokers differ in %s", words.Some(names))
	for _, name := range names[:min(len(names), mostShown)] {
		values := lists.Map(sides(name), func(same []*model.Node) string { return valueOf(name, same[0]) + " on " + brokerNames(same) })
		f.Say("%s is %s", name, words.Some(values))
	}
}

// valueOf returns the part of a setting in which brokers should agree.
func valueOf(name string, n *model.Node) string {
	switch value := n.Settings.Text(name); {
	case value == "":
		return "not set"
	case name == "broker.rack":
		return "set"
	default:
		return words.Quoted(value)
	}
}
