package timing

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

const (
	// crowdTime is for how long after a slow response the traffic of a broker is counted.
	crowdTime = 5 * time.Second
	maxUsers  = 16
)

// Crowd is the traffic of a broker in a time with slow responses.
type Crowd struct {
	model.Period // from the first slow response to the last one
	All          Use
	// Users are the clients with the most traffic. They can have had more, since they replace each other.
	Users []Use

	isOpen bool
}

// Use is the traffic of a client, or that of all.
type Use struct {
	Client          *model.Client
	Requests, Bytes int64
}

// open adds a slow response.
func (c *Crowd) open(now time.Time) {
	if now.Sub(c.To) > spellGap {
		*c = Crowd{Period: model.Period{From: now}, Users: c.Users[:0]}
	}
	c.To, c.isOpen = now, true
}

func (c *Crowd) add(x *exchange) {
	if x.end.At.Sub(c.To) > crowdTime {
		c.isOpen = false
		return
	}
	client, size := x.conn.client, int64(x.Sent+x.Received)
	i := slices.IndexFunc(c.Users, func(u Use) bool { return u.Client == client })
	if i < 0 {
		i = c.admit(client)
	}
	c.Users[i].Requests++
	c.Users[i].Bytes += size
	c.All.Requests++
	c.All.Bytes += size
}

// admit returns the index of a new user, which may replace the least one.
func (c *Crowd) admit(client *model.Client) (least int) {
	if len(c.Users) < maxUsers {
		c.Users = append(c.Users, Use{Client: client})
		return len(c.Users) - 1
	}
	const requestBytes = 1 << 10 // what a request weighs
	weight := func(u Use) int64 { return u.Bytes + u.Requests*requestBytes }
	for i, u := range c.Users {
		if weight(u) < weight(c.Users[least]) {
			least = i
		}
	}
	c.Users[least] = Use{Client: client}
	return least
}
