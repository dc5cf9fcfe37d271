package main

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/kscope/kscope/interop/lab"
)

// Limits for kscope quorum describe.
const (
	controllers = 5
	warmUps     = 100 // controllers that have just started use the processors to compile their code
	maxDescribe = 50 * time.Millisecond
)

// quorums compares kscope quorum describe with Kafka's tool, which asks only the leader.
func quorums(ctx context.Context, out io.Writer, binary string) error {
	cluster, err := lab.Start(ctx, lab.Options{Release: lab.Newest, Controllers: controllers, Ready: 5 * time.Minute})
	if err != nil {
		return err
	}
	defer cluster.Stop()
	set, err := lab.Fetch(ctx, "org.apache.kafka:kafka_2.13:"+lab.Newest, "org.apache.kafka:kafka-tools:"+lab.Newest)
	if err != nil {
		return err
	}
	var addrs []string
	for _, n := range cluster.Controllers() {
		addrs = append(addrs, n.Addr)
	}
	for _, addr := range addrs { // wait for the first election
		for exec.CommandContext(ctx, binary, "quorum", "ready", addr).Run() != nil && ctx.Err() == nil {
		}
	}
	describe := program{args: append([]string{binary, "quorum", "describe"}, addrs...)}
	if _, err := alternate(ctx, warmUps, describe); err != nil {
		return err
	}
	ours, err := alternate(ctx, 15, describe)
	if err != nil {
		return err
	}
	theirs, err := alternate(ctx, 5, program{args: []string{"java", "-Xmx256M", "-cp", set.Classpath, "org.apache.kafka.tools.MetadataQuorumCommand",
		"--bootstrap-controller", strings.Join(addrs, ","), "describe", "--replication"}})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "\nkscope quorum describe, %d controllers, start to end: %s, < %v  %s; MetadataQuorumCommand %s\n",
		controllers, nanos(ours[0].ns), maxDescribe, reached(ours[0].ns < float64(maxDescribe)), nanos(theirs[0].ns))
	return err
}
