package guarantees

import (
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Site is an address that has served a log, with the last client that has used it there.
type Site struct {
	Addr   netip.AddrPort
	Client *model.Client
}

// maxSites is the number of addresses that a log keeps.
const maxSites = 8

// sites is the part of a Log that several addresses have served.
type sites struct {
	all         []Site
	isHandover  bool  // there was one change of the address, by a client that had used the first one
	old, recent int64 // ends of the log; old has been known for settling or longer
	at          time.Time
	isBehind    bool // a response had an end below old
}

// serve adds a response with the end of the log.
func (l *Log) serve(end int64, x *exchange) {
	last := l.server
	l.server = x.conn
	if last != nil && last.broker != x.conn.broker {
		isHandover := l.sites == nil && (x.client == last.client || x.client == l.writes.last.client)
		l.visit(last)
		l.visit(x.conn)
		l.sites.isHandover = isHandover
	}
	s := l.sites
	if s == nil {
		return
	}
	if x.At.Sub(s.at) >= settling {
		s.old, s.recent, s.at = s.recent, l.end(), x.end.At
	}
	s.isBehind = s.isBehind || isOffset(end) && end < s.old
}

func (l *Log) visit(c *conn) {
	if l.sites == nil {
		l.sites = &sites{all: make([]Site, 0, 2)}
		l.book.budget.Charge(bounded.SizeOf[sites]() + 2*bounded.SizeOf[Site]())
	}
	s := l.sites
	if i := slices.IndexFunc(s.all, func(o Site) bool { return o.Addr == c.broker }); i >= 0 {
		s.all[i].Client = c.client
	} else if len(s.all) < maxSites {
		s.all = append(s.all, Site{c.broker, c.client})
	}
}

// shareMachine reports whether two addresses differ only in their ports.
func (s *sites) shareMachine() bool {
	machines := lists.SetOf(s.all, func(site Site) netip.Addr { return site.Addr.Addr() })
	return len(machines) < len(s.all)
}

// Conflict returns the addresses of a log if there are several, and their responses do not fit one intact log. That is
// damage if they belong to one cluster. Otherwise they can have topics with the same name, as a mirror has.
func (l *Log) Conflict() []Site {
	s := l.sites
	if s == nil {
		return nil
	}
	left := l.leftBehind()
	if s.isHandover && left == nil {
		return nil // a client that leaves an address for good follows the leader
	}
	isOther := func(site Site) bool { // than a machine that replicates the log
		return !slices.ContainsFunc(l.Followers, func(f Follower) bool { return f.Host == site.Addr.Addr() })
	}
	if i := slices.IndexFunc(s.all, isOther); !slices.ContainsFunc(s.all[i+1:], isOther) && !s.shareMachine() {
		return nil // they are a leader and its followers
	}
	if s.isBehind || l.Topic.hasRestarted || l.AllLost().Records+l.Duplicated.Records > 0 {
		return slices.Concat(s.all, left)
	}
	return nil
}

// leftBehind returns the consumers that go on waiting at another address than that of the last response, although the log has begun
// again there. Their fetch sessions leave the log out, since it has no news.
func (l *Log) leftBehind() (all []Site) {
	for _, r := range l.readings {
		isElsewhere := r.IsAttached() && r.stream.conn.broker != l.server.broker
		if isElsewhere && l.HasRestarted() && r.Fetched().Sub(l.restart.at) >= settling {
			all = append(all, Site{r.stream.conn.broker, r.Client})
		}
	}
	return all
}

// MayBeTwo reports whether the addresses in a Conflict can be those of two clusters. That is so if no Metadata shows the cluster of
// one, or if the cluster advertises only some, and the capture can have lost the Metadata that has led a client to another one.
func (l *Log) MayBeTwo(router *model.Router) bool {
	all, c := l.Conflict(), l.book.cluster
	// The model has at most one id, so each client that has had Metadata uses that cluster.
	isStrange := func(s Site) bool { return !router.IsSure(s.Addr) && s.Client.Metadata.Count == 0 }
	if slices.ContainsFunc(all, isStrange) {
		return true
	}
	unknown := slices.DeleteFunc(slices.Clone(all), func(s Site) bool {
		return slices.ContainsFunc(c.Nodes(), func(n *model.Node) bool { return slices.Contains(n.Addrs, s.Addr.String()) })
	})
	hasHoles := func(s Site) bool { return l.book.HasHoles(s.Client, model.Period{From: c.Start, To: c.Now}) }
	return len(unknown) < len(all) && slices.ContainsFunc(unknown, hasHoles)
}
