package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/message"
)

// The ids of the controllers, by their parts in the session.
const (
	winner    = 1
	voter     = 2
	oldLeader = 3
)

// quorum is three controllers and a broker, which reach each other through a relay.
type quorum struct {
	relay
	cluster   *lab.Cluster
	listeners map[int]net.Listener // of the relay, by the ids of the controllers
	begin     time.Time            // of the session
}

// recordKRaft returns the exchanges of an election, of a broker that joins, and of a leader that resigns.
func recordKRaft(ctx context.Context) ([]*exchange, error) {
	q := &quorum{listeners: map[int]net.Listener{}}
	for _, id := range []int{winner, voter, oldLeader} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		q.listeners[id] = l
	}
	var err error
	q.cluster, err = lab.Start(ctx, lab.Options{Release: lab.Newest, Controllers: len(q.listeners), Brokers: 1,
		Advertised:     func(n *lab.Node) string { return q.listeners[n.ID].Addr().String() },
		NodeProperties: q.properties,
		Prepared: func(c *lab.Cluster) error {
			for _, n := range c.Controllers() {
				go q.serve(q.listeners[n.ID], n.Addr, n.ID)
			}
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	err = q.play(ctx)
	q.cluster.Stop()
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(q.take(), func(x *exchange) bool { return x.Time.Before(q.begin) }), nil
}

// properties returns the configs of the nodes. Their timeouts decide the roles: the old leader is the first candidate and the
// last to give up, and the voter notices its absence before the winner does.
func (q *quorum) properties(n *lab.Node) map[string]string {
	const fetch, election = "controller.quorum.fetch.timeout.ms", "controller.quorum.election.timeout.ms"
	const idle = "metadata.max.idle.interval.ms"            // only the old leader appends records without a reason
	const bootstrap = "controller.quorum.bootstrap.servers" // which followers ask many times a second while the leader is away
	old := q.listeners[oldLeader].Addr().String()
	switch n.ID {
	case winner:
		return map[string]string{fetch: "5000", election: "60000", idle: "0", bootstrap: old, "metadata.log.max.record.bytes.between.snapshots": "1"}
	case voter:
		return map[string]string{fetch: "3000", election: "60000", idle: "0", bootstrap: old}
	case oldLeader:
		return map[string]string{fetch: "60000"}
	}
	return map[string]string{bootstrap: q.listeners[voter].Addr().String()}
}

// play makes the events of the session happen.
func (q *quorum) play(ctx context.Context) error {
	broker := q.cluster.Brokers()[0]
	if err := q.cluster.Shutdown(ctx, broker); err != nil {
		return err
	}
	q.cut(func(x *exchange) bool { return x.Node == oldLeader || x.isFrom(oldLeader) })
	q.begin = time.Now()
	if err := q.awaitFollower(ctx, voter); err != nil {
		return err
	}
	q.cut(nil)
	if err := q.awaitFollower(ctx, oldLeader); err != nil {
		return err
	}
	if err := q.cluster.Replace(ctx, broker, broker.ID+1); err != nil {
		return err
	}
	q.cluster.Kill(broker)
	return q.cluster.Shutdown(ctx, q.cluster.Nodes[winner-1])
}

// awaitFollower waits until a controller knows the winner, and has fetched often enough to have all of its log.
func (q *quorum) awaitFollower(ctx context.Context, id int) error {
	const fetch, beginQuorumEpoch = 1, 53
	if err := q.await(ctx, 1, beginQuorumEpoch, winner, id); err != nil {
		return err
	}
	return q.await(ctx, 4, fetch, id, winner)
}

// await waits until the recording has a number of exchanges of an API between two controllers.
func (q *quorum) await(ctx context.Context, n int, api int16, from, to int) error {
	meets := func(x *exchange) bool {
		data, _ := hex.DecodeString(x.Request) // the relay has encoded it
		head, _ := message.Head(data, message.Frame)
		return head.APIKey == api && x.Node == to && x.isFrom(from) && x.Time.After(q.begin)
	}
	for q.count(meets) < n {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("wait for API %d from controller %d to %d: %w", api, from, to, ctx.Err())
		}
	}
	return nil
}

// isFrom reports whether the request has the client id with which a node takes part in the quorum.
func (x *exchange) isFrom(id int) bool {
	const clientAt = 2 * 14 // hex digits before the client id
	return strings.HasPrefix(x.Request[clientAt:], hex.EncodeToString(fmt.Appendf(nil, "raft-client-%d", id)))
}
