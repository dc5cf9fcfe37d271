package report

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// party is a client that uses a topic, or does so for a group. Each part can be unknown.
type party struct{ group, topic, client, host string }

func newFlow(g *model.Group, topic string, c *model.Client) party {
	x := party{topic: topic}
	if g != nil {
		x.group = g.Name
	}
	if c != nil {
		x.client, x.host = c.Name(), c.Host
	}
	return x
}

// addFlows adds everything that has a name in a cluster to a set.
func addFlows(to map[party]bool, c *model.Cluster) {
	for _, u := range c.Cursors() {
		to[newFlow(u.Group, u.Partition.Topic, u.Client)] = true
	}
	for _, w := range c.Writers() {
		to[newFlow(nil, w.Partition.Topic, w.Client)] = true
	}
	for _, x := range c.Failures() {
		to[party{x.Group, x.Topic, x.Client.Name(), x.Client.Host}] = true
	}
	for _, g := range c.Groups() {
		to[party{group: g.Name}] = true
		for _, topic := range signs.SubscribedBy(g) {
			to[newFlow(g, topic, nil)] = true
		}
		for _, m := range g.Members() {
			to[newFlow(g, "", m.Client)] = true
		}
	}
	for _, x := range c.Clients() {
		to[newFlow(nil, "", x)] = true
	}
	for _, t := range c.Topics() {
		to[party{topic: t.Name}] = true
	}
}

// parties are the names under which a user can ask for a finding.
type parties struct{ groups, topics, clients, hosts []string }

func partiesOf(all ...party) parties {
	names := func(of func(party) string) []string {
		return lists.Where(lists.Distinct(lists.Map(all, of)), func(name string) bool { return name != "" })
	}
	return parties{
		names(func(x party) string { return x.group }), names(func(x party) string { return x.topic }),
		names(func(x party) string { return x.client }), names(func(x party) string { return x.host }),
	}
}

// directory has the flows of each group, topic and client. A key has only that part.
type directory map[party][]party

func newDirectory(all map[party]bool) directory {
	d := directory{}
	for x := range all {
		for _, key := range []party{{group: x.group}, {topic: x.topic}, {client: x.client, host: x.host}} {
			d[key] = append(d[key], x)
		}
	}
	delete(d, party{})
	return d
}

// flowsIn returns the groups, clients and topics that a finding names itself.
func flowsIn(f *finding.Finding) []party {
	all := []party{{group: f.Subject.Group, client: f.Subject.Client, host: f.Subject.Host}}
	for _, c := range f.Extent.Clients {
		all = append(all, party{client: c.Client, host: c.Host})
	}
	return append(all, lists.Map(f.Topics(), func(topic string) party { return party{topic: topic} })...)
}

// around returns the parties of a finding. A group stands for its clients, a client for its groups, and a topic without
// either for all of its users.
func (d directory) around(f *finding.Finding) parties {
	own := flowsIn(f)
	s := &f.Subject
	all := slices.Concat(own, d[party{group: s.Group}])
	for _, x := range own {
		if s.Group == "" && (x.topic == "" || s.Client == "") {
			all = append(all, d[x]...)
		}
	}
	p := partiesOf(all...)
	if topics := f.Topics(); len(topics) > 0 {
		p.topics = topics
	}
	return p
}

// concernsAll reports whether a finding is about the cluster itself, or about what could not be checked.
func concernsAll(f *finding.Finding) bool {
	s := &f.Subject
	isInternal := func(topic string) bool { return strings.HasPrefix(topic, "__") }
	isOfNode := s.Node != "" && s.Topic == ""
	isShared := isOfNode || len(f.Topics()) == 0 || slices.ContainsFunc(f.Topics(), isInternal)
	return f.Unchecked != nil || isShared && s.Group+s.Client+s.Connector == ""
}
