package resolution

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

const (
	// Slow is the time from which a lookup is slow.
	Slow = 2 * time.Second
	// fallback is the time in which a resolver gets an address from another server, or of the other family.
	fallback = time.Second
	// A query repeats an earlier one after leastRetry, and up to the other times.
	leastRetry, nameRetry, neighborRetry = 500 * time.Millisecond, 11 * time.Second, 1500 * time.Millisecond
	// leastRetries shows that a host has got no response, which the capture could also lack.
	leastRetries = 2

	maxLookups = 10_000
	maxAddrs   = 16
)

// Key is a host with what it looks up: a name in lower case, or a neighbor.
type Key struct {
	Host, Neighbor netip.Addr
	Name           string
}

// Lookups are the DNS lookups of one Key.
type Lookups struct {
	Key
	Addrs []netip.Addr // the first ones in the responses
	// Failed are the times at which it got an error or no response, and Error and Server describe the last one.
	Failed model.Evidence
	Error  string // "" for no response
	Server netip.Addr
	// Late are the responses that took Slow or more, and Silent is the last server that has let a query time out.
	Late    model.Evidence
	Longest time.Duration
	Silent  netip.Addr
	// Resolved is the time of the last response with an address.
	Resolved time.Time

	waits   [2]wait // for IPv4 and IPv6
	refusal refusal // that a fallback can still make up for
}

// wait is a query without a response, with its retries.
type wait struct {
	from, last time.Time
	retries    int
	server     netip.Addr
}

type refusal struct {
	at     time.Time
	code   int
	server netip.Addr
}

// Account has the lookups of all hosts. It is not safe for concurrent use.
type Account struct {
	// Evicted is the number of Lookups that were dropped.
	Evicted int

	// When recent is full, it replaces older. A bounded.Map of another type would add much to the size of the program.
	recent, older map[Key]*Lookups
	now           time.Time
	moves         map[netip.Addr]Move // of the first maxLookups addresses
}

// New returns an empty Account.
func New() *Account { return &Account{recent: map[Key]*Lookups{}, moves: map[netip.Addr]Move{}} }

// Add adds a packet, unless it is no lookup.
func (a *Account) Add(c *pcap.Control) {
	if isARP(c) {
		a.claim(c)
	}
	m, ok := parse(c)
	if !ok {
		return
	}
	l := a.at(m.Key)
	a.now = c.Time
	l.settle(c.Time)
	w := &l.waits[0]
	if m.isIPv6 {
		w = &l.waits[1]
	}
	switch {
	case m.isResponse:
		l.respond(w, &m, c.Time)
	case w.from.IsZero():
		*w = wait{from: c.Time, last: c.Time, server: m.server}
	case c.Time.Sub(w.last) >= leastRetry:
		l.Silent = w.server
		w.last, w.server, w.retries = c.Time, m.server, w.retries+1
	}
}

func (a *Account) at(key Key) *Lookups {
	if l := a.recent[key]; l != nil {
		return l
	}
	l := cmp.Or(a.older[key], &Lookups{Key: key})
	delete(a.older, key)
	if len(a.recent) == maxLookups/2 {
		a.Evicted += len(a.older)
		a.recent, a.older = map[Key]*Lookups{}, a.recent
	}
	a.recent[key] = l
	return l
}

func (l *Lookups) respond(w *wait, m *message, now time.Time) {
	isCounted := now.Sub(l.Late.Last) < fallback // with the other family
	if d := now.Sub(w.from); !w.from.IsZero() && d >= Slow && !isCounted {
		l.Late.Add(model.Seen{At: w.from}, 0)
		l.Late.Add(model.Seen{At: now}, 1)
		l.Longest = max(l.Longest, d)
	}
	*w = wait{}
	for _, addr := range m.addrs {
		l.Resolved, l.refusal = now, refusal{}
		if len(l.Addrs) < maxAddrs && !slices.Contains(l.Addrs, addr) {
			l.Addrs = append(l.Addrs, addr)
		}
	}
	matters := !m.isIPv6 || slices.ContainsFunc(l.Addrs, netip.Addr.Is6) // some servers refuse all queries for IPv6
	isNew := l.refusal.at.IsZero() && now.Sub(l.Resolved) > fallback
	if m.code != 0 && matters && isNew {
		l.refusal = refusal{now, m.code, m.server}
	}
}

// settle counts the failures that are certain at a time.
func (l *Lookups) settle(now time.Time) {
	if r := l.refusal; !r.at.IsZero() && now.Sub(r.at) > fallback {
		l.Failed.Add(model.Seen{At: r.at}, 1)
		l.Error, l.Server, l.refusal = errorName(r.code), r.server, refusal{}
	}
	patience := nameRetry
	if l.Neighbor.IsValid() {
		patience = neighborRetry
	}
	for i := range l.waits {
		if w := &l.waits[i]; now.Sub(w.last) > patience {
			l.giveUp(w)
		}
	}
}

func (l *Lookups) giveUp(w *wait) {
	if w.retries >= leastRetries && w.last.Sub(l.Failed.Last) > fallback {
		l.Failed.Add(model.Seen{At: w.from}, 0)
		l.Failed.Add(model.Seen{At: w.last}, 1)
		l.Error, l.Server = "", w.server
	}
	*w = wait{}
}

func errorName(code int) string {
	const serverFailure, refused = 2, 5
	switch code {
	case nameError:
		return "NXDOMAIN"
	case serverFailure:
		return "SERVFAIL"
	case refused:
		return "REFUSED"
	}
	return "an error"
}

// Lookups returns copies of all in any order, as they are if nothing follows up to a time.
func (a *Account) Lookups(now time.Time) (all []*Lookups) {
	if a.now.After(now) {
		now = a.now
	}
	for _, part := range [...]map[Key]*Lookups{a.recent, a.older} {
		for _, l := range part {
			copied := *l
			copied.settle(now)
			copied.giveUp(&copied.waits[0])
			copied.giveUp(&copied.waits[1])
			all = append(all, &copied)
		}
	}
	return all
}
