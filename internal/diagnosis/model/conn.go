package model

import (
	"net/netip"
	"time"

	"github.com/kscope/kscope/capture"
	kafka "github.com/kscope/kscope/exchange"
)

// Conn is a connection.
type Conn struct {
	Client   *Client
	Endpoint *Endpoint
	// LastFetch is the end of its last Fetch. A fetch session leaves out partitions that have not
	// changed, so their last values still hold then.
	LastFetch time.Time

	opener    *Client   // counts it as open
	last      time.Time // end of the last response
	greeted   bool      // ApiVersions got a response
	served    bool      // so did a request that needs an authentication
	gaveUp    bool      // a request without a response was counted
	offsets   map[*Partition]int64
	acquired  time.Time // when a share consumer last got records
	invited   string    // the member id that the coordinator last offered
	isReplica bool
	obscured  bool // a request could not be read as a whole
}

// Unanswered is the first request of a connection that got no response.
type Unanswered struct {
	Seen
	Client   *Client
	Endpoint *Endpoint
	API      string
	Topic    string        // the first one, or ""
	Quiet    time.Duration // time without traffic before it; 0 if unknown
	Waited   time.Duration // until the connection or the traffic ended, beyond the time that it asked the broker to wait
	ClosedBy capture.Party // "" if the connection is open
	Closed   time.Time
	Reset    bool
	// Unserved reports that the connection began in the traffic, without an authentication, and that
	// the broker responded only to ApiVersions. Greeted reports that it did respond to that.
	Unserved, Greeted bool
}

// Endpoint is an address that clients have connected to, or tried to.
type Endpoint struct {
	Addr netip.AddrPort
	Name string // host and port under which clients know it; "" if unknown
	Node *Node  // nil if unknown

	Responses Evidence
	// Anonymous and Authenticated report that it has served a connection without and with SASL.
	Anonymous, Authenticated bool
	HasWorked                bool            // it has responded as a leader or coordinator
	Mechanisms               Value[[]string] // of SASL that it offers
	Versions                 Value[map[int]int]

	Unanswered   []Unanswered // the last ones
	Refusals     Evidence     // attempts to connect that failed
	RefusedHosts []string
	Silent       bool // the last attempt got no response, instead of a reset
	Outages      []*Outage
	Pauses       []*Pause

	closed time.Time // when it last closed a connection
	quiet  Period    // the last long time without responses
}

// Outage is a time in which an endpoint that had responded before accepted no connections.
type Outage struct {
	Period
	Refusals Evidence
}

// Pause is a time in which an endpoint sent no response at all, and then went on.
type Pause struct {
	Period
	Overdue Evidence // requests that it should have responded to at once
}

// leastPause is the length of the shortest Pause.
const leastPause = 4 * time.Second

const maxHistory = 64

func (c *Cluster) endpoint(addr netip.AddrPort) *Endpoint {
	e, added := c.endpoints.At(addr)
	if added {
		e.Addr = addr
	}
	return e
}

func (c *Cluster) connOf(x *exchange) *Conn {
	conn, added := c.conns.Near(x.Conn, x.Conn)
	if added {
		conn.Endpoint = c.endpoint(x.Event.Exchange.Conn.Broker)
	}
	return conn
}

// converse updates a connection and its endpoint. The API is nil for unknown ones.
func (c *Cluster) converse(x *exchange, a *api) {
	conn, e := x.conn, x.conn.Endpoint
	if x.Node != "" {
		e.Name = x.Node
	}
	if !x.answered() {
		if x.Outcome != string(kafka.Unanswered) {
			c.unanswered(x)
		} else {
			conn.last = x.Seen.At
		}
		return
	}
	if conn.last = x.Seen.At; x.Seen.At.Sub(e.Responses.Last) >= leastPause {
		e.quiet = Period{e.Responses.Last, x.Seen.At}
	}
	if x.Service >= leastPause && x.Seen.At.Sub(e.quiet.To) < time.Second {
		e.resumes(x)
	}
	e.Responses.Add(x.Seen, 1)
	if n := len(e.Outages); n > 0 && e.Outages[n-1].To.IsZero() && x.Seen.At.After(e.Outages[n-1].Refusals.Last) {
		e.Outages[n-1].To = x.Seen.At
	}
	if a != nil && a.work {
		x.client.Work.Add(x.Seen, x.Weight)
		e.HasWorked = true
	}
	if conn.served || a != nil && a.setUp {
		conn.greeted = true
		return
	}
	conn.served = true
	if info := x.Event.Exchange.Conn; info.SASL != nil {
		e.Authenticated = true
	} else if info.Complete {
		e.Anonymous = true
	}
}

// resumes adds a late response after a time without any. Requests that write can wait for other
// nodes, and so are no sign of a pause.
func (e *Endpoint) resumes(x *exchange) {
	switch {
	case x.API == "Fetch" && x.Service-milliseconds(x.request().Get("MaxWaitMs")) >= leastPause:
	case x.API != "Metadata" && x.API != "ApiVersions" && x.API != "Heartbeat":
		return
	}
	from := x.Seen.At.Add(-x.Service)
	if from.Before(e.quiet.From) {
		from = e.quiet.From
	}
	if n := len(e.Pauses); n == 0 || e.Pauses[n-1].To != e.quiet.To {
		e.Pauses = keepLast(e.Pauses, &Pause{Period: Period{from, e.quiet.To}}, maxHistory)
	}
	p := e.Pauses[len(e.Pauses)-1]
	if p.Overdue.Add(x.Seen, 1); from.Before(p.From) {
		p.From = from
	}
}

// unanswered adds a request without a response, unless the capture may only lack that.
func (c *Cluster) unanswered(x *exchange) {
	conn, info := x.conn, x.Event.Exchange.Conn
	if conn.gaveUp || x.Event.Exchange.InvalidSize || info.OneWay || info.NeedsTLS || info.ClosedBy == "" && x.Outcome == string(kafka.Lost) {
		return
	}
	conn.gaveUp = true
	u := Unanswered{
		Seen: x.Seen, Client: x.client, Endpoint: conn.Endpoint, API: x.API, Waited: c.waited(x), ClosedBy: info.ClosedBy, Closed: info.Closed, Reset: info.Reset,
		Unserved: info.Complete && info.SASL == nil && !conn.served && !info.InResponse, Greeted: conn.greeted,
	}
	if len(x.Topic) > 0 {
		u.Topic = x.Topic[0]
	}
	if !conn.last.IsZero() {
		u.Quiet = max(x.Event.At.Sub(conn.last), 0)
	}
	e := conn.Endpoint
	e.Unanswered = keepLast(e.Unanswered, u, 4*maxHistory)
}

// waited returns how long a request was without a response, beyond the time that it allows.
func (c *Cluster) waited(x *exchange) time.Duration {
	end := c.Now
	if info := x.Event.Exchange.Conn; info.ClosedBy != "" {
		end = info.Closed
	}
	d := end.Sub(x.Seen.At)
	wait, waits := c.codec.Catalog.Wait(x.API)
	switch {
	case waits && wait.Empty && x.request().Get("MaxWaitMs").Exists():
		d -= milliseconds(x.request().Get("MaxWaitMs"))
	case waits, x.API == "": // for other members, as long as their settings allow; or for an unknown time
		d = 0
	}
	return max(d, 0)
}

// Ended adds the end of a connection.
func (c *Cluster) Ended(info *capture.Conn) {
	c.Advance(info.Last)
	if conn := c.conns.Peek(info.Number); conn != nil {
		if conn.opener != nil && info.ClosedBy != "" {
			conn.opener.Open--
		}
		conn.offsets = nil
		c.conns.Delete(info.Number)
	}
	if e := c.endpoints.Peek(info.Broker); e != nil && info.ClosedBy == capture.Broker && info.Closed.After(e.closed) {
		e.closed = info.Closed
	}
}

// Refused adds an attempt to connect that failed. One without a response can be reported long
// after later traffic.
func (c *Cluster) Refused(a capture.Attempt) {
	c.Advance(a.Time)
	e, at := c.endpoint(a.Server), Seen{At: a.Time}
	e.Refusals.Add(at, 1)
	e.RefusedHosts, e.Silent = remember(e.RefusedHosts, a.Client.Addr().String()), !a.Reset
	if e.Responses.Count == 0 || a.Time.Before(e.Responses.Last) {
		return
	}
	if n := len(e.Outages); n == 0 || !e.Outages[n-1].To.IsZero() {
		from := e.Responses.Last
		if e.closed.After(from) && e.closed.Before(a.Time) {
			from = e.closed
		}
		e.Outages = keepLast(e.Outages, &Outage{Period: Period{From: from}}, maxHistory)
	}
	e.Outages[len(e.Outages)-1].Refusals.Add(at, 1)
}

func (c *Cluster) apiVersions(x *exchange) {
	e := x.conn.Endpoint
	if !x.succeeded() || x.Missing > 0 || e.Versions.Known() && x.Seen.At.Sub(e.Versions.At) < time.Minute && len(e.Outages) == 0 {
		return
	}
	newest := map[int]int{}
	for key := range x.response().Get("ApiKeys").Elements() {
		newest[int(key.Get("ApiKey").Int())] = int(key.Get("MaxVersion").Int())
	}
	e.Versions = Value[map[int]int]{newest, x.Seen}
}

func (c *Cluster) saslHandshake(x *exchange) {
	if !x.answered() {
		return
	}
	var offered []string
	for m := range x.response().Get("Mechanisms").Elements() {
		offered = remember(offered, m.Text())
	}
	x.conn.Endpoint.Mechanisms = Value[[]string]{offered, x.Seen}
}
