package broker

import (
	_ "embed" // for the properties
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
)

//go:embed static.properties
var staticText string

// listenerName is the name of the node's only listener.
const listenerName = "PLAINTEXT"

// staticConfigs returns the configs of a broker that describe how this broker behaves.
func (b *Broker) staticConfigs() settings {
	static := settings{}
	// The broker obeys the defaults of the newest release, also if its node has an older release.
	for name, d := range b.definitionsOf("")[brokerKind] {
		if slices.Contains(d.enforced, "*") {
			static[name] = d.Value
		}
	}
	for line := range strings.Lines(staticText) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		if ok && !strings.HasPrefix(name, "#") {
			static[name] = value
		}
	}
	static["num.partitions"] = strconv.Itoa(b.opts.Partitions)
	static["auto.create.topics.enable"] = strconv.FormatBool(!b.opts.NoCreation)
	static["group.min.session.timeout.ms"] = strconv.FormatInt(b.opts.MinSession.Milliseconds(), 10)
	static["sasl.enabled.mechanisms"] = strings.Join(mechanisms, ",")
	static["log.dir"] = logDir
	static["log.dirs"] = logDir
	if b.opts.MaxMessage != 0 {
		static["message.max.bytes"] = strconv.Itoa(b.opts.MaxMessage)
	}
	return static
}

// nodeConfigs returns the static configs, with those that describe the node of a request.
func (b *Broker) nodeConfigs(r *request) settings {
	static := maps.Clone(b.static)
	static["node.id"] = strconv.Itoa(int(r.Node.ID))
	static["broker.id"] = static["node.id"]
	static["listeners"] = listenerName + "://" + net.JoinHostPort(r.Node.Host, strconv.Itoa(int(r.Node.Port)))
	static["advertised.listeners"] = static["listeners"]
	static["group.coordinator.rebalance.protocols"] = "classic,consumer"
	hasZooKeeper := r.Release != "" && r.Release.Before("3.3") // as in mock.NewOffer
	if !hasZooKeeper {
		static["process.roles"] = "broker,controller"
	}
	return static
}
