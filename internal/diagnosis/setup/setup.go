package setup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/textkind"
)

// MaxSize is the size in bytes of the largest file that is checked.
const MaxSize = 1 << 20

// Result has the answers for a file.
type Result struct {
	Findings []finding.Finding // the most severe first
	Nodes    []Node
	Routes   []Route
	// Unknown are sentences without full stops about what could not be checked.
	Unknown []string
}

// Node is a broker or a controller.
type Node struct {
	Service string         `json:"service,omitempty"`
	Starts  finding.Answer `json:"starts"` // as far as the checked configs show
	// Advertised are its listeners for clients.
	Advertised []string `json:"advertised,omitempty"`
}

// Options are what a file does not show.
type Options struct {
	// Release is that of Kafka for a properties file, as 100 times its major plus its minor number. 0 is unknown.
	Release int
	// Env is the text of the file .env beside a Compose file.
	Env []byte
}

// Check returns the answers for the text of a Compose file, or of the properties of a node.
func Check(text []byte, o Options) (*Result, error) {
	if len(text) > MaxSize {
		return nil, fmt.Errorf("it has more than %d MiB", MaxSize>>20)
	}
	check := checkProperties
	if textkind.Of("", text) == textkind.Compose {
		check = checkCompose
	}
	r := &Result{}
	if err := check(r, text, o); err != nil {
		return nil, err
	}
	r.explainHidden()
	finding.SortBySeverity(r.Findings)
	return r, nil
}

func checkProperties(r *Result, text []byte, o Options) error {
	p, err := javaconf.Parse("", text)
	if e, ok := errors.AsType[*javaconf.Error](err); ok {
		return &javaconf.Error{Where: e.Where, Err: e.Err} // the key can be the second line of a password
	} else if err != nil {
		return err
	}
	lines := strings.Split(string(text), "\n")
	n := &node{release: release(o.Release), configs: map[string]value{}}
	for _, key := range checkedConfigs() {
		if text, ok := p.Get(key); ok {
			n.configs[key] = propertyIn(lines, key, text)
		}
	}
	if err := n.admitConfigs(); err != nil {
		return err
	}
	n.check()
	r.addNode(n)
	all, _ := parseVoters(n.get(voters))
	// Only brokers on the same machine can join a controller at a loopback address, and such clusters are rare.
	isAlone := len(all) == 1 && isLoopback(all[0].host)
	isCombined := n.hasRole("broker") && n.hasRole("controller")
	if isAlone && isCombined && n.mistake == nil {
		for _, d := range n.checkReplicas(1) {
			d.Severity = min(d.Severity, finding.Warning)
			d.Headline = d.Text + ", unless more brokers join"
			r.add(d.say("That holds unless more brokers join this node"))
		}
	}
	if n.mistake == nil && !n.isKRaft() && n.release == 0 {
		r.Unknown = append(r.Unknown, "It uses ZooKeeper, and so needs a release before Kafka 4.0; --release states which one it has")
		r.Nodes[0].Starts = finding.Unknown
	}
	return nil
}

// placeholder matches the variables of config providers, shells and templates.
var placeholder = lazy.Compile(`\$\{[^}]*\}|\$\w+|\{\{.*?\}\}|<[\w .-]+>`)

// propertyIn returns a value with its last line, which is the one that counts.
func propertyIn(lines []string, key, text string) value {
	v := value{name: key, label: key + "=", text: text}
	if len(text) <= longestValue { // a longer one is refused
		v.text = strings.TrimSpace(placeholder().ReplaceAllString(text, hole))
	}
	v.source = v.text
	if strings.Contains(v.text, hole) {
		v.unknown = key + " has a placeholder"
	}
	setting := regexp.MustCompile(`^\s*` + regexp.QuoteMeta(key) + `([\s=:]|$)`)
	for i, line := range lines {
		if strings.Contains(line, key) && setting.MatchString(line) {
			v.line = i + 1
		}
	}
	return v
}

func checkCompose(r *Result, text []byte, o Options) (err error) {
	if len(o.Env) > mostEnvBytes {
		return fmt.Errorf("its file .env has more than %d KiB", mostEnvBytes>>10)
	}
	w, c := &network{}, &compose{newVariables(o.Env, text)}
	w.services, err = c.services(text)
	if err != nil {
		return err
	}
	var clients []*service
	for _, s := range w.services {
		switch n := newNode(s); {
		case n != nil:
			w.nodes = append(w.nodes, n)
		case s.image == nil && s.mayBeBroker():
			w.hasOtherBrokers = true
			r.Unknown = append(r.Unknown, "Service "+words.Quoted(s.name)+" can be a broker, but "+otherImage)
		default:
			s.uses, clients = usesOf(s), append(clients, s)
		}
	}
	if w.nodes == nil {
		return errors.New("no service can be checked: each " + strings.TrimPrefix(otherImage, "it "))
	}
	w.index()
	if err := w.checkSize(); err != nil {
		return err
	}
	for _, n := range w.nodes {
		if err := n.admitConfigs(); err != nil {
			return err
		}
		n.addDefaults()
	}
	r.addNetwork(w, clients)
	c.showIn(r)
	return nil
}

const otherImage = "it lacks the Kafka image of Apache, Confluent or Bitnami"

// mayBeBroker reports whether a service has variables that only brokers have.
func (s *service) mayBeBroker() bool {
	for name := range s.variables {
		if strings.HasPrefix(name, plainPrefix) && strings.Contains(name, "ADVERTISED_") && !strings.Contains(name, "REST") {
			return true
		}
	}
	return s.namesKafkaImage
}

func (r *Result) addNetwork(w *network, clients []*service) {
	for _, n := range w.nodes {
		n.check()
	}
	for _, cluster := range w.clusters() {
		for _, d := range w.checkCluster(cluster) {
			if d.Cause != "replication-factor" && d.Cause != "advertised-listener" {
				d.node.mistake = &d.Finding
			} else {
				r.add(d)
			}
		}
	}
	for _, n := range w.nodes {
		r.addNode(n)
		if n.canBeFollowed() {
			r.Routes = append(r.Routes, w.fromHost(n)...)
		}
	}
	w.brokers = lists.Where(w.nodes, (*node).canBeFollowed)
	for _, s := range clients {
		routes := w.fromService(s)
		r.Routes = append(r.Routes, routes...)
		if i := slices.IndexFunc(s.uses, func(u use) bool { return u.isBootstrap }); i >= 0 && routes == nil && !finding.HasErrors(r.Findings) {
			r.Unknown = append(r.Unknown, "It is not known whether service "+words.Quoted(s.name)+" reaches a broker at "+w.describe(s.uses[i]))
		}
	}
	for i := range r.Routes {
		route := &r.Routes[i]
		route.Advertised = withoutHoles(route.Advertised)
		r.add(route.mistake)
	}
}

// describe returns an address of the file, or else its place, because a password can look like another address.
func (w *network) describe(u use) string {
	if w.serviceAt(u.host) != nil || isLoopback(u.host) {
		return u.address()
	}
	return fmt.Sprintf("the address in line %d", u.line)
}

// add adds a finding, which may be nil. One that needs the same lines as an earlier one only adds to that.
func (r *Result) add(d *draft) {
	if d == nil {
		return
	}
	i := slices.IndexFunc(r.Findings, func(f finding.Finding) bool {
		isAlike := f.Subject == d.Subject && f.Severity == d.Severity
		return isAlike && d.Writes != nil && slices.Equal(f.Writes, d.Writes)
	})
	if i >= 0 {
		r.Findings[i].Evidence = r.Findings[i].Evidence.With(finding.Supporting, d.Text+" too.")
		return
	}
	r.Findings = append(r.Findings, d.Finding)
}

func (r *Result) addNode(n *node) {
	view := Node{Starts: finding.AnswerOf(n.mistake != nil, n.doubts)}
	if n.service != nil {
		view.Service = n.service.name
	}
	if d := n.latestWithZooKeeper(); d != nil && n.mistake == nil {
		view.Starts = finding.Unknown
		r.add(d)
	}
	if n.mistake != nil {
		r.Findings = append(r.Findings, *n.mistake)
	} else if n.isBroker() {
		view.Advertised = lists.Each(n.forClients(n.advertising), func(l listener) string { return withoutHoles(l.String()) })
	}
	if n.doubts != nil && n.mistake == nil {
		r.Unknown = append(r.Unknown, n.title()+" was only checked in part: "+strings.Join(n.doubts, ", and "))
	}
	r.Nodes = append(r.Nodes, view)
}
