package model

import (
	"unique"

	"github.com/kscope/kscope/internal/base/bounded"
)

// sizes measures the state. Each method adds a value with all that it points to. A new slice, map,
// string or pointer of the model needs a line here.
type sizes struct {
	*bounded.Meter
	sets map[*string]bool // the first elements of the shared sets that were added

	shared map[unique.Handle[Setting]]bool // the same for settings
}

// begin begins a measurement.
func (s *sizes) begin(m *bounded.Meter) *sizes {
	s.Meter, s.sets = m, map[*string]bool{}
	s.shared = map[unique.Handle[Setting]]bool{}
	return s
}

// follow adds what a pointer refers to, unless it is nil, in a table, or was added before.
func follow[V any, P bounded.Stored[V]](s *sizes, measure func(*sizes, P), all ...P) {
	for _, v := range all {
		if v != nil && bounded.Claim(s.Meter, v) {
			measure(s, v)
		}
	}
}

func (s *sizes) clients(all ...*Client) { follow(s, (*sizes).client, all...) }
func (s *sizes) members(all ...*Member) { follow(s, (*sizes).member, all...) }

func (s *sizes) evidence(all ...*Evidence) {
	for _, v := range all {
		bounded.Slice(s.Meter, v.Exchanges)
	}
}

// set adds a set that others can share.
func (s *sizes) set(all []string) {
	if len(all) > 0 && !s.sets[&all[0]] {
		s.sets[&all[0]] = true
		s.Texts(all)
	}
}

func (s *sizes) places(all []Place) {
	bounded.Slice(s.Meter, all)
	for i, p := range all {
		if i == 0 || p.Topic != all[i-1].Topic {
			s.Text(p.Topic)
		}
	}
}

func (s *sizes) cluster(c *Cluster) {
	s.Texts(c.IDs)
	bounded.Slots(s.Meter, c.flows)
	for _, f := range c.flows {
		bounded.Struct(s.Meter, f)
		f.Measure(s.Meter)
	}
	s.quotas(c.Quotas)
	s.quotas(c.WriteQuotas)
	s.acls(c.ACLs.V)
	bounded.Slice(s.Meter, c.LeaderChanges)
	for i := range c.LeaderChanges {
		s.Text(c.LeaderChanges[i].Topic)
	}
	bounded.Slice(s.Meter, c.Shifts)
	for i := range c.Shifts {
		shift := &c.Shifts[i]
		s.Text(shift.Topic, shift.Group, shift.From, shift.To)
	}
	for _, e := range c.Quorum.Elections {
		bounded.Struct(s.Meter, e)
		bounded.Slice(s.Meter, e.Steps)
	}
}

func (s *sizes) client(c *Client) {
	bounded.Struct(s.Meter, c)
	s.Text(c.ID, c.Host, c.Software, c.formerSoftware, c.Assignor, c.User)
	s.Text(c.naming.unnamed.first, c.naming.committed.first)
	if c.naming.isOwn {
		bounded.Struct(s.Meter, c.naming)
	}
	s.evidence(&c.Connections, &c.Resets, &c.ProducerIDs, &c.Metadata, &c.AllTopics, &c.Coordinators, &c.Work)
	if c.isOwn {
		bounded.Struct(s.Meter, c.Errands)
	}
	s.set(c.Learned)
	bounded.Slots(s.Meter, c.groups)
	for _, m := range c.groups {
		s.members(m)
	}
	bounded.Slots(s.Meter, c.failing)
	for _, byTarget := range c.failing {
		bounded.Slots(s.Meter, byTarget)
	}
}

func (s *sizes) conn(c *Conn) {
	bounded.Struct(s.Meter, c)
	s.Text(c.invited)
	s.clients(c.Client, c.opener)
	s.members(c.member)
	follow(s, (*sizes).endpoint, c.Endpoint)
	bounded.Slots(s.Meter, c.offsets)
}

func (s *sizes) topic(t *Topic) {
	bounded.Struct(s.Meter, t)
	s.Text(t.Name, t.Named)
	s.evidence(&t.Written, &t.SplitCount)
	if t.isOwn {
		bounded.Struct(s.Meter, t.Scatter)
	}
	bounded.Slice(s.Meter, t.Formats)
	for _, f := range t.Formats {
		bounded.Struct(s.Meter, f)
		s.evidence(&f.Evidence)
		s.clients(f.Writer)
		if f.Other != nil {
			bounded.Struct(s.Meter, f.Other)
		}
	}
	bounded.Slice(s.Meter, t.Keys)
	for _, k := range t.Keys {
		s.Text(k.Text)
	}
	bounded.Slice(s.Meter, t.Split)
	for _, k := range t.Split {
		bounded.Slice(s.Meter, k.Key)
		s.clients(k.Clients[0], k.Clients[1])
	}
	bounded.Slice(s.Meter, t.Spreading)
	s.clients(t.Spreading...)
	s.clients(t.writer, t.KeyForm.Client, t.FormerKeyForm().Client)
	if t.formerKeyForm != nil {
		bounded.Struct(s.Meter, t.formerKeyForm)
	}
	bounded.Slots(s.Meter, t.writers)
	s.settings(t.Settings)
	s.jobs(t.Jobs)
	s.letters(t.Letters)
	s.tail(t.Tail)
}

func (s *sizes) key(k *keyPlace) { bounded.Struct(s.Meter, k) }

func (s *sizes) partition(p *Partition) {
	bounded.Struct(s.Meter, p)
	s.Text(p.Topic)
	follow(s, (*sizes).topic, p.topic)
	bounded.Slice(s.Meter, p.Replicas.V)
	bounded.Slice(s.Meter, p.InSync.V)
	if p.Large.Known() || p.followers != nil || p.runs != nil { // otherwise the partition shares its Writes
		bounded.Struct(s.Meter, p.Writes)
	}
	bounded.Slice(s.Meter, p.followers)
	bounded.Slice(s.Meter, p.cursors)
	bounded.Slice(s.Meter, p.arrivals.Steps())
	bounded.Slice(s.Meter, p.runs)
	for i := range p.runs {
		s.clients(p.runs[i].Client)
	}
	if t := p.Trouble; t.isOwn {
		bounded.Struct(s.Meter, t)
		bounded.Slice(s.Meter, t.Dropped)
		bounded.Slice(s.Meter, t.Outages)
		bounded.Slice(s.Meter, t.added.V)
		bounded.Slice(s.Meter, t.Open)
		s.evidence(&t.Held.Evidence, &t.Longest.Evidence, &t.Delayed)
		follow(s, (*sizes).conn, t.Held.Reader)
		follow(s, (*sizes).endpoint, t.DelayedAt)
	}
}

func (s *sizes) group(g *Group) {
	bounded.Struct(s.Meter, g)
	s.Text(g.Name, g.Type, g.Assignor.V, g.Status.State, g.Fenced, g.Locks.Topic)
	if g.key != g.Name {
		s.Text(g.key)
	}
	s.settings(g.Settings)
	s.evidence(&g.Locks.Again)
	s.evidence(&g.Locks.Rejections)
	bounded.Slots(s.Meter, g.members)
	for _, m := range g.members {
		s.members(m)
	}
	for _, list := range [...][]*Member{g.Former, g.Rejected, g.Status.Away} {
		bounded.Slice(s.Meter, list)
		s.members(list...)
	}
	bounded.Slice(s.Meter, g.outages)
	s.changes(g.pending)
	bounded.Slice(s.Meter, g.Rebalances)
	for _, r := range g.Rebalances {
		bounded.Struct(s.Meter, r)
		s.changes(r.Changes)
		bounded.Slice(s.Meter, r.Moved)
		for _, move := range r.Moved {
			s.Text(move.Topic)
			s.members(move.From, move.To)
		}
	}
	bounded.Slots(s.Meter, g.sources)
	for id, topics := range g.sources {
		s.Text(id)
		s.Texts(topics)
	}
}

func (s *sizes) changes(all []Change) {
	bounded.Slice(s.Meter, all)
	for _, c := range all {
		s.Text(c.Reason)
		s.members(c.Member)
	}
}

func (s *sizes) member(m *Member) {
	bounded.Struct(s.Meter, m)
	s.Text(m.ID, m.Instance, m.Left.Reason)
	s.Texts(m.Assignors)
	s.set(m.Topics)
	s.places(m.Assigned.V)
	s.places(m.Tasks.Active)
	s.places(m.Tasks.Standby)
	if t := m.Target; t != nil {
		bounded.Struct(s.Meter, t)
		s.places(t.Assigned)
		s.places(t.Tasks.Active)
		s.places(t.Tasks.Standby)
	}
	bounded.Slice(s.Meter, m.Conditions)
	for i := range m.Conditions {
		s.Text(m.Conditions[i].Detail)
		s.evidence(&m.Conditions[i].Evidence)
	}
	s.worker(m.Worker)
	s.clients(m.Client)
}

func (s *sizes) cursor(u *Cursor) {
	bounded.Struct(s.Meter, u)
	bounded.Slice(s.Meter, u.history.points)
	s.evidence(&u.Commits)
	if u.Requests.isOwn {
		bounded.Struct(s.Meter, u.Requests)
	}
	if u.presumed != nil {
		bounded.Struct(s.Meter, u.presumed)
	}
	if u.backlog != nil {
		bounded.Struct(s.Meter, u.backlog)
	}
	if u.share != nil {
		bounded.Struct(s.Meter, u.share)
	}
	if state := u.SharePartition(); state != nil {
		bounded.Struct(s.Meter, state)
		bounded.Slice(s.Meter, state.Losses)
		bounded.Slice(s.Meter, state.Delays)
	}
	s.clients(u.Client)
	s.members(u.Owner, u.lastOwner)
	if u.Handover != nil {
		bounded.Struct(s.Meter, u.Handover)
		s.members(u.Handover.From)
	}
	if u.Jumps.isOwn {
		bounded.Slice(s.Meter, u.Leaps)
		bounded.Slice(s.Meter, u.samples)
		if u.outside != nil {
			bounded.Struct(s.Meter, u.outside)
		}
		bounded.Struct(s.Meter, u.Jumps)
		s.evidence(&u.Repeat.Evidence, &u.Passed.Evidence, &u.Reset.Evidence)
	}
}

func (s *sizes) writer(w *Writer) {
	bounded.Struct(s.Meter, w)
	bounded.Slice(s.Meter, w.recent)
	s.clients(w.Client)
	follow(s, (*sizes).partition, w.Partition)
	if w.isOwn {
		bounded.Struct(s.Meter, w.Irregular)
		s.evidence(&w.Resent, &w.Gaps)
	}
}

func (s *sizes) transaction(t *Transaction) {
	bounded.Struct(s.Meter, t)
	s.Text(t.ID, t.Status.State)
	s.places(t.Status.Places)
	s.clients(t.Client, t.Claim.Client)
	bounded.Slots(s.Meter, t.First)
	for p := range t.First {
		s.Text(p.Topic)
	}
	for _, r := range t.Refusals {
		bounded.Struct(s.Meter, r)
		s.evidence(&r.Evidence)
		s.clients(r.Client, r.By.Client)
	}
}

func (s *sizes) failure(f *Failure) {
	bounded.Struct(s.Meter, f)
	s.Text(f.Group, f.Transaction, f.Topic, f.Message)
	s.evidence(&f.Evidence)
	s.Texts(f.APIs)
	s.Texts(f.Brokers)
	bounded.Slice(s.Meter, f.Partitions)
}

func (s *sizes) endpoint(e *Endpoint) {
	bounded.Struct(s.Meter, e)
	s.Text(e.Name, e.advertised, e.Cluster, e.Former)
	follow(s, (*sizes).node, e.Node)
	s.evidence(&e.Responses, &e.Refusals, &e.Switches)
	s.Texts(e.Mechanisms.V)
	s.Texts(e.RefusedHosts)
	bounded.Slots(s.Meter, e.Versions.V)
	bounded.Slice(s.Meter, e.Unanswered)
	for i := range e.Unanswered {
		s.Text(e.Unanswered[i].Topic)
		s.clients(e.Unanswered[i].Client)
	}
	for _, o := range e.Outages {
		bounded.Struct(s.Meter, o)
	}
	for _, p := range e.Pauses {
		bounded.Struct(s.Meter, p)
		s.evidence(&p.Overdue)
	}
}

func (s *sizes) node(n *Node) {
	bounded.Struct(s.Meter, n)
	s.Texts(n.Addrs)
	follow(s, (*sizes).node, n.SharesWith.V)
	for _, a := range n.Absences {
		bounded.Struct(s.Meter, a)
	}
	bounded.Slice(s.Meter, n.Stopping)
	bounded.Slice(s.Meter, n.Deposed)
	bounded.Slice(s.Meter, n.Released)
	bounded.Slice(s.Meter, n.Silences)
	bounded.Slice(s.Meter, n.waits)
	bounded.Slice(s.Meter, n.paces)
	s.Text(n.Rack)
	s.settings(n.Settings)
	bounded.Slice(s.Meter, n.Features)
	for _, d := range n.Directories {
		for ; d != nil; d = d.Before {
			bounded.Struct(s.Meter, d)
			s.Text(d.Path)
			bounded.Slice(s.Meter, d.Replicas)
		}
	}
}

func (s *sizes) settings(v *Settings) {
	if v == nil {
		return
	}
	bounded.Struct(s.Meter, v)
	bounded.Slice(s.Meter, v.all)
	for _, h := range v.all {
		if !s.shared[h] {
			s.shared[h] = true
			s.Block(bounded.SizeOf[Setting]())
			s.Text(h.Value().Name, h.Value().Value)
		}
	}
}
