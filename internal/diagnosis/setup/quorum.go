package setup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
)

// voter is an entry of controller.quorum.voters.
type voter struct {
	id int
	listener
}

func (v voter) String() string { return strconv.Itoa(v.id) + "@" + v.address() }

func joinedVoters(all []voter) string { return strings.Join(lists.Map(all, voter.String), ",") }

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

// votersIn returns the entries of a config with voters or their addresses, or nil if they are not known.
// The result is kept, because each other node can ask for it.
func (n *node) votersIn(key string) []voter {
	if all, ok := n.parsed[key]; ok {
		return all
	}
	v := n.get(key)
	all, invalid := parseVoters(v)
	if v.unknown != "" && invalid != "" {
		all = nil
	}
	if key == quorumServers {
		all = lists.Map(all, func(v voter) voter { return voter{noID, v.listener} })
	}
	if n.parsed == nil {
		n.parsed = map[string][]voter{}
	}
	n.parsed[key] = all
	return all
}

// noID is the id of a voter of which only the address is known.
const noID = -1

// quorum returns the known controllers of a node.
func (n *node) quorum() []voter {
	if n.get(voters).isSet() {
		return n.votersIn(voters)
	}
	return n.votersIn(quorumServers)
}

// isAt reports whether a voter has the host of a node.
func (n *node) isAt(v voter) bool { return n.service != nil && n.service.hasName(v.host) }

// isOwnContainer reports whether a host can only lead to the node itself.
func (n *node) isOwnContainer(host string) bool {
	if n.service == nil {
		return false
	}
	return n.service.hasName(host) || isLoopback(host) && n.service.mode == ""
}

// otherControllers returns the other controllers in the file of a node.
func (n *node) otherControllers() []*node {
	if n.network == nil {
		return nil
	}
	return lists.Where(n.network.nodes, func(o *node) bool { return o != n && o.hasRole("controller") })
}

// controllerListeners returns the listeners of a node that are meant for a controller, even if no config says so.
func (n *node) controllerListeners() []listener {
	names, quorum := n.controllers(), n.quorum()
	return lists.Where(n.ownListeners(), func(l listener) bool {
		if names != nil {
			return slices.Contains(names, l.name)
		}
		isVoter := func(v voter) bool { return v.port == l.port && n.isOwnContainer(v.host) }
		return strings.Contains(l.name, "CONTROLLER") || slices.ContainsFunc(quorum, isVoter)
	})
}

// isMeantToVote reports whether the other configs of a node show that it should be a controller.
func (n *node) isMeantToVote() bool {
	own, others := n.controllerListeners(), n.otherControllers()
	if n.quorum() == nil {
		return own != nil && others == nil && n.get(voters).isMissing()
	}
	_, _, hasID := n.id()
	return slices.ContainsFunc(n.quorum(), func(v voter) bool {
		if slices.ContainsFunc(others, func(o *node) bool { return o.hasID(v.id) }) {
			return false
		}
		isAlike := n.hasID(v.id)
		if !hasID || v.id == noID {
			isAlike = isLoopback(v.host)
		}
		return n.isOwnContainer(v.host) || isAlike && slices.ContainsFunc(own, func(l listener) bool { return l.port == v.port })
	})
}

// likelyVoters returns the likely voters for a node without any, or nil if the file does not show them.
func (n *node) likelyVoters() (all []voter) {
	candidates := []*node{n}
	if n.network != nil {
		candidates = n.network.nodes
	}
	isOwn := func(v voter) bool { return n.hasID(v.id) && n.isAt(v) }
	for _, o := range candidates {
		_, _, hasID := o.id()
		mayShare := o == n || n.quorum() == nil || n.sharesQuorum(o)
		switch known := o.votersIn(voters); {
		case known != nil && (!n.hasRole("controller") || slices.ContainsFunc(known, isOwn)):
			return lists.Map(known, o.seenFromOutside)
		case known != nil || !hasID:
		case o.hasRole("controller") && mayShare:
			all = append(all, o.ownVoter())
		}
	}
	if len(all) < len(n.quorum()) {
		return nil
	}
	return all
}

// seenFromOutside returns a voter of a node with an address that also works in other containers.
func (n *node) seenFromOutside(v voter) voter {
	if isLoopback(v.host) && n.isOwnContainer(v.host) {
		v.host = n.service.name
	}
	return v
}

// writeVoters adds the line for a node without voters.
func (n *node) writeVoters(d *draft) *draft {
	if all := n.likelyVoters(); all != nil {
		return d.write(voters, joinedVoters(all))
	}
	if n.isMeantToVote() && !n.hasRole("controller") {
		return d.write(roles, "broker,controller")
	}
	if n.network != nil && len(n.network.nodes) == 1 && n.quorum() == nil {
		return d.advise("The file has no controller, so the lines make this node one").write(roles, "broker,controller")
	}
	return d.advise("Set %s to the ID@HOST:PORT of each controller", n.nameOf(voters))
}

// ownVoter returns the entry with which a controller is the only voter, or one more.
func (n *node) ownVoter() voter {
	id, _, _ := n.id()
	v := voter{id, listener{host: "localhost", port: 9093}}
	if n.service != nil {
		v.host = n.service.name
	}
	if names := n.controllers(); len(names) > 0 {
		if l, ok := named(n.ownListeners(), names[0]); ok {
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
	case all == nil && n.release.isBefore(dynamicQuorum) && n.get(quorumServers).isSet():
		return n.writeVoters(n.fails("quorum-config", "Kafka before 3.9 requires %s", n.nameOf(voters)).at(quorumServers))
	case all == nil && n.knows(quorumServers) && !n.get(quorumServers).isSet():
		return n.writeVoters(n.fails("quorum-config", "it lacks the addresses of the controllers").at(roles))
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
		if n.isMeantToVote() {
			return d.write(roles, "broker,controller")
		}
		return d.write(key, strconv.Itoa(n.likelyID()))
	}
	return nil
}

var serverSyntax = lazy.Compile(`^(?:\w+://)?\[?[0-9a-zA-Z\-%._:]*\]?:\d{1,5}$`)

func (n *node) checkQuorumServers() *draft {
	v := n.get(quorumServers)
	i := slices.IndexFunc(v.parts(), func(part string) bool { return !serverSyntax().MatchString(part) })
	if i < 0 || v.unknown != "" || n.release.isBefore(quorumAddresses) {
		return nil
	}
	all, _ := parseVoters(v) // it repairs the addresses, and removes ids
	d := n.fails("quorum-config", "%q is no address of a controller", v.parts()[i]).at(quorumServers)
	return d.say("An entry has the form HOST:PORT, without an id").repair(quorumServers, strings.Join(lists.Map(all, voter.address), ","))
}
