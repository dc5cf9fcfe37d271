package setup

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/prose/near"
)

// check finds the first mistake that keeps a node from starting.
func (n *node) check() {
	for _, step := range []func() *draft{
		n.checkQuotes, n.checkLists, n.checkRoles, n.checkImage, n.checkID, n.checkEndpoints, n.checkControllerNames, n.checkVoters,
		n.checkQuorumServers, n.checkAdvertised,
	} {
		if d := step(); d != nil {
			n.mistake = &d.Finding
			return
		}
	}
}

// checkQuotes checks for quotes around a value, which neither a properties file nor a list in Compose removes.
func (n *node) checkQuotes() *draft {
	for _, key := range []string{roles, nodeID, brokerID, listeners, advertised, protocols, offsetsReplicas, stateReplicas, stateMinimum} {
		text := n.get(key).text
		if inner := strings.Trim(text, `"'`); len(text) == len(inner)+2 && text[0] == text[len(text)-1] {
			return n.fails("broker-config", "the quotes in %s are a part of its value", n.nameOf(key)).at(key).write(key, inner)
		}
	}
	return nil
}

// checkLists checks for empty and repeated entries, which some releases ignore.
func (n *node) checkLists() *draft {
	for _, key := range []string{roles, voters, quorumServers, listeners, advertised, controllerNames} {
		v := n.get(key)
		isStrict := n.release >= strictLists || key == roles || key == voters
		isOld := n.release != 0 && n.release < withoutZooKeeper
		parts := lists.Where(v.parts(), func(part string) bool { return part != "" })
		switch {
		case v.unknown != "" || v.list() == nil:
		case isStrict && len(parts) < len(v.parts()):
			return n.fails("broker-config", "%s has an empty entry", n.nameOf(key)).at(key).write(key, strings.Join(v.list(), ","))
		case isOld && len(v.list()) < len(parts) && slices.Contains([]string{roles, listeners, advertised}, key):
			return n.fails("broker-config", "%s has an entry twice", n.nameOf(key)).at(key).write(key, strings.Join(v.list(), ","))
		}
	}
	return nil
}

func (n *node) checkRoles() *draft {
	if !n.knows(roles) {
		return nil
	}
	valid := []string{"broker", "controller"}
	for _, role := range n.get(roles).list() {
		if !slices.Contains(valid, role) {
			meant := lists.Where(valid, func(name string) bool {
				isMeant := func(given string) bool { return near.Best(strings.ToLower(strings.Trim(given, `"'`)), valid) == name }
				return strings.Contains(strings.ToLower(n.get(roles).text), name) || slices.ContainsFunc(n.get(roles).list(), isMeant)
			})
			return n.fails("broker-config", "%q is no role", role).at(roles).write(roles, cmp.Or(strings.Join(meant, ","), "broker,controller"))
		}
	}
	if n.isKRaft() {
		return nil
	}
	return n.checkZooKeeper()
}

// checkZooKeeper checks a node without roles.
func (n *node) checkZooKeeper() *draft {
	switch hasQuorum := n.get(voters).isSet() || n.get(quorumServers).isSet(); {
	case n.release >= withoutZooKeeper && n.get(zooKeeper).isSet():
		return n.toKRaft(n.fails("broker-config", "Kafka 4 has no ZooKeeper mode").at(zooKeeper))
	case n.release < withoutZooKeeper && !n.knows(zooKeeper):
	case !n.get(zooKeeper).isSet() && hasQuorum:
		return n.fails("broker-config", "it has the addresses of controllers, but no role").at(voters, quorumServers).write(roles, n.likelyRoles())
	case !n.get(zooKeeper).isSet():
		d := n.fails("broker-config", "it has neither %s nor %s", n.nameOf(roles), n.nameOf(zooKeeper))
		if n.service != nil {
			n.service.sayPrefix(d)
		}
		return n.toKRaft(d)
	case n.get(controllerNames).isSet() && n.forbidsControllerNames():
		d := n.fails("listener-config", "a broker with ZooKeeper must not name listeners for controllers")
		return d.at(controllerNames, zooKeeper).remove(controllerNames)
	}
	return nil
}

// forbidsControllerNames reports whether a broker with ZooKeeper is known not to migrate, and its release is not a 2.x.
func (n *node) forbidsControllerNames() bool {
	return n.knows(migration) && n.get(migration).text != "true" && n.release/100 != 2
}

// likelyRoles returns those that fit the listeners of a node.
func (n *node) likelyRoles() string {
	all, _ := parseListeners(n.get(listeners))
	switch own := len(n.forClients(all)); {
	case own == len(all):
		return "broker"
	case own == 0:
		return "controller"
	}
	return "broker,controller"
}

// toKRaft adds the lines that make a broker a cluster of one node.
func (n *node) toKRaft(d *draft) *draft {
	all, _ := parseListeners(n.get(listeners))
	if all == nil {
		all = []listener{{name: "PLAINTEXT", port: 9092}}
	}
	own, ok := named(all, "CONTROLLER")
	if !ok {
		own = listener{name: "CONTROLLER", port: freePort(all, 9093)}
		all = append(all, own)
	}
	id, _, hasID := n.id()
	if !hasID {
		id = 1
	}
	n.listening, d.Remedy = all, "These lines make it a single node with KRaft, which does not take over the data of a cluster with ZooKeeper."
	d.write(roles, "broker,controller").write(nodeID, strconv.Itoa(id)).write(voters, fmt.Sprintf("%d@localhost:%d", id, own.port))
	d.write(controllerNames, own.name).write(listeners, joined(all)).write(protocols, n.mapFor())
	if n.service != nil && n.service.image.needsClusterID {
		d.writeLine(n.service.lineFor(clusterID, exampleClusterID))
	}
	return d
}

// latestWithZooKeeper returns a warning for a broker with ZooKeeper whose image has no fixed release, or nil.
func (n *node) latestWithZooKeeper() *draft {
	isAffected := n.service != nil && n.service.isLatest && n.get(roles).isMissing()
	if !isAffected || !n.get(zooKeeper).isSet() {
		return nil
	}
	d := n.report(finding.Warning, "broker-config", "%s will not start with the current image, which has no ZooKeeper mode", n.title())
	d.quote(n.service.imageLine).at(zooKeeper).say("It only works as long as an older image with that tag is on the machine")
	d.Remedy = "Pin a release before Kafka 4, or configure KRaft."
	return d.writeLine("image: " + n.service.imageWith(n.service.image.lastWithZooKeeper))
}

func (n *node) checkID() *draft {
	if !n.knows(roles, nodeID, brokerID) {
		return nil
	}
	for _, key := range []string{nodeID, brokerID} {
		v := n.get(key)
		if _, err := strconv.ParseInt(v.text, 10, 32); err != nil && v.isSet() {
			return n.fails("broker-config", "its id %q is no number", v.text).at(key).write(key, cmp.Or(digits().FindString(v.text), "1"))
		}
	}
	id, key, ok := n.id()
	other, _ := strconv.Atoi(n.get(brokerID).text)
	hasOther := n.get(brokerID).isSet() && other != id
	switch {
	case !ok && n.isKRaft():
		return n.fails("broker-config", "it has no %s", n.nameOf(nodeID)).at(roles, key).write(nodeID, strconv.Itoa(n.likelyID()))
	case ok && key == nodeID && hasOther:
		return n.fails("broker-config", "it has two different ids").at(nodeID, brokerID).remove(brokerID)
	}
	return nil
}

var digits = lazy.Compile(`\d{1,9}`)

// likelyID returns the id of the voter with the address of a controller, or else one that no voter has.
func (n *node) likelyID() int {
	all, _ := parseVoters(n.get(voters))
	if i := slices.IndexFunc(all, n.isAt); n.hasRole("controller") && len(all) > 0 {
		return all[max(i, 0)].id
	}
	id := 1
	for _, v := range all {
		id = max(id, v.id+1)
	}
	return id
}

// isAt reports whether a voter has the host of a node.
func (n *node) isAt(v voter) bool { return n.service != nil && n.service.hasName(v.host) }

func (n *node) checkControllerNames() *draft {
	if !n.isKRaft() || !n.hasEndpoints || !n.knows(roles, controllerNames) {
		return nil
	}
	names, own := n.controllers(), namesOf(n.listening)
	missing := slices.IndexFunc(names, func(name string) bool { return !slices.Contains(own, name) })
	others := n.forClients(n.listening)
	switch {
	case names == nil:
		return n.fails("listener-config", "it has no %s", n.nameOf(controllerNames)).at(roles).write(controllerNames, "CONTROLLER")
	case !n.hasRole("controller") && len(others) < len(n.listening):
		d := n.fails("listener-config", "it has a listener for controllers, but is no controller").at(roles, listeners)
		if others == nil {
			others = []listener{{name: "PLAINTEXT", port: 9092}}
		}
		return d.write(listeners, joined(others))
	case n.hasRole("controller") && missing >= 0:
		d := n.fails("listener-config", "it has no listener %s for its controller", names[missing]).at(controllerNames, listeners)
		if upper := strings.ToUpper(names[missing]); upper != names[missing] {
			return d.say("Kafka reads the names of listeners in upper case").write(controllerNames, strings.ToUpper(n.get(controllerNames).text))
		}
		return d.write(listeners, joined(append(slices.Clone(n.listening), listener{name: names[missing], port: n.controllerPort()})))
	case !n.hasRole("broker") && others != nil:
		own := lists.Where(n.listening, func(l listener) bool { return !slices.Contains(others, l) })
		d := n.fails("listener-config", "it is only a controller, but has the listener %s for clients", others[0].name)
		return d.at(roles, listeners).write(listeners, joined(own))
	}
	return nil
}

// controllerPort returns a free port for the listener of a controller, if possible that of its voter.
func (n *node) controllerPort() int {
	all, _ := parseVoters(n.get(voters))
	id, _, _ := n.id()
	if i := slices.IndexFunc(all, func(v voter) bool { return v.id == id }); i >= 0 {
		return freePort(n.listening, all[i].port)
	}
	return freePort(n.listening, 9093)
}

// voter is an entry of controller.quorum.voters.
type voter struct {
	id int
	listener
}

func (v voter) String() string { return strconv.Itoa(v.id) + "@" + v.address() }

func joinedVoters(all []voter) string { return strings.Join(lists.Each(all, voter.String), ",") }

var (
	voterSyntax = lazy.Compile(`^(\d{1,9})@(?:\w+://)?\[?([0-9a-zA-Z\-%._:\x00]*?)\]?:(\d{1,5})$`)
	looseVoter  = lazy.Compile(`^\W*(?:\w+://)?(?:(\d{1,9})[@:]|[\w.-]+@)?([\w.-]*)(?::(\d{1,5}))?`)
)

// parseVoters returns the voters in a value, with the first entry that is none. Such entries are repaired.
func parseVoters(v value) (all []voter, invalid string) {
	entries, invalid := v.meant()
	for i, entry := range entries {
		m := voterSyntax().FindStringSubmatch(entry)
		if m == nil {
			invalid, m = cmp.Or(invalid, entry), looseVoter().FindStringSubmatch(entry)
		}
		id, _ := strconv.Atoi(cmp.Or(m[1], strconv.Itoa(i+1))) // both have only digits
		port, _ := strconv.Atoi(cmp.Or(m[3], "9093"))
		all = append(all, voter{id, listener{host: cmp.Or(m[2], "localhost"), port: port}})
	}
	return all, invalid
}

// ownVoter returns the entry with which a controller is the only voter, or one more.
func (n *node) ownVoter() voter {
	id, _, _ := n.id()
	v := voter{id, listener{host: "localhost", port: 9093}}
	if n.service != nil {
		v.host = n.service.name
	}
	if names := n.controllers(); len(names) > 0 {
		if l, ok := named(n.listening, names[0]); ok {
			v.port = l.port
		}
	}
	return v
}

func (n *node) checkVoters() *draft {
	if !n.isKRaft() || !n.knows(roles, voters) {
		return nil
	}
	all, invalid := parseVoters(n.get(voters))
	id, key, hasID := n.id()
	own := slices.IndexFunc(all, func(v voter) bool { return v.id == id })
	switch {
	case invalid != "":
		d := n.fails("quorum-config", "%q is no voter", invalid).at(voters).say("A voter has the form ID@HOST:PORT")
		return d.repair(voters, joinedVoters(all))
	case all == nil && n.knows(quorumServers) && !n.get(quorumServers).isSet():
		d := n.fails("quorum-config", "it lacks the addresses of the controllers").at(roles)
		if !n.hasRole("controller") {
			d.Remedy = "Use the ids and addresses of your controllers in this line."
			return d.write(voters, fmt.Sprintf("%d@controller:9093", id+1))
		}
		return d.write(voters, n.ownVoter().String())
	case all == nil || !hasID:
	case n.hasRole("controller") && own < 0:
		d := n.fails("quorum-config", "it is a controller, but its id %d is not among the voters", id).at(key, voters)
		if len(all) == 1 || slices.ContainsFunc(all, n.isAt) {
			return d.write(key, strconv.Itoa(n.likelyID()))
		}
		d.Remedy = "All nodes need the same voters. If it should only be a broker, remove the role instead."
		return d.write(voters, joinedVoters(append(all, n.ownVoter())))
	case !n.hasRole("controller") && own >= 0:
		d := n.fails("quorum-config", "it is only a broker, but its id %d is that of a voter", id).at(roles, key, voters)
		return d.write(key, strconv.Itoa(n.likelyID()))
	}
	return nil
}

var serverSyntax = lazy.Compile(`^(?:\w+://)?\[?[0-9a-zA-Z\-%._:]*\]?:\d{1,5}$`)

func (n *node) checkQuorumServers() *draft {
	v := n.get(quorumServers)
	i := slices.IndexFunc(v.parts(), func(part string) bool { return !serverSyntax().MatchString(part) })
	if i < 0 || v.unknown != "" {
		return nil
	}
	all, _ := parseVoters(v) // it repairs the addresses, and removes ids
	d := n.fails("quorum-config", "%q is no address of a controller", v.parts()[i]).at(quorumServers)
	return d.say("An entry has the form HOST:PORT, without an id").repair(quorumServers, strings.Join(lists.Each(all, voter.address), ","))
}
