package model

import (
	"cmp"
	"slices"
)

// Client is a client id on a host.
type Client struct {
	ID         string // "" if it sends none
	Host       string
	Software   string // the library and its version; "" if unknown
	Assignor   string // of the last group that it has joined
	User       string
	IsNode     bool // a broker or controller
	HasHeaders bool // of requests; without them, its id is unknown

	Requests    int64    // with weights
	Connections Evidence // that began in the traffic
	Open        int      // how many of them have not ended
	ProducerIDs Evidence // that it asked for, without a transactional id
	Batches     int64    // that it produced
	Records     int64
	// Metadata are its requests for the metadata of topics, and AllTopics those among them for all.
	Metadata, AllTopics Evidence
	MetadataBytes       int64    // of the responses
	Coordinators        Evidence // responses with the address of a coordinator
	Work                Evidence // responses of leaders and coordinators
	LastFetch           Seen     // unknown if it failed
	Learned             []string // addresses of nodes in its responses

	unnamed   []string // ids of topics without a known name that it fetches
	committed []string // topics that it has committed since
	groups    []*Group
	failing   []*Failure // that it has not recovered from
}

// Name returns the id of the client, or else its host.
func (c *Client) Name() string { return cmp.Or(c.ID, c.Host) }

type clientKey struct{ id, host string }

// identify sets the client and the connection of an exchange.
func (c *Cluster) identify(x *exchange) {
	id := x.ClientID
	if x.Event.Exchange != nil {
		x.conn = c.connOf(x)
		// Responses without their requests, and SASL tokens, have no client id.
		if known := x.conn.Client; known != nil && (known.ID == id || id == "") {
			x.client = known
		}
	} else if id == x.Host {
		id = ""
	}
	if x.client == nil {
		x.client, _ = c.clients.At(clientKey{id, x.Host})
		x.client.ID, x.client.Host = id, x.Host
	}
	client := x.client
	client.Requests += x.Weight
	client.HasHeaders = client.HasHeaders || x.IsRequest()
	client.Software, client.User = cmp.Or(x.Software, client.Software), cmp.Or(x.User, client.User)
	if x.conn == nil || x.conn.Client == client {
		return
	}
	if x.conn.Client == nil && x.Event.Exchange.Conn.Complete {
		client.Connections.Add(x.Seen, x.Weight)
		client.Open++
		x.conn.opener = client
	}
	x.conn.Client = client
}

// joins notes that the client uses a group.
func (c *Client) joins(g *Group) {
	if !slices.Contains(c.groups, g) {
		c.groups = keepLast(c.groups, g, 32)
	}
}
