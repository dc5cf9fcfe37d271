package survey

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// Hosted services usually refuse these checks, so their lack is no finding.
var (
	disks          = &check{words: "disks"}
	diskGrowth     = &check{words: "how fast some disks fill"}
	brokerSettings = &check{words: "the configs of brokers", operation: "DescribeConfigs"}
)

// inventory is the state of the questions about a broker itself.
type inventory struct {
	isCurrent bool
	shrunk    int // the number of partitions that lacked a replica at that time
	refusals  map[*check]string
	// failedOn is the connection on which the broker has reported a directory that is offline, or nil. It logs a
	// warning each time, and the directory stays offline until a restart, which ends the connection.
	failedOn *link
	// controllerProtocol is the security protocol of the controllers; "" if unknown.
	controllerProtocol string
}

// takeInventory asks new and returned brokers for their settings and directories.
func (s *survey) takeInventory() {
	s.each(func(n *node) {
		v := &n.inventory
		if !n.isReady() {
			v.isCurrent = false
			return
		}
		var tasks []func()
		if !v.isCurrent {
			tasks = append(tasks, func() { s.describeBroker(n) })
		}
		if !s.SkipsDisks && s.needsDirectories(n) {
			tasks = append(tasks, func() { s.describeDirectories(n) })
		}
		s.waves.Together(tasks...)
		v.isCurrent, v.shrunk = true, len(s.moves.shrunk)
	})
}

// needsDirectories reports whether the directories of a broker are due, or can have changed. A replica that drops out can be
// the sign of a directory that has failed.
func (s *survey) needsDirectories(n *node) bool {
	v, shrunk := &n.inventory, len(s.moves.shrunk)
	switch {
	case s.OnlyPlacement:
		return false
	case !v.isCurrent:
		return true
	case v.failedOn != nil:
		return v.failedOn != n.link
	}
	return shrunk > v.shrunk || shrunk == 0 && v.shrunk > 0
}

// renewInventory makes the next inventory a full one. Only a new handshake shows a certificate that was replaced.
func (s *survey) renewInventory(ctx context.Context) {
	secure := s.config().TLS
	if secure != nil && len(secure.Certificates) > 0 {
		s.session.Renew(ctx)
	}
	s.each(func(n *node) {
		n.inventory.isCurrent = false
		if _, x, why := s.call(n, "ApiVersions", software()); why == nil {
			s.out.exchange(x)
		}
	})
	if secure != nil {
		sideBySide(s, lists.Where(s.allNodes(), (*node).isReady), func(n *node) { s.renewHandshake(ctx, n) })
	}
}

// renewHandshake keeps the connection that works, because the new one can fail.
func (s *survey) renewHandshake(ctx context.Context, n *node) {
	if l, err := s.dial(ctx, n.link.Addr()); err == nil {
		n.link.handshake = l.handshake
		(&node{link: l}).close()
	}
}

// software returns the request for ApiVersions, whose versions with features need a name.
func software() object {
	return object{"clientSoftwareName": "kscope", "clientSoftwareVersion": "unknown"}
}

// lastDirectories asks again at the end of a survey, which shows how fast logs grow.
func (s *survey) lastDirectories() {
	s.each(func(n *node) {
		switch {
		case !n.isReady() || n.inventory.refusals[disks] != "":
		case n.inventory.failedOn == n.link:
			s.stock(n, diskGrowth, nil, &obstacle{reason: n.name() + " has a failed directory, and is asked only once"})
		default:
			s.describeDirectories(n)
		}
	})
}

func (s *survey) describeDirectories(n *node) {
	var code string
	var isBlank, hasFailed bool
	r := &request{node: n, api: "DescribeLogDirs", fields: object{"topics": nil}, isDispensable: true}
	r.digest = func(response tape.Value) {
		code = s.errorIn(response)
		isBlank = s.isBlank(n, response.Get("Results"))
		for d := range response.Get("Results").Elements() {
			hasFailed = hasFailed || s.errorIn(d) == "KAFKA_STORAGE_ERROR"
		}
	}
	s.waves.Wait(r)
	why := r.why
	if code != "" {
		why = new(refusal(disks, n, code))
		if isDenied(code) && s.isHosted() {
			why.reason = traffic.Withheld
		}
	} else if isBlank { // old versions have no error for a missing permission
		why = &obstacle{kind: traffic.NotSent, reason: n.name() + " reports none"}
	}
	n.inventory.failedOn = nil
	if hasFailed {
		n.inventory.failedOn = n.link
	}
	s.stock(n, disks, r.exchange, why)
}

// isBlank reports whether the directories of a broker are missing, or lack all the partitions that it leads.
func (s *survey) isBlank(n *node, directories tape.Value) bool {
	for d := range directories.Elements() {
		if d.Get("Topics").Len() > 0 || d.Get("TotalBytes").Int() > 0 || s.errorIn(d) != "" {
			return false
		}
	}
	for _, list := range s.topics {
		if slices.ContainsFunc(list, func(l leader) bool { return l.node == n.id }) {
			return true
		}
	}
	return directories.Len() == 0
}

// registrations asks for the brokers that are registered but do not run. Without a response, rules infer them.
func (s *survey) registrations() {
	const since = 2 // the version that lists fenced brokers
	n := s.any()
	if s.OnlyPlacement || s.version(n.link, "DescribeCluster") < since {
		return
	}
	if _, x, why := s.try(n, "DescribeCluster", object{"includeFencedBrokers": true}); why == nil {
		s.out.exchange(x)
	}
}

func (s *survey) describeBroker(n *node) {
	const brokerResource = 4
	r, x, why := s.describeConfigs(n, brokerResource, strconv.Itoa(int(n.id)))
	result := r.Get("Results").Index(0)
	if code := s.errorIn(result); code != "" {
		why = new(refusal(brokerSettings, n, code))
	}
	n.inventory.controllerProtocol = controllerProtocol(valuesIn(result.Get("Configs")))
	s.stock(n, brokerSettings, x, why)
}

// stock passes an exchange of the inventory to the feed, or notes its obstacle.
func (s *survey) stock(n *node, c *check, x *capture.Exchange, why *obstacle) {
	if why == nil {
		delete(n.inventory.refusals, c)
		s.out.exchange(x)
		return
	}
	if n.inventory.refusals == nil {
		n.inventory.refusals = map[*check]string{}
	}
	n.inventory.refusals[c] = why.reason
}

// missingInventory returns the parts of traffic.Survey.Unseen for brokers that have refused a check.
func (s *survey) missingInventory() (all []string) {
	for _, c := range []*check{disks, diskGrowth, brokerSettings, groupSettings} {
		for _, id := range slices.Sorted(maps.Keys(s.nodes)) {
			if reason := s.nodes[id].inventory.refusals[c]; reason != "" {
				all = append(all, c.words+" ("+reason+")")
				break
			}
		}
	}
	return all
}

// describeConfigs is try for all settings of some resources. If a value in the response can be a secret, it asks again for
// the other configs, because the exchange can be saved.
func (s *survey) describeConfigs(n *node, kind int, names ...string) (tape.Value, *capture.Exchange, *obstacle) {
	request := func(keys any) object {
		var all []any
		for _, name := range names {
			all = append(all, object{"resourceType": kind, "resourceName": name, "configurationKeys": keys})
		}
		return object{"resources": all}
	}
	r, x, why := s.try(n, "DescribeConfigs", request(nil))
	public, hasSecret := map[string]bool{"confluent.placement.constraints": true}, false
	for result := range r.Get("Results").Elements() {
		for v := range result.Get("Configs").Elements() {
			if name := v.Get("Name").Text(); public[name] || !s.codec.Catalog.IsSecretSetting(name) {
				public[name] = true
			} else if len(v.Get("Value").Bytes()) > 0 {
				hasSecret = true
			}
		}
	}
	if !hasSecret {
		return r, x, why
	}
	return s.try(n, "DescribeConfigs", request(elements(slices.Sorted(maps.Keys(public)))))
}

// valuesIn returns the settings of a resource by their names.
func valuesIn(configs tape.Value) map[string]string {
	values := map[string]string{}
	for c := range configs.Elements() {
		values[c.Get("Name").Text()] = c.Get("Value").Text()
	}
	return values
}

// placement is the round of a survey with OnlyPlacement. The groups show who depends on each coordinator.
func (s *survey) placement(ctx context.Context) error {
	s.out.open(0)
	s.waves.Together(func() { s.settings(once(ctx)) }, func() { s.groups(ctx) })
	s.endRound(ctx)
	return context.Cause(ctx)
}
