package setup

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/lists"
)

// The configs that are checked.
const (
	roles           = "process.roles"
	nodeID          = "node.id"
	brokerID        = "broker.id"
	voters          = "controller.quorum.voters"
	quorumServers   = "controller.quorum.bootstrap.servers"
	controllerNames = "controller.listener.names"
	listeners       = "listeners"
	advertised      = "advertised.listeners"
	protocols       = "listener.security.protocol.map"
	peerListener    = "inter.broker.listener.name"
	peerProtocol    = "security.inter.broker.protocol"
	zooKeeper       = "zookeeper.connect"
	migration       = "zookeeper.metadata.migration.enable"
	offsetsReplicas = "offsets.topic.replication.factor"
	stateReplicas   = "transaction.state.log.replication.factor"
	stateMinimum    = "transaction.state.log.min.isr"
)

func checkedConfigs() []string {
	return []string{
		roles, nodeID, brokerID, voters, quorumServers, controllerNames, listeners, advertised, protocols, peerListener,
		peerProtocol, zooKeeper, migration, offsetsReplicas, stateReplicas, stateMinimum,
	}
}

// hole stands for the text of a variable without a value.
const hole = "\x00"

// value is that of a config or a variable.
type value struct {
	text    string // can have holes
	name    string // as it is written
	line    int    // 0 if the file does not set it
	label   string // what precedes the value in that line
	source  string // the value as it is written there
	unknown string // why the text is not known, or ""

	hasHidden bool // the text lacks a part that could be a secret
}

func (v value) isSet() bool { return v.text != "" }

// isMissing reports whether a value is known to be unset or empty.
func (v value) isMissing() bool { return v.text == "" && v.unknown == "" }

// parts returns the texts between the commas of a value.
func (v value) parts() []string {
	if v.text == "" {
		return nil
	}
	return lists.Each(strings.Split(v.text, ","), strings.TrimSpace)
}

// list returns the parts that are not empty, each once.
func (v value) list() (all []string) {
	for _, part := range v.parts() {
		if part != "" {
			all = lists.AppendNew(all, part)
		}
	}
	return all
}

var missingComma = lazy.Compile(`(:\w+)[\s;]+(\w)`)

// meant returns the entries of a list, also those with spaces or semicolons between them, and the first part with such.
func (v value) meant() (all []string, joined string) {
	for _, part := range v.list() {
		entries := strings.Split(missingComma().ReplaceAllString(part, "$1,$2"), ",")
		all = append(all, entries...)
		if len(entries) > 1 {
			joined = cmp.Or(joined, part)
		}
	}
	return all, joined
}

// release is one of Kafka, as 100 times its major plus its minor number. 0 is unknown.
type release int

const (
	withoutZooKeeper release = 400
	strictLists      release = 402 // refuses empty entries in all lists, and ignores repeated ones (KIP-1161)
)

// node is a broker or a controller.
type node struct {
	service *service // nil in a properties file
	release release
	configs map[string]value
	// elsewhere says why a config that is not among them is not known, or is "".
	elsewhere string

	// These are the results of check.
	listening, advertising []listener
	hasEndpoints           bool
	serving                []listener // those of listening that are for clients
	doubts                 []string
	mistake                *finding.Finding
}

// admitConfigs removes the secrets from the configs of a file, and returns an error if one is too large.
func (n *node) admitConfigs() error {
	for _, key := range checkedConfigs() {
		v, ok := n.configs[key]
		if err := v.checkSize(); err != nil {
			return err
		}
		if ok {
			n.configs[key] = v.withoutSecrets()
		}
	}
	if n.service != nil {
		return n.clusterID().checkSize()
	}
	return nil
}

// get returns a config without noting that a check has needed it.
func (n *node) get(key string) value {
	if v, ok := n.configs[key]; ok {
		return v
	}
	return value{unknown: n.elsewhere}
}

// knows reports whether some configs are known, and otherwise notes the reason.
func (n *node) knows(keys ...string) bool {
	for _, key := range keys {
		if why := n.get(key).unknown; why != "" {
			n.doubts = lists.AppendNew(n.doubts, why)
			return false
		}
	}
	return true
}

func (n *node) hasRole(role string) bool { return slices.Contains(n.get(roles).list(), role) }

func (n *node) isKRaft() bool { return n.get(roles).isSet() }

func (n *node) isBroker() bool { return !n.isKRaft() || n.hasRole("broker") }

// id returns node.id, or else broker.id, which Kafka takes in its place.
func (n *node) id() (id int, key string, ok bool) {
	key = nodeID
	if !n.get(key).isSet() {
		key = brokerID
	}
	id, err := strconv.Atoi(n.get(key).text)
	return id, key, err == nil && id >= 0
}

// title returns the name of the node at the beginning of a sentence.
func (n *node) title() string {
	if n.service == nil {
		return "The node"
	}
	return "Service " + words.Quoted(n.service.name)
}

// nameOf returns the name under which the file has a config, or would have it.
func (n *node) nameOf(key string) string {
	if v := n.get(key); v.name != "" {
		return v.name
	}
	if n.service == nil {
		return key
	}
	return n.service.image.prefix + strings.ToUpper(strings.ReplaceAll(key, ".", "_"))
}

// lineFor returns the line that sets a config.
func (n *node) lineFor(key, text string) string {
	if n.service == nil {
		return key + "=" + text
	}
	return n.service.lineFor(n.nameOf(key), text)
}

// draft is a finding that is being written.
type draft struct {
	finding.Finding
	node     *node
	quoted   []int // lines
	isManual bool  // a line to write would lack a hidden part
}

// report begins a finding about a node. The cause is one of package cause, and is also its rule.
func (n *node) report(severity finding.Severity, cause, format string, args ...any) *draft {
	d := &draft{node: n}
	d.Rule, d.Cause, d.Severity, d.Text = cause, cause, severity, withoutHoles(fmt.Sprintf(format, args...))
	if n.service != nil {
		d.Subject.Node = n.service.name
	}
	return d
}

// fails begins the finding about the mistake that keeps a node from starting.
func (n *node) fails(cause, format string, args ...any) *draft {
	return n.report(finding.Error, cause, "%s will not start: %s", n.title(), fmt.Sprintf(format, args...))
}

// at adds the lines with some configs to the evidence.
func (d *draft) at(keys ...string) *draft {
	for _, key := range keys {
		d.quote(d.node.get(key))
	}
	return d
}

func (d *draft) quote(v value) *draft {
	if v.line > 0 {
		d.Evidence = d.Evidence.With(finding.Supporting, fmt.Sprintf("Line %d has %s", v.line, withoutHoles(v.label+withoutSecrets(v.source))))
		d.Line, d.quoted = min(cmp.Or(d.Line, v.line), v.line), append(d.quoted, v.line)
	}
	return d
}

func (d *draft) say(format string, args ...any) *draft {
	d.Evidence = d.Evidence.With(finding.Supporting, withoutHoles(fmt.Sprintf(format, args...))+".")
	return d
}

// write adds the line that gives a config another value.
func (d *draft) write(key, text string) *draft {
	if line := d.node.get(key).line; slices.Contains(d.quoted, line) && d.Writes == nil {
		d.Line = line // of all quoted ones, that has the mistake
	}
	if d.node.get(key).hasHidden {
		return d.leaveToUser(key)
	}
	return d.writeLine(d.node.lineFor(key, text))
}

// repair is write for a text in which invalid entries are repaired, which can lose a value of .env.
func (d *draft) repair(key, text string) *draft {
	isLost := func(name string) bool { return !strings.Contains(strings.ToLower(text), strings.ToLower(name)) }
	if slices.ContainsFunc(standIn().FindAllString(d.node.get(key).text, -1), isLost) {
		return d.leaveToUser(key)
	}
	return d.write(key, text)
}

// leaveToUser replaces the lines to write with the advice to correct a config.
func (d *draft) leaveToUser(key string) *draft {
	d.isManual, d.Writes = true, nil
	d.Remedy = "Correct " + d.node.nameOf(key) + ". A part of it is not shown, because it could be a secret."
	return d
}

func (d *draft) writeLine(line string) *draft {
	if !d.isManual {
		d.Writes = append(d.Writes, withoutHoles(line))
	}
	return d
}

// remove advises to remove the line with a config.
func (d *draft) remove(key string) *draft {
	d.Remedy = strings.TrimSpace(fmt.Sprintf("%s Remove %s.", d.Remedy, d.node.nameOf(key)))
	return d
}

func withoutHoles(text string) string { return strings.ReplaceAll(text, hole, "${…}") }
