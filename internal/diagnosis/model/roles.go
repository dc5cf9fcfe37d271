package model

import (
	"cmp"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/framework"
)

// Roles has the frameworks of the clients, groups and topics of a cluster at one time. All are inferred.
type Roles struct {
	present framework.Present
	clients map[*Client]framework.Role
	groups  map[*Group]framework.Role
	writers map[*Transaction]framework.Role
	// readers has the groups by their framework, with and without an application. They are nil if there are several.
	readers map[framework.Role]*Group
}

// Client returns the role of a client, which may be nil.
func (r *Roles) Client(c *Client) framework.Role { return r.clients[c] }

// Group returns the framework of a group, which may be nil, with the usual role of its members.
func (r *Roles) Group(g *Group) framework.Role { return r.groups[g] }

// Member returns the role of a member of a group.
func (r *Roles) Member(g *Group, m *Member) framework.Role {
	return cmp.Or(r.Client(m.Client), r.Group(g))
}

// Transaction returns the role of a transactional id, which may be nil.
func (r *Roles) Transaction(t *Transaction) framework.Role { return r.writers[t] }

// Input returns the group in which the program of a client, which may be nil, reads. It is nil if that is unknown.
func (r *Roles) Input(c *Client) *Group {
	if c != nil && len(c.groups) == 1 {
		for g := range c.groups {
			return g
		}
	}
	role := r.Client(c)
	return cmp.Or(r.readers[framework.Role{Framework: role.Framework, App: role.App}], r.readers[framework.Role{Framework: role.Framework}])
}

// Topic returns the role of a topic.
func (r *Roles) Topic(name string) framework.Role { return r.present.Match(framework.Topic, name) }

// Roles infers the frameworks. Its time is linear in the clients and members, so it is not for each exchange.
func (c *Cluster) Roles() *Roles {
	r := &Roles{
		present: framework.Present{}, clients: map[*Client]framework.Role{}, groups: map[*Group]framework.Role{},
		writers: map[*Transaction]framework.Role{}, readers: map[framework.Role]*Group{},
	}
	clients, groups := c.Clients(), c.Groups()
	for _, g := range groups {
		for _, m := range g.members {
			if m.Client != nil && !m.Client.Kept() { // only its coordinator has described it
				clients = append(clients, m.Client)
			}
		}
	}
	for _, client := range clients {
		r.setClient(client, framework.Match(framework.Client, client.ID))
	}
	for _, g := range groups {
		r.identify(g)
	}
	for _, same := range CursorsByReading.In(c) {
		u := same[0]
		if g := u.Group; g != nil && !r.groups[g].Known() { // an empty group shows nothing but its topics
			own := framework.MatchOwn(g.Name, u.Partition.Topic)
			r.setGroup(g, framework.Role{Framework: own.Framework, App: own.App})
			r.present.Add(own)
		}
	}
	for _, t := range c.Transactions() {
		r.identifyWriter(t)
	}
	if len(r.present) == 0 {
		return r
	}
	for _, client := range clients {
		r.setClient(client, r.present.Match(framework.Client, client.ID))
	}
	for _, g := range groups {
		r.share(g)
	}
	for _, u := range c.Cursors() {
		isUsed := u.Position.Known() || u.Commits.Count > 0
		if u.Group != nil && isUsed { // a consumer can use a group without being a member
			r.setGroup(u.Group, r.Client(u.Client))
			r.reads(r.Client(u.Client), u.Group)
		}
	}
	return r
}

// mayBeJava reports whether a client, which may be nil, can have the library on which all frameworks run.
func mayBeJava(c *Client) bool {
	if c == nil {
		return true
	}
	return !c.IsNode && (c.Software == "" || strings.HasPrefix(c.Software, "apache-kafka-java"))
}

// setClient sets the role of a client, unless it has one.
func (r *Roles) setClient(c *Client, role framework.Role) {
	if c == nil || !role.Known() {
		return
	}
	if mayBeJava(c) && !r.clients[c].Known() {
		r.clients[c] = role
		r.present.Add(role)
	}
}

// setGroup sets the framework of a group, unless it has one.
func (r *Roles) setGroup(g *Group, role framework.Role) {
	if !r.groups[g].Known() {
		r.groups[g] = role
	}
}

// identify sets the framework of a group that shows it by itself, or by the topics of its members.
func (r *Roles) identify(g *Group) {
	var role framework.Role
	for _, name := range []string{g.Protocol, g.Type, g.Assignor.V} {
		role = cmp.Or(role, framework.Match(framework.Protocol, name))
	}
	for _, m := range g.everyMember() {
		own := r.Client(m.Client)
		if mayBeJava(m.Client) {
			own = cmp.Or(own, subscribed(m, func(name string) framework.Role { return framework.Match(framework.Topic, name) }))
		}
		role = cmp.Or(role, framework.Role{Framework: own.Framework, App: own.App})
	}
	role = cmp.Or(role, framework.Match(framework.Group, g.Name))
	if role.Known() {
		role.App = cmp.Or(role.App, g.Name)
		r.groups[g] = role
		r.present.Add(role)
		r.present.Add(framework.Role{Framework: role.Framework, App: g.Name})
	}
}

// identifyWriter sets the role of a transactional id. Their patterns are too common to show a framework alone.
func (r *Roles) identifyWriter(t *Transaction) {
	const usualTimeout = time.Minute
	role := r.Client(t.Client)
	if !role.Known() && mayBeJava(t.Client) {
		role = r.present.Match(framework.Transaction, t.ID)
		if t.Timeout.V > usualTimeout {
			role = cmp.Or(role, framework.Match(framework.Transaction, t.ID))
		}
	}
	if role.Known() {
		r.writers[t] = role
		r.present.Add(role)
		r.setClient(t.Client, role)
	}
}

// reads notes that a client with a role reads in a group.
func (r *Roles) reads(role framework.Role, g *Group) {
	if !role.Known() {
		return
	}
	for _, key := range []framework.Role{{Framework: role.Framework, App: role.App}, {Framework: role.Framework}} {
		if other, ok := r.readers[key]; ok && other != g {
			r.readers[key] = nil
		} else {
			r.readers[key] = g
		}
	}
}

// share gives the members of a group its framework.
func (r *Roles) share(g *Group) {
	for _, m := range g.everyMember() {
		role := r.groups[g]
		if own := subscribed(m, r.Topic); own.Framework == role.Framework {
			role.Name = own.Name
		}
		r.setClient(m.Client, role)
		r.reads(r.Client(m.Client), g)
	}
	r.setGroup(g, r.present.Match(framework.Group, g.Name))
}

// subscribed returns the role that all topics of a member have.
func subscribed(m *Member, roleOf func(topic string) framework.Role) (role framework.Role) {
	for i, name := range m.Topics {
		next := roleOf(name)
		if i > 0 && next != role {
			return framework.Role{}
		}
		role = next
	}
	return role
}

// everyMember returns the current and the former members.
func (g *Group) everyMember() []*Member { return append(g.Members(), g.Former...) }
