package main

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/message"
)

// Limits for requests.
const (
	maxCall  = 1.1 // times the time of franz-go, on an open connection
	maxProbe = 200 * time.Millisecond
	probed   = 5 // nodes at once
)

// calls measures requests to fake brokers, which run in processes of their own.
func calls(ctx context.Context, out io.Writer, c *message.Codec, m *meter, binary string) error {
	addrs := make([]string, probed)
	for i := range addrs {
		mock, err := startServer(exec.CommandContext(ctx, binary, "mock", "127.0.0.1:0", "--quiet"))
		if err != nil {
			return err
		}
		defer mock.stop()
		addrs[i] = mock.addr
	}
	if err := m.requests(ctx, out, c, addrs[0]); err != nil {
		return err
	}
	for _, p := range []struct {
		name string
		args []string
		most time.Duration
	}{
		{"kscope call ApiVersions", []string{"call", addrs[0], "ApiVersions"}, 30 * time.Millisecond},
		{fmt.Sprintf("kscope probe, %d nodes", probed), append([]string{"probe"}, addrs...), maxProbe},
	} {
		u, err := alternate(ctx, 15, program{args: append([]string{binary}, p.args...)})
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s, start to end: %s, < %v  %s\n", p.name, nanos(u[0].ns), p.most, reached(u[0].ns < float64(p.most)))
	}
	return nil
}

// requests lets kscope and franz-go send the same request in turns, each on an open
// connection.
func (m *meter) requests(ctx context.Context, out io.Writer, c *message.Codec, addr string) error {
	spec, err := c.Spec("MetadataRequest", 12)
	if err != nil {
		return err
	}
	conn, err := client.Dial(ctx, c, addr, client.Config{ClientID: "bench"})
	if err != nil {
		return err
	}
	defer conn.Close()
	franz, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.ClientID("bench"))
	if err != nil {
		return err
	}
	defer franz.Close()
	ours := func() error {
		_, err := conn.Call(ctx, spec, `{"topics":[]}`)
		return err
	}
	theirs := func() error {
		q := kmsg.NewPtrMetadataRequest()
		q.Version, q.Topics = 12, []kmsg.MetadataRequestTopic{}
		_, err := franz.SeedBrokers()[0].RetriableRequest(ctx, q)
		return err
	}
	us, them, ratio, err := inTurns(m.rounds, m.turn, ours, theirs)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "\nMetadata v12 on an open connection: %s, franz-go %s, ratio %.2f, %s\n",
		nanos(us), nanos(them), ratio, verdict(ratio, maxCall))
	return err
}
