package model

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// Node is a broker or controller.
type Node struct {
	ID           int32
	Addrs        []string // host and port of each listener that responses have named
	IsController bool
	// Listed is the last Metadata response that named it as a broker.
	Listed Seen
	// Absences are the times in which Metadata did not name it, after it had done so.
	Absences []*Absence
	// SharesWith is another broker with the same address in a response; nil if there is none.
	SharesWith Value[*Node]
	// Stopping are the times at which it announced a shutdown to the controller, resigned, or
	// handed over its partitions.
	Stopping []time.Time
	// Deposed are the times at which it responded that it no longer leads a partition.
	Deposed []time.Time
	// Released are the times at which a leader no longer waited for it, just after its last request
	// as a follower. The controller removes a node from the replicas in sync that quickly only if it
	// has asked for that.
	Released []time.Time
	// Fetched is the end of its last request as a follower, and Silences are the longer pauses before that.
	Fetched  Seen
	Silences []Period
	// Visit is the last use of its address by kscope itself.
	Visit        traffic.Visit
	FailedVisits Evidence
}

// Absence is a time in which a broker was not part of the cluster.
type Absence struct {
	Period
	Exchange int       // the first response without it
	Listed   time.Time // of the last one with it
}

// Present reports whether the last Metadata response named the node.
func (n *Node) Present() bool {
	return n.Listed.Known() && (len(n.Absences) == 0 || !n.Absences[len(n.Absences)-1].To.IsZero())
}

func (c *Cluster) node(id int64) *Node {
	n, added := c.nodes.At(int32(id))
	if added {
		n.ID = int32(id)
	}
	return n
}

// address returns the host and port in a struct, or "" if it lacks one of them.
func address(v tape.Value) string {
	host := strings.ToValidUTF8(v.Get("Host").Text(), "\ufffd")
	if host == "" || !v.Get("Port").Exists() {
		return ""
	}
	return net.JoinHostPort(host, strconv.FormatInt(v.Get("Port").Int(), 10))
}

// maxBrokers bounds the brokers of a response that are read.
const maxBrokers = 2000

// brokers reads the complete list of brokers in a Metadata response.
func (c *Cluster) brokers(x *exchange, list tape.Value) {
	byAddr := map[string]*Node{}
	for b := range list.Elements() {
		addr := address(b)
		if len(byAddr) == maxBrokers || addr == "" {
			return
		}
		n := c.node(b.Get("NodeId").Int())
		if n.Listed.Known() && !n.Present() {
			n.Absences[len(n.Absences)-1].To = x.Seen.At
		}
		n.Listed, n.Addrs, x.client.Learned = x.Seen, remember(n.Addrs, addr), remember(x.client.Learned, addr)
		if other := byAddr[addr]; other != nil && other != n {
			n.SharesWith = Value[*Node]{other, x.Seen}
		}
		byAddr[addr] = n
	}
	if len(byAddr) == 0 || x.Missing > 0 || c.nodes.Len() > maxBrokers {
		return
	}
	for _, n := range c.nodes.Values() {
		if n.Present() && n.Listed != x.Seen {
			n.Absences = keepLast(n.Absences, &Absence{Period{From: x.Seen.At}, x.Number, n.Listed.At}, maxHistory)
			n.unlisted(x.Seen.At)
		}
	}
}

func (c *Cluster) findCoordinator(x *exchange) {
	if !x.succeeded() {
		return
	}
	x.client.Coordinators.Add(x.Seen, x.Weight)
	body := x.response()
	if list := body.Get("Coordinators"); list.Exists() {
		body = list.Index(0)
	}
	x.client.Learned = remember(x.client.Learned, address(body))
}

func (c *Cluster) brokerHeartbeat(x *exchange) {
	if body := x.request(); body.Get("WantShutDown").Bool() {
		mark(&c.node(body.Get("BrokerId").Int()).Stopping, x.Seen.At)
	}
}

// mark adds a time to a history, unless that has one from the same second.
func mark(history *[]time.Time, at time.Time) {
	if n := len(*history); n == 0 || at.Sub((*history)[n-1]) > time.Second {
		*history = keepLast(*history, at, maxHistory)
	}
}

// pause is the shortest Silence of a follower. Its requests wait for half a second at most.
const pause = 2 * time.Second

// follows adds a Fetch of a follower.
func (n *Node) follows(x *exchange) {
	if n.Fetched.Known() && x.Event.At.Sub(n.Fetched.At) >= pause {
		n.Silences = keepLast(n.Silences, Period{n.Fetched.At, x.Event.At}, maxHistory)
	}
	if x.Seen.At.After(n.Fetched.At) { // it is not silent while it waits for a leader
		n.Fetched = x.Seen
	}
}

// release notes that the replicas in sync of a partition do not include the node at a time.
func (n *Node) release(at time.Time) {
	const soon = 5 * time.Second // controllers wait for 9 s by default, of which 2 can have passed
	if k := len(n.Released); at.Sub(n.Fetched.At) < soon && (k == 0 || n.Released[k-1].Before(n.Fetched.At)) {
		n.Released = keepLast(n.Released, at, maxHistory)
	}
}

// Matches reports whether an address in a response can be that of an endpoint. Packets do not
// show which name a client has looked up, so for a name the port must do.
func (e *Endpoint) Matches(addr string) bool {
	if ip, err := netip.ParseAddrPort(addr); err == nil {
		return ip == e.Addr
	}
	_, port, _ := net.SplitHostPort(addr)
	return e.Name == addr || e.Name == "" && port == strconv.Itoa(int(e.Addr.Port()))
}

// NodeAt returns the node at an endpoint, or nil if that is unknown or ambiguous.
func (c *Cluster) NodeAt(e *Endpoint) (found *Node) {
	if e.Node != nil {
		return e.Node
	}
	for _, n := range c.nodes.Values() {
		if slices.ContainsFunc(n.Addrs, e.Matches) {
			if found != nil {
				return nil
			}
			found = n
		}
	}
	return found
}
