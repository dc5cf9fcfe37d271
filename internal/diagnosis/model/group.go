package model

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/lazy"
)

// The protocols of groups.
const (
	ClassicProtocol  = "classic"
	ConsumerProtocol = "consumer" // KIP-848
	ShareProtocol    = "share"
	StreamsProtocol  = "streams"
)

// Group is a group of any protocol.
type Group struct {
	Name     string
	Protocol string        // "" if unknown
	Type     string        // of a classic group, such as consumer or connect
	Assignor Value[string] // of a classic group
	Heard    Seen          // the last request of a member
	Status   Status
	Polled   Seen // the last response with its offsets
	// Obscured reports that requests of members could not be read, so that some changes are unknown.
	Obscured bool

	Former         []*Member // the last ones that have left
	Rebalances     []*Rebalance
	RebalanceCount int
	Rejected       []*Member // whose assignors the group does not have
	Fenced         string    // the last instance id that was in use twice
	Locks          Locks

	members  map[string]*Member
	pending  []Change // since the last rebalance
	complete bool     // members has had the list of the leader
	sources  map[string][]string
}

// Member is a member of a group, from joining to leaving.
type Member struct {
	ID, Instance string
	Client       *Client // nil if the traffic has none of its requests
	Joined       Seen    // unknown if that was before the traffic
	Rejoined     time.Time
	Heard        Seen
	// Session is session.timeout.ms, and Poll the time for a rebalance, which most libraries take
	// from max.poll.interval.ms. They are 0 if unknown.
	Session, Poll time.Duration
	Assignors     []string
	Topics        []string // the first MaxListed
	Assigned      Value[[]Place]
	// Idle is the longest time in which it had no partitions, while the group had Among members.
	Idle  Period
	Among int
	// Twin reports that another member with the same name was in the group at the same time.
	Twin bool
	Left Departure

	conn    int
	empty   time.Time // since when it has no partitions
	noticed time.Time // when it learned of a rebalance that it has not joined yet
}

// Departure is the end of a membership.
type Departure struct {
	Seen
	How     ChangeKind
	Reason  string        // that the member gave
	Silence time.Duration // since its last request; 0 if unknown
	Delay   time.Duration // since it learned of a rebalance that it did not join
	// Returned reports that it joined again on the same connection, so that its process has not
	// ended. Refused reports that it tried to commit afterwards.
	Returned, Refused bool
	// Ousted reports that it was Replaced from another connection, and has sent requests since.
	Ousted bool
}

// ChangeKind is what a member did.
type ChangeKind int

// The kinds of changes.
const (
	Joined   ChangeKind = iota + 1
	Left                // it said so
	Expired             // the coordinator removed it while its process ran
	Vanished            // it stopped without saying so
	Replaced            // by another member with its instance id
	Rejoined            // it asked for a rebalance
)

// Change is a reason for a rebalance.
type Change struct {
	Kind   ChangeKind
	Member *Member
	Reason string // that the member gave
}

// Rebalance is a new generation or epoch of a group.
type Rebalance struct {
	Seen
	Generation int64
	Changes    []Change
	// Pause is from the first member that joined to the last that got its partitions.
	Pause      Period
	Moved      []Move // the first ones
	MovedCount int
}

// Move is a partition that another member has got.
type Move struct {
	Place
	From, To *Member
}

// uuidSuffix matches what coordinators append to the client id of a member.
var uuidSuffix = lazy.Compile(`-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// Name returns the client id of a member, or else its id.
func (m *Member) Name() string {
	if m.Client != nil && m.Client.ID != "" {
		return m.Client.ID
	}
	return uuidSuffix.ReplaceAllString(m.ID, "")
}

// Members returns the current members in the order of their ids.
func (g *Group) Members() []*Member {
	return slices.SortedFunc(maps.Values(g.members), func(a, b *Member) int { return cmp.Compare(a.ID, b.ID) })
}

// Deserted returns the member that left last, if the traffic has shown all members and none remains.
func (g *Group) Deserted() *Member {
	if !g.complete || len(g.members) > 0 || len(g.Former) == 0 {
		return nil
	}
	return g.Former[len(g.Former)-1]
}

// maxMembers bounds the members of a group, and manyMembers those that are compared with each other.
const (
	maxMembers  = 5000
	manyMembers = 64
)

func (c *Cluster) group(name string) *Group {
	g, added := c.groups.At(name)
	if added {
		g.Name, g.members = strings.ToValidUTF8(name, "\ufffd"), map[string]*Member{}
	}
	return g
}

// groupIn returns the group of a request, or nil.
func (c *Cluster) groupIn(x *exchange) *Group {
	if len(x.Group) != 1 {
		return nil
	}
	g := c.group(x.Group[0])
	x.client.joins(g)
	return g
}

// member returns the member with an id, which it adds if necessary.
func (g *Group) member(id string) (m *Member, added bool) {
	if m = g.members[id]; m != nil {
		return m, false
	}
	if m = (&Member{ID: id}); len(g.members) < maxMembers {
		g.members[id] = m
	}
	return m, true
}

// heard notes a request of a member.
func (g *Group) heard(m *Member, x *exchange) {
	m.Client, m.conn, m.Heard, g.Heard = x.client, x.Conn, x.Seen, x.Seen
	if !m.empty.IsZero() && x.Seen.At.Sub(m.empty) > m.Idle.To.Sub(m.Idle.From) {
		m.Idle, m.Among = Period{m.empty, x.Seen.At}, len(g.members)
	}
}

// welcome adds the beginning of a membership, after heard.
func (g *Group) welcome(m *Member, x *exchange) {
	m.Joined = Seen{x.Event.At, x.Number}
	if before := g.formerOn(x); before != nil {
		before.Left.Returned = true
		before.Session, before.Poll = cmp.Or(before.Session, m.Session), cmp.Or(before.Poll, m.Poll)
	}
	if len(g.members) > manyMembers {
		return
	}
	for _, other := range g.Members() {
		if other != m && m.Instance != "" && other.Instance == m.Instance {
			g.depart(other, Departure{Seen: x.Seen, How: Replaced})
		}
	}
}

// markTwins notes the members that share their client with another one.
func (g *Group) markTwins() {
	for _, m := range g.members {
		for _, other := range g.members {
			if other != m && m.Client != nil && m.Client == other.Client && m.Heard.At.After(other.Joined.At) && other.Heard.At.After(m.Joined.At) {
				m.Twin = true
			}
		}
	}
}

// formerOn returns the last former member that used the connection of an exchange, or nil.
func (g *Group) formerOn(x *exchange) *Member {
	for _, m := range slices.Backward(g.Former) {
		if m.conn == x.Conn {
			return m
		}
	}
	return nil
}

// depart ends a membership.
func (g *Group) depart(m *Member, d Departure) {
	if g.Obscured && d.How == Vanished { // it may have left in a request that could not be read
		delete(g.members, m.ID)
		return
	}
	if len(g.members) <= manyMembers {
		g.markTwins()
	}
	if m.Heard.Known() {
		d.Silence = d.At.Sub(m.Heard.At)
	}
	if !m.noticed.IsZero() {
		d.Delay = d.At.Sub(m.noticed)
	}
	m.Left, m.empty = d, time.Time{}
	delete(g.members, m.ID)
	g.Former = keepLast(g.Former, m, 2*maxHistory)
	if d.How != Replaced {
		g.pending = keepLast(g.pending, Change{d.How, m, d.Reason}, 16)
	}
}

// rebalance begins a rebalance if an exchange shows one. It returns the rebalance of a
// generation, with the pending changes, or nil if the traffic began with that generation.
func (g *Group) rebalance(x *exchange, generation int64) *Rebalance {
	if x.Rebalance {
		g.RebalanceCount++
		g.Rebalances = keepLast(g.Rebalances, &Rebalance{Seen: x.Seen, Generation: generation, Pause: Period{x.Event.At, x.Seen.At}}, 2*maxHistory)
	}
	r, changes := g.latest(generation), g.pending
	if g.pending = nil; r != nil && len(r.Changes) < manyMembers {
		r.Changes = append(r.Changes, changes...)
	}
	return r
}

// latest returns the last rebalance if it has a generation, or else nil.
func (g *Group) latest(generation int64) *Rebalance {
	if n := len(g.Rebalances); n > 0 && g.Rebalances[n-1].Generation == generation {
		return g.Rebalances[n-1]
	}
	return nil
}

// assign sets the partitions of a member in a rebalance, which may be nil.
func (c *Cluster) assign(g *Group, m *Member, places []Place, s Seen, r *Rebalance) {
	m.Assigned = Value[[]Place]{places, s}
	if len(places) > 0 {
		m.empty = time.Time{}
	} else if m.empty.IsZero() {
		m.empty = s.At
	}
	if r != nil && s.At.After(r.Pause.To) {
		r.Pause.To = s.At
	}
	if g.Protocol == ShareProtocol { // its members share partitions, and have no offsets
		return
	}
	for _, place := range places {
		u := c.cursor(cursorKey{group: g, partition: c.partition(place.Topic, place.Index)})
		if r != nil && u.Owner != nil && u.Owner != m && (u.Owner.Client != m.Client || m.Client == nil || m.Twin || !u.Owner.Left.Known()) {
			if r.MovedCount++; len(r.Moved) < 32 {
				r.Moved = append(r.Moved, Move{place, u.Owner, m})
			}
		}
		u.Owner = m
	}
}

// hears adds a request of a member that is in its group, unless the response says otherwise.
func (c *Cluster) hears(x *exchange, g *Group) *Member {
	id := x.request().Get("MemberId").Text()
	g.fences(x)
	if slices.Contains(x.Error, "UNKNOWN_MEMBER_ID") || slices.Contains(x.Error, "FENCED_MEMBER_EPOCH") {
		g.rejects(x, id)
		return nil
	}
	hasLeft := g.members[id] == nil && slices.ContainsFunc(g.Former, func(m *Member) bool { return m.ID == id })
	if id == "" || hasLeft || x.Failed() && g.members[id] == nil {
		return nil
	}
	m, _ := g.member(id)
	g.heard(m, x)
	return m
}

// fences notes the instance id of a request that was refused because of it.
func (g *Group) fences(x *exchange) {
	if slices.Contains(x.Error, "FENCED_INSTANCE_ID") || slices.Contains(x.Error, "UNRELEASED_INSTANCE_ID") {
		g.Fenced = cmp.Or(firstOf(x.request(), "GroupInstanceId", "InstanceId").Text(), g.Fenced)
	}
}

// rejects adds a request of a client that the coordinator does not have as a member.
func (g *Group) rejects(x *exchange, id string) {
	at := Seen{x.Event.At, x.Number}
	if former := g.formerOn(x); former != nil && g.members[id] == nil && (id == "" || id == former.ID) {
		if d := &former.Left; d.How == Replaced {
			d.Ousted = d.Ousted || id == former.ID && at.At.After(d.At) && !d.Returned
		} else if d.How == Vanished {
			d.How, d.Silence = Expired, at.At.Sub(former.Heard.At)
		} else if strings.HasSuffix(x.API, "OffsetCommit") && at.At.Sub(d.At) > 200*time.Millisecond { // not the race of a shutdown
			d.Refused = true
		}
		return
	}
	if id == "" || x.API == "JoinGroup" && g.members[id] == nil {
		return
	}
	m, _ := g.member(id)
	m.Client, m.conn = x.client, x.Conn
	g.depart(m, Departure{Seen: at, How: Expired})
}
