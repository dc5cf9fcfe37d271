package setup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
)

// network has the services of a Compose file.
type network struct {
	services []*service
	nodes    []*node
	// hasOtherBrokers reports that a service with an unknown image can be a broker too.
	hasOtherBrokers bool
	brokers         []*node // that can be followed

	// These have names in lower case.
	hosts          map[string]*service
	nodeHosts      map[string]*node
	hasUnknownName bool
}

// index fills the tables of names. The first service with a name gets it.
func (w *network) index() {
	w.hosts, w.nodeHosts = map[string]*service{}, map[string]*node{}
	for _, s := range slices.Backward(w.services) {
		for name := range s.names {
			w.hosts[name] = s
			w.hasUnknownName = w.hasUnknownName || strings.Contains(name, hole)
		}
	}
	for _, n := range slices.Backward(w.nodes) {
		for name := range n.service.names {
			w.nodeHosts[name] = n
		}
	}
}

// serviceAt returns the service with a host name, or nil.
func (w *network) serviceAt(host string) *service { return w.hosts[strings.ToLower(host)] }

// nodeAt returns the node with a host name, or nil.
func (w *network) nodeAt(host string) *node { return w.nodeHosts[strings.ToLower(host)] }

// isStranger reports whether a host is a simple name that a container cannot resolve.
func (w *network) isStranger(from *service, host string) bool {
	isSimple := host != "" && len(host) <= longestName && !strings.ContainsAny(host, ".:"+hole)
	if !isSimple || isLoopback(host) {
		return false
	}
	// Compose also gives each container a name with that of the project.
	dashed := strings.ReplaceAll(host, "_", "-")
	isOfProject := func(s *service) bool { return len(s.name) < len(host) && strings.Contains(dashed, "-"+s.name+"-") }
	isClosed := !from.isOpen && from.mode == "" && !w.hasUnknownName
	return isClosed && w.serviceAt(host) == nil && !slices.ContainsFunc(w.services, isOfProject)
}

// clusters divides the nodes by their controllers or their ZooKeeper.
func (w *network) clusters() [][]*node {
	return lists.GroupBy(w.nodes, func(n *node) string {
		all, _ := parseVoters(n.get(voters))
		hosts := lists.Each(all, func(v voter) string { return v.host })
		if i := slices.IndexFunc(hosts, isLoopback); i >= 0 && n.service.mode == "" {
			hosts[i] = n.service.name
		}
		slices.Sort(hosts)
		return cmp.Or(strings.Join(hosts, ","), n.get(quorumServers).text, n.get(zooKeeper).text, n.service.name)
	})
}

// checkCluster returns the mistakes that only show beside the other nodes.
func (w *network) checkCluster(all []*node) (found []*draft) {
	for i, n := range all {
		if n.mistake != nil {
			continue
		}
		if d := cmp.Or(n.conflictWith(all[:i], all), w.checkVoterAddresses(n), w.checkZooKeeperAddress(n), w.checkPeers(n, all)); d != nil {
			found = append(found, d)
		}
	}
	brokers := lists.Where(all, (*node).isBroker)
	isScaled := func(n *node) bool { return n.service.isScaled }
	isDivided := slices.ContainsFunc(found, func(d *draft) bool { return d.Cause == "quorum-config" }) // by wrong voters
	isCounted := len(brokers) > 0 && !w.hasOtherBrokers && !slices.ContainsFunc(all, isScaled)
	if isCounted && !isDivided && w.isWhole(brokers[0]) {
		found = append(found, brokers[0].checkReplicas(len(brokers))...)
	}
	return found
}

// isWhole reports whether the controllers or the ZooKeeper of a node are in the file, so that its other brokers are too.
func (w *network) isWhole(n *node) bool {
	all, _ := parseVoters(n.get(voters))
	hosts := lists.Each(all, func(v voter) string { return v.host })
	for _, addr := range append(n.get(zooKeeper).list(), n.get(quorumServers).list()...) {
		host, _, _ := strings.Cut(addr, ":")
		hosts = append(hosts, host)
	}
	return hosts != nil && !slices.ContainsFunc(hosts, func(host string) bool { return !isLoopback(host) && w.serviceAt(host) == nil })
}

// conflictWith checks the id and the cluster id of a node against those of the earlier ones in its cluster.
func (n *node) conflictWith(earlier, all []*node) *draft {
	id, key, hasID := n.id()
	for _, o := range earlier {
		if n.service.isOptional && o.service.isOptional {
			continue // they can be alternatives
		}
		if other, _, ok := o.id(); ok && hasID && other == id {
			d := n.fails("duplicate-broker-id", "it has the id %d, like %s", id, words.Quoted(o.service.name)).at(key)
			for _, x := range all {
				taken, _, _ := x.id()
				id = max(id, taken+1)
			}
			return d.write(key, strconv.Itoa(id))
		}
		own, other := n.clusterID(), o.clusterID()
		areKnown := own.unknown+other.unknown == "" && own.isSet() && other.isSet()
		if n.isKRaft() && areKnown && own.text != other.text {
			d := n.fails("cluster-id-mismatch", "it has another cluster id than %s", words.Quoted(o.service.name))
			return d.quote(other).quote(own).writeLine(n.service.lineFor(own.name, withoutSecrets(other.text)))
		}
	}
	return nil
}

func (n *node) clusterID() value {
	if n.service.image.hasDefaults {
		return n.service.variables["KAFKA_KRAFT_CLUSTER_ID"]
	}
	return n.service.variables[clusterID]
}

// checkVoterAddresses checks that each voter of a node is the listener of the controller with its id.
func (w *network) checkVoterAddresses(n *node) *draft {
	all, _ := parseVoters(n.get(voters))
	if !n.isKRaft() || n.service.mode != "" {
		return nil
	}
	for i, v := range all {
		target := w.nodeAt(v.host)
		if isLoopback(v.host) {
			target = n
		}
		problem := ""
		switch own, isKnown := target.asVoter(); {
		case w.isStranger(n.service, v.host):
			problem = "no service has the name " + v.host
		case !isKnown:
		case own.id != v.id && isLoopback(v.host):
			problem = v.host + " is its own container"
		case own.id != v.id && w.sharesID(target): // that node has the mistake
		case own.id != v.id:
			problem = "the node there has the id " + strconv.Itoa(own.id)
		case own.port != v.port:
			problem = "that controller listens on the port " + strconv.Itoa(own.port)
		}
		if problem == "" {
			continue
		}
		d := n.report(finding.Error, "quorum-config", "%s cannot reach the controller %s: %s", n.title(), v, problem).at(voters)
		all = w.withAddresses(all)
		if all[i] == v {
			d.Remedy = "List the id, the service and the port of each controller."
			return d
		}
		return d.write(voters, joinedVoters(all))
	}
	return nil
}

// sharesID reports whether another node has the id of one.
func (w *network) sharesID(n *node) bool {
	id, _, _ := n.id()
	return slices.ContainsFunc(w.nodes, func(o *node) bool {
		other, _, ok := o.id()
		return ok && o != n && other == id
	})
}

// checkZooKeeperAddress checks that a broker does not look for the ZooKeeper of the file where none can be.
func (w *network) checkZooKeeperAddress(n *node) *draft {
	s, addrs := n.service, n.get(zooKeeper).list()
	i := slices.IndexFunc(w.services, func(o *service) bool { return strings.Contains(o.imageName, "zookeeper") })
	if n.isKRaft() || len(addrs) != 1 || i < 0 {
		return nil
	}
	// Another network or a script can give the address another meaning.
	if s.mode != "" || s.script != "" || w.services[i].mode != "" {
		return nil
	}
	host, port, _ := strings.Cut(addrs[0], ":")
	problem := host + " is its own container"
	if w.isStranger(s, host) {
		problem = "no service has the name " + host
	} else if !isLoopback(host) {
		return nil
	}
	d := n.fails("broker-config", "it cannot reach ZooKeeper, because %s", problem).at(zooKeeper)
	return d.write(zooKeeper, w.services[i].name+":"+cmp.Or(port, "2181"))
}

// asVoter returns the entry for a node, which may be nil, if that is known to be a controller.
func (n *node) asVoter() (voter, bool) {
	if n == nil || n.mistake != nil || !n.hasEndpoints {
		return voter{}, false
	}
	_, _, hasID := n.id()
	return n.ownVoter(), hasID && n.hasRole("controller") && n.get(controllerNames).isSet()
}

// withAddresses returns voters with the addresses of the controllers that have their ids.
func (w *network) withAddresses(all []voter) []voter {
	return lists.Each(all, func(v voter) voter {
		for _, n := range w.nodes {
			if id, _, _ := n.id(); id != v.id {
				continue
			}
			if own, ok := n.asVoter(); ok {
				return own
			}
		}
		return v
	})
}

// checkPeers checks that the other brokers of a cluster can follow a broker.
func (w *network) checkPeers(n *node, all []*node) *draft {
	l, ok := named(n.advertising, n.peerName())
	isAlone := len(lists.Where(all, (*node).isBroker)) < 2
	if !n.isBroker() || isAlone || n.service.mode != "" {
		return nil
	}
	if !ok || !n.knows(peerListener, peerProtocol) || !isLoopback(l.host) {
		return nil
	}
	d := n.report(finding.Error, "advertised-listener", "The other brokers cannot reach %s, which advertises %s to them",
		words.Quoted(n.service.name), l.address())
	d.at(n.advertisingConfig(), peerListener).say("In each container, %s is that container itself", l.host)
	if inside, ok := n.insideListener(); ok {
		return d.write(peerListener, inside.name)
	}
	return n.splitListener(d, l.name)
}

// checkReplicas checks that a number of brokers can create the internal topics.
func (n *node) checkReplicas(brokers int) (found []*draft) {
	const usual = 3
	needs := func(key string) int {
		if v := n.get(key); v.unknown == "" {
			factor, _ := strconv.Atoi(cmp.Or(v.text, strconv.Itoa(usual))) // Kafka reports one that is no number
			return factor
		}
		return 0
	}
	count := words.Count(brokers, "broker")
	var d *draft
	if factor := needs(offsetsReplicas); factor > brokers {
		d = n.report(finding.Error, "replication-factor", "No consumer group can work: %s is %d, with %s", offsetsReplicas, factor, count)
		d.at(offsetsReplicas).say("Brokers cannot create __consumer_offsets, so producers work, and consumers wait for a coordinator")
		d.write(offsetsReplicas, strconv.Itoa(brokers))
	}
	if factor := needs(stateReplicas); factor > brokers {
		if d == nil {
			d = n.report(finding.Notice, "replication-factor", "No transaction can begin: %s is %d, with %s", stateReplicas, factor, count)
			d.at(stateReplicas).say("That only matters to producers with a transactional.id")
		}
		d.write(stateReplicas, strconv.Itoa(brokers)).write(stateMinimum, "1")
	}
	if d == nil {
		return nil
	}
	if brokers > 1 {
		d.Remedy = "Give all brokers these lines."
	}
	return []*draft{d}
}
